//! Adopts tables: installs a module on tables that the application already has. They keep their
//! rows, and roles keep their access.
//!
//! If the application's `profiles` has an extra column `phone`, the module's policies would expose
//! it. The table is therefore *closed*: the module's policies and grants for the app roles `anon`
//! and `authenticated` are *withheld*, until the option `module_access` makes the table *open*.
//!
//! The *registry* is the tables in `community_state` that list the installed modules and their
//! objects.

use super::confirmation::{self, RowCheck};
use super::dangers::NewAdoption;
use super::finding::{InstallEffect, InstallFinding};
use super::readable_logs::LogCheck;
use super::table_access::{self, Access};
use super::usage::TableUsage;
use super::{addresses, clashes, obstacles};
use crate::error;
use crate::installer::compare::describe::{FactKey, SchemaDescription, Touched};
use crate::installer::compare::difference::compare;
use crate::installer::compare::facts::{DefaultFact, Grant};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::statements;
use crate::installer::definition::Module;
use crate::installer::placeholders::in_schema;
use crate::installer::registry::{ObjectOrigin, objects, run};
use crate::pg::catalog::quote_ident;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::prelude::*;
use std::collections::HashSet;

/// The adopted tables of one schema, and the objects that the module withholds from them.
pub struct AdoptionState {
    /// The columns, grants and other objects that the tables had at their adoption, and each
    /// table's `module_access`.
    pub before: SchemaDescription,
    /// The tables that this call adopts, excluding those of an earlier installation.
    pub new_tables: Vec<String>,
    /// Every object that the registry listed before this call, as the module's or as an adopted
    /// table's. Empty in a first installation.
    known: HashSet<FactKey>,
    /// The objects that the registry listed as defined by the module before this call.
    made: HashSet<FactKey>,
    /// The module's policies and grants that are omitted because a table is closed, or because
    /// the owner has yet to confirm the rows of one.
    withheld: HashSet<FactKey>,
}

impl AdoptionState {
    /// Reads the previously adopted tables from the registry. Adopts and withholds nothing.
    pub fn recorded(schema: &str) -> AdoptionState {
        AdoptionState {
            before: objects(schema, ObjectOrigin::Before),
            new_tables: Vec::new(),
            known: HashSet::new(),
            made: HashSet::new(),
            withheld: HashSet::new(),
        }
    }

    /// Finds the tables to adopt: those that the module defines (`expected`), that exist (`found`)
    /// and that the registry does not list. Then decides which adopted tables are closed.
    pub fn of(
        schema: &str,
        expected: &SchemaDescription,
        found: &SchemaDescription,
        row_check: RowCheck,
    ) -> AdoptionState {
        let made = objects(schema, ObjectOrigin::Module);
        let kept = objects(schema, ObjectOrigin::Kept);
        let mut facts = objects(schema, ObjectOrigin::Before);
        let ours: HashSet<FactKey> = [&made, &kept, &facts]
            .into_iter()
            .flat_map(|known| known.facts.iter().map(|(key, _)| key.clone()))
            .collect();

        let wanted = expected.index();
        let tables = found
            .of_kind(ObjectKind::Table)
            .filter(|(key, _)| wanted.contains_key(key) && !ours.contains(key));
        let new_tables: Vec<String> = tables.map(|(key, _)| key.relation.clone()).collect();
        let theirs = found
            .facts
            .iter()
            .filter(|(key, _)| new_tables.contains(&key.relation));
        facts.facts.extend(theirs.cloned());

        let before = facts.clone();
        let tables = table_access::adopted(schema, &before, expected);
        let mut withheld = HashSet::new();
        for &usage in &tables {
            withheld.extend(table_access::decide(usage, &mut facts, &made, found));
            if new_tables.iter().any(|table| table == usage.table) {
                confirmation::record_adoption(usage, &mut facts, row_check);
            }
        }

        let mut state = AdoptionState {
            before: facts,
            new_tables,
            known: ours,
            made: made.facts.into_iter().map(|(key, _)| key).collect(),
            withheld,
        };
        if !confirmation::pending_tables(&state.before, expected).is_empty() {
            state.withhold_new_access(&tables, expected);
        }
        state
    }

    /// Withholds the module from app roles, and treats the adopted tables as closed. What the
    /// module has already granted stays: if the part `commerce` adopts `events`, members keep their
    /// posts.
    fn withhold_new_access(&mut self, tables: &[TableUsage], expected: &SchemaDescription) {
        let mut access = confirmation::access_of_app_roles(expected);
        access.extend(tables.iter().flat_map(|usage| usage.openings()));
        access.retain(|key| !self.made.contains(key));
        self.withheld.extend(access.into_iter().cloned());
    }

    /// Returns the conflicts that prevent the installation, the warnings about it, and the objects
    /// that it withholds.
    pub fn findings(
        &self,
        module: &Module,
        schema: &str,
        parts: usize,
        expected: &SchemaDescription,
        found: &SchemaDescription,
    ) -> Vec<InstallFinding> {
        let mut findings = obstacles::among_objects(schema, expected, found, &self.known);

        // After the adoption, the owner may create a withheld policy by hand under the module's
        // name for it. Do not report that as a name conflict.
        findings.retain(|one| {
            !self.withheld.contains(&one.key) || self.new_tables.contains(&one.key.relation)
        });

        let logs = LogCheck {
            found,
            new_tables: &self.new_tables,
            made: &self.made,
            withheld: &self.withheld,
        };
        for usage in table_access::adopted(schema, &self.before, expected) {
            findings.extend(self.open_addresses(module, usage, found));
            findings.extend(logs.obstacles(usage));
            findings.extend(self.access_warnings(usage));
            findings.extend(confirmation::warning(usage));
        }
        findings.extend(obstacles::in_auth(module, parts));
        if self.known.is_empty() {
            findings.extend(clashes::all(schema, expected, found));
        }

        if self.new_tables.is_empty() {
            return findings;
        }

        findings.extend(self.omissions_until_confirmed(expected, &findings));
        let ours = self.applicable_definition(expected.clone());

        // `compare` omits the default and NOT NULL of a missing column. Pretend that the new
        // columns exist, so that these are listed and checked too.
        let mut with_columns = found.clone();
        with_columns
            .facts
            .extend(ours.of_kind(ObjectKind::Column).cloned());
        let mut new = compare(&ours, &with_columns);
        new.retain(|difference| self.new_tables.contains(&difference.key.relation));
        findings.extend(obstacles::in_rows(schema, &ours, found, &new));

        let adoption = NewAdoption {
            schema,
            tables: &self.new_tables,
            withheld: &self.withheld,
            before: &self.before,
            expected,
            found,
        };
        findings.extend(adoption.structure_obstacles(&new));
        findings.extend(adoption.keys_that_write_logs(&module.topics(parts).concat()));
        findings.extend(adoption.dangers(&new));
        findings
    }

    /// Returns an `omit` row of `plan_module()` for each withheld object that `reported` lacks, if
    /// the owner has yet to confirm a table.
    fn omissions_until_confirmed(
        &self,
        expected: &SchemaDescription,
        reported: &[InstallFinding],
    ) -> Vec<InstallFinding> {
        let pending = confirmation::pending_tables(&self.before, expected);
        if pending.is_empty() {
            return Vec::new();
        }

        let reason = format!("until you confirm the rows of {}", pending.join(", "));
        let keys = expected.facts.iter().map(|(key, _)| key);
        keys.filter(|key| {
            self.withheld.contains(key) && !reported.iter().any(|one| one.key == **key)
        })
        .map(|key| InstallEffect::Omit.of(key, reason.clone()))
        .collect()
    }

    /// Reports if strangers could read the e-mail addresses that tenancy copies into `profiles`.
    /// That is an error if this call adopts the table or adds a SELECT grant for an app role, and
    /// otherwise a warning.
    fn open_addresses(
        &self,
        module: &Module,
        usage: TableUsage,
        found: &SchemaDescription,
    ) -> Option<InstallFinding> {
        let grants = usage
            .definition
            .of_kind(ObjectKind::Grant)
            .map(|(key, _)| key);
        let new = grants.filter(|key| {
            key.relation == usage.table
                && !self.withheld.contains(key)
                && !self.made.contains(key)
                && found.get(key).is_none()
        });
        let reading = new
            .map(|key| Grant::decode(&key.name))
            .find(|grant| grant.privilege == "SELECT" && grant.is_for_app_role());
        let grantee = reading.map(|grant| grant.role);

        let leak = addresses::leak(module, usage, grantee)?;
        let effect = if grantee.is_some() || self.is_new(usage) {
            InstallEffect::Stop(PgSqlErrorCode::ERRCODE_INSUFFICIENT_PRIVILEGE)
        } else {
            InstallEffect::Warn
        };
        let column = FactKey::of(ObjectKind::Column, usage.table, addresses::COLUMN);
        Some(effect.of(&column, format!("{leak}. {}", addresses::REMEDY)))
    }

    /// Reports the objects withheld from a newly adopted closed table, the functions that an
    /// upgrade revokes on a closed table, or the data exposed by a table that is
    /// open by default.
    fn access_warnings(&self, usage: TableUsage) -> Vec<InstallFinding> {
        match Access::recorded(&self.before, usage.table) {
            Some(Access::Withheld) if self.is_new(usage) => table_access::omissions(usage),
            Some(Access::Withheld | Access::Off | Access::Trusted) => {
                self.lost_functions(usage).into_iter().collect()
            }
            Some(Access::Given) => {
                let Some(exposure) = table_access::exposure(usage) else {
                    return Vec::new();
                };
                let detail = format!(
                    "{exposure}; close it: {}",
                    table_access::both_choices(usage)
                );
                let key = FactKey::of(ObjectKind::Access, usage.table, "");
                vec![InstallEffect::Warn.of(&key, detail)]
            }
            _ => Vec::new(),
        }
    }

    /// Warns that app roles lose EXECUTE on functions that an earlier release granted although the
    /// table was closed.
    fn lost_functions(&self, usage: TableUsage) -> Option<InstallFinding> {
        let mut grants = usage.openings();
        grants.retain(|key| key.kind == ObjectKind::FunctionGrant && self.made.contains(key));
        if grants.is_empty() {
            return None;
        }

        let detail = format!(
            "table {} is closed, so app roles can no longer call {}{}; to open it, run {}",
            usage.table,
            grants
                .iter()
                .map(|key| key.bare_name())
                .collect::<Vec<_>>()
                .join(", "),
            table_access::admin_warning(usage),
            table_access::set_option_call(usage, Access::On)
        );
        Some(InstallEffect::Warn.of(&FactKey::of(ObjectKind::Access, usage.table, ""), detail))
    }

    fn is_new(&self, usage: TableUsage) -> bool {
        self.new_tables.iter().any(|table| table == usage.table)
    }

    /// Drops the withheld policies and grants that the module has made. They exist if the table was
    /// open before, or if one GRANT of the module's SQL covers both wanted and withheld privileges.
    /// `found` describes the schema before that SQL ran. The owner's own grants and policies stay.
    pub fn drop_withheld(&self, schema: &str, found: &SchemaDescription) {
        let names = self.withheld.iter().map(|key| key.bare_name().to_owned());
        let now = SchemaDescription::default().refreshed(schema, &Touched::Named(names.collect()));
        let is_owners = |key: &FactKey| {
            found.get(key).is_some() && (!self.made.contains(key) || self.before.get(key).is_some())
        };

        for (key, definition) in &now.facts {
            if self.withheld.contains(key)
                && !is_owners(key)
                && let Some(statement) = statements::removal_keeping(key, definition, &now)
            {
                in_schema(schema, || run(&statement, &[]));
            }
        }
    }

    /// Returns the module's definition `expected` without the withheld objects, and without those
    /// for which an adopted table keeps its own version: a trigger of the same name, or a different
    /// default, constraint, index or kind of table.
    pub fn applicable_definition(&self, expected: SchemaDescription) -> SchemaDescription {
        let theirs = self.before.index();
        let is_theirs = |key: &FactKey, definition: &str| match key.kind {
            ObjectKind::Table
            | ObjectKind::Default
            | ObjectKind::Constraint
            | ObjectKind::Index => theirs.get(key).is_some_and(|found| *found != definition),
            ObjectKind::Trigger => theirs.contains_key(key),
            _ => self.withheld.contains(key),
        };
        let facts = expected.facts.into_iter();
        SchemaDescription {
            facts: facts
                .filter(|(key, definition)| !is_theirs(key, definition))
                .collect(),
        }
    }
}

/// Raises an error if the current role cannot create objects in `schema` or `<schema>_private`, or
/// if another role can, apart from superusers and `pg_database_owner`. That role's functions and
/// operators could run with our privileges.
pub fn require_own_schema(schema: &str) {
    let refused = query::values::<String>("SELECT format(CASE WHEN can_create THEN 'role %2$I can create objects in schema %1$I'
                            ELSE 'role %3$I cannot create objects in schema %1$I' END, n.nspname, r.rolname, current_user)
         FROM pg_namespace n
         CROSS JOIN LATERAL (SELECT has_schema_privilege(n.oid, 'CREATE') AND has_schema_privilege(n.oid, 'USAGE')) AS own (can_create)
         LEFT JOIN LATERAL (SELECT n.nspowner UNION SELECT grantee FROM aclexplode(n.nspacl) WHERE privilege_type = 'CREATE') AS other (role) ON true
         LEFT JOIN (SELECT oid, rolname, rolsuper FROM pg_roles UNION ALL SELECT 0, 'public', false) AS r ON r.oid = other.role
         WHERE n.nspname IN ($1, $1 || '_private')
           AND (NOT can_create OR NOT rolsuper AND r.oid <> current_user::regrole AND r.rolname <> 'pg_database_owner')
         ORDER BY can_create, r.rolname LIMIT 1",
        &[schema.into()],
    );
    if let Some(reason) = refused.first() {
        error::raise(error::module::shared_schema(schema, reason));
    }
}

/// Runs instead of CREATE TABLE if the table exists. Adds the missing columns, defaults and keys
/// that the module's later statements need.
pub fn complete_table(table: &str, expected: &SchemaDescription, repairs: &[FactKey]) {
    let missing = repairs.iter().filter(|key| key.relation == table);
    for key in missing.clone().filter(|key| key.kind == ObjectKind::Column) {
        let fact = |kind: ObjectKind| expected.get(&key.as_kind(kind)).unwrap_or_default();
        let default = match DefaultFact::decode(fact(ObjectKind::Default)) {
            DefaultFact::Expression("") => String::new(),
            DefaultFact::Expression(expression) => format!(" DEFAULT {expression}"),
            DefaultFact::Generated(expression) => {
                format!(" GENERATED ALWAYS AS ({expression}) STORED")
            }
            DefaultFact::Identity => " GENERATED ALWAYS AS IDENTITY".to_owned(),
        };

        // With a constant default, NOT NULL needs no scan, so add it now. Otherwise it is added at
        // the end of the installation, after the module's SQL has filled the column.
        let is_constant = default.starts_with(" DEFAULT") && !default.contains('(');
        let is_required = is_constant && expected.get(&key.as_kind(ObjectKind::NotNull)).is_some();
        let default = default + if is_required { " NOT NULL" } else { "" };

        // IF NOT EXISTS is needed because an earlier statement of the module may have added the
        // column.
        run(
            &format!(
                "ALTER TABLE {} ADD COLUMN IF NOT EXISTS {} {}{default}",
                quote_ident(table),
                quote_ident(&key.name),
                fact(ObjectKind::Column)
            ),
            &[],
        );
    }

    // Add missing defaults now, because an ORM may keep them out of the database, and counters and
    // audit logs need them. Ignore a failure: a default may call a function that the module creates
    // later, and is then set at the end of the installation.
    for key in missing
        .clone()
        .filter(|key| key.kind == ObjectKind::Default)
    {
        if let Some(statement) = statements::set_default(key, expected.get(key).unwrap_or_default())
        {
            attempt_unless_locked(|| run(&statement, &[])).ok();
        }
    }

    let constraints = missing.filter(|key| key.kind == ObjectKind::Constraint);
    for key in constraints.clone() {
        let definition = expected.get(key).unwrap_or_default();
        if definition.starts_with("UNIQUE") || definition.starts_with("PRIMARY KEY") {
            let table = quote_ident(table);
            let name = quote_ident(&key.name);
            run(
                &format!(
                    "ALTER TABLE {table} DROP CONSTRAINT IF EXISTS {name}, ADD CONSTRAINT {name} {definition}"
                ),
                &[],
            );
        }
    }

    for key in constraints {
        let definition = expected.get(key).unwrap_or_default();
        if is_personal_data_parent_key(table, definition, expected) {
            let table = quote_ident(table);
            let name = quote_ident(&key.name);
            let statement = format!("ALTER TABLE {table} ADD CONSTRAINT {name} {definition}");
            attempt_unless_locked(|| run(&statement, &[])).ok();
        }
    }
}

/// Checks whether the constraint is the foreign key of a column that the module declares with
/// `declare_personal_data(…, holds => 'parent')`, such as `post_versions.post_id`. That call uses
/// the key to find the parent table, so the key must be added first.
fn is_personal_data_parent_key(
    table: &str,
    constraint: &str,
    expected: &SchemaDescription,
) -> bool {
    let rest = constraint.strip_prefix("FOREIGN KEY (");
    let Some((column, _)) = rest.and_then(|rest| rest.split_once(')')) else {
        return false;
    };
    let entry = FactKey::of(
        ObjectKind::Trigger,
        table,
        &format!("personal_data_{column}"),
    );
    let entry = expected.get(&entry);
    entry.is_some_and(|trigger| trigger.contains(r#""holds":"parent""#))
}

/// Creates policies such as `select_as_before`, so that roles with a grant on the adopted tables
/// can still use all rows once row-level security is enabled. Reports this in a notice.
pub fn keep_access(schema: &str, tables: &[String]) {
    let access = query::rows(
        include_str!("kept_access.sql"),
        &[schema.into(), tables.to_vec().into()],
        |row| (row.get::<Vec<String>>(1), row.get::<String>(2)),
    );
    for (policies, effect) in access {
        for policy in policies.unwrap_or_default() {
            run(&policy, &[]);
        }
        error::module::kept_access(&effect.unwrap_or_default()).report(PgLogLevel::NOTICE);
    }
}

/// The names of the policies that preserve the roles' previous access to all rows when an adopted
/// table gets row-level security.
pub const KEPT_ACCESS: [&str; 4] = [
    "select_as_before",
    "insert_as_before",
    "update_as_before",
    "delete_as_before",
];
