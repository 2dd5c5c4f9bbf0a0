//! The option `module_access`, and the health checks for tables that a module shares with the
//! application. `set_option` and `status()` import only this file of the installer.
//!
//! An *adopted* table is one that the application had before the module was installed. The option
//! decides whether it gets the module's policies and grants for the app roles `anon` and
//! `authenticated`. A table that the module created always has them. There, `on` only accepts that
//! they also cover the columns that the application has added.

use super::adoption::table_access::{self, Access};
use super::adoption::usage::TableUsage;
use super::adoption::{addresses, confirmation, open_columns, superseded};
use super::compare::describe::{FactKey, SchemaDescription, describe};
use super::compare::difference::{Deviation, compare};
use super::compare::kind::ObjectKind;
use super::registry::{self, ObjectOrigin, objects, record_objects};
use super::steps::migration;
use super::upgrading::upgrade::Upgrade;
use crate::attachment::finding::{Finding, Severity};
use crate::attachment::fix::{Fix, FixStatement};
use crate::attachment::options::OptionDefinition;
use crate::error;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{self, columns, quote_ident, quote_qualified, unpinned};
use crate::pg::owner_rights::{as_state_owner, is_state_owner};
use crate::pg::query;
use crate::state::module_tables;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

const WITH_PENDING_CONFIRMATION: &str = "
SELECT m.schema FROM community_state.module m, LATERAL (
    SELECT FROM community_state.module_object o
    WHERE (o.schema, o.origin, o.kind, o.name) = (m.schema, 'before', 'confirmation', 'pending') LIMIT 1) o
WHERE m.removed_at IS NULL ORDER BY m.schema";

/// Unlike other options, this one is stored in `community_state` and not in a trigger. Callers must
/// use [`set_access`] and [`access`] instead of the methods of [`OptionDefinition`].
pub static MODULE_ACCESS: OptionDefinition = OptionDefinition {
    name: table_access::OPTION,
    accepts: "on, off or trusted",
    default: None,
    description: "With `on`, app roles get the module's policies, grants and functions for an adopted table, which cover your own columns too. A table that has such columns at its adoption, grants on single columns or row-level security starts with `off`. If a table with your own columns decides who has access and has rows, the module withholds all access from app roles until you confirm the rows with `on`, or with `trusted`, which keeps the table closed. Its jobs and its functions for workers and sign-ins do not run until then. A table that the module created takes only `on`, which accepts that the columns you add to it are open.",
    applies: |table| access(table).is_some(),
    parse: |value| parse(value).map(|access| access.name().to_owned()),
    changed: |_, _| (),
};

fn parse(value: &str) -> Option<Access> {
    [Access::On, Access::Off, Access::Trusted]
        .into_iter()
        .find(|access| value.eq_ignore_ascii_case(access.name()))
}

/// Returns the name of a table that a module has created or adopted in its main schema. Returns
/// `None` for other tables, and if the current user lacks the privileges of the modules' owner.
fn module_table(table: Oid) -> Option<RelationName> {
    let name = RelationName::of(table)?;
    if !crate::state::has_table("module_run") || !is_state_owner() {
        return None;
    }
    (!module_tables::columns(&name).is_empty()).then_some(name)
}

/// Checks whether `module_access` can be set on the table. That includes a module's table without
/// added columns, because a migration may set the option before it adds one.
pub fn accepts_module_access(table: Oid) -> bool {
    module_table(table).is_some()
}

/// Returns the table's `module_access`. Returns `None` unless the table is adopted, or is a
/// module's table on which the application has set the option or added a column.
pub fn access(table: Oid) -> Option<Access> {
    let name = module_table(table)?;
    let before = as_state_owner(|| objects(&name.schema, ObjectOrigin::Before));
    let defined = module_tables::columns(&name);
    let is_extended = columns::all(table)
        .iter()
        .any(|column| !defined.contains(&column.name));
    match Access::recorded(&before, &name.relation) {
        Some(Access::Given) if is_closed_until_confirmed(&name, &before) => Some(Access::Withheld),
        recorded => recorded.or(is_extended.then_some(Access::Given)),
    }
}

/// Checks whether the table `name` lacks the module's policies and grants while the owner has yet
/// to confirm the rows of any adopted table in its schema. Returns false if the table already got
/// them from a previously installed part of the module.
fn is_closed_until_confirmed(name: &RelationName, before: &SchemaDescription) -> bool {
    let definition = &as_state_owner(|| objects(&name.schema, ObjectOrigin::Module));
    let usage = TableUsage {
        schema: &name.schema,
        table: &name.relation,
        definition,
        before,
    };
    !confirmation::pending_tables(before, definition).is_empty() && usage.openings().is_empty()
}

/// Stores `module_access`, or resets it if `value` is `None`. An adopted table then gets or loses
/// the module's policies and grants. This runs as an upgrade of the schema, because running
/// `install_module()` again would also undo the owner's changes, such as a dropped policy.
pub fn set_access(table: Oid, value: Option<&str>) {
    let chosen = value.map(|value| {
        parse(value).unwrap_or_else(|| error::raise(error::module::invalid_access(value)))
    });
    let RelationName { schema, relation } = &RelationName::of(table).unwrap_or_default();

    as_state_owner(|| {
        migration::require_updated_extension();
        registry::lock(schema);
        if migration::is_due(schema) {
            error::raise(error::module::needs_rehearsal(schema));
        }

        let mut before = objects(schema, ObjectOrigin::Before);
        if Access::recorded(&before, relation).filter(|former| former.is_chosen()) == chosen {
            return;
        }

        // The module created this table, so its policies and grants stay. Reject `off` and
        // `trusted`, and otherwise only store the option.
        if before
            .get(&FactKey::of(ObjectKind::Table, relation, ""))
            .is_none()
        {
            let accepted = FactKey::of(ObjectKind::Access, relation, Access::On.name());
            match chosen {
                Some(Access::On) => before.facts.push((accepted, String::new())),
                Some(closed) => error::raise(error::module::always_open(
                    &quote_qualified(schema, relation),
                    closed.name(),
                )),
                None => before.facts.retain(|(key, _)| *key != accepted),
            }
            return record_objects(schema, ObjectOrigin::Before, &before);
        }

        let definition = &objects(schema, ObjectOrigin::Module);
        let former = before.clone();
        let usage = TableUsage {
            schema,
            table: relation,
            definition,
            before: &former,
        };
        let access = chosen.unwrap_or_else(|| Access::default_for(usage));

        for (key, _) in &mut before.facts {
            if key.kind == ObjectKind::Access && key.relation == *relation {
                key.name = access.name().to_owned();
            }
        }

        if access.confirms_rows() {
            confirmation::confirm(usage, &mut before);
        }
        record_objects(schema, ObjectOrigin::Before, &before);

        // Drop the application's policies that the module's policies replace, such as
        // `linkups_select_member`, only when all tables are locked. Holding the lock of that DROP
        // while waiting for the other tables could deadlock with a request.
        let module = registry::require(schema).module.name;
        Upgrade::plan(schema).lock_and_run(|| superseded::drop_at_opening(module, schema, &former));

        let pending = confirmation::pending_tables(&before, definition);
        if !pending.is_empty() {
            error::module::still_unconfirmed(module, &pending.join(", "))
                .report(PgLogLevel::NOTICE);
        }
    });
}

/// Returns the first change to the module in `schema` by which the owner may have restricted
/// access, and which `install_module()` would undo. That includes a changed function, because a
/// policy may call it, a changed table, which may force row-level security, and a changed default,
/// such as `private` for `spaces.visibility`.
pub fn first_restriction(schema: &str) -> Option<String> {
    use ObjectKind::*;
    let recorded = objects(schema, ObjectOrigin::Module);
    let found = describe(schema);
    let mut differences = compare(&recorded, &found).into_iter();
    let restriction = differences.find(|one| match one.key.kind {
        Grant | FunctionGrant | Policy | View => true,
        Table | Default | Function | Trigger => one.what == Deviation::Changed,
        _ => false,
    });

    // `compare` ignores the grants on the schema.
    let mut usage = recorded.of_kind(SchemaGrant).map(|(key, _)| key.clone());
    let key = restriction.map(|one| one.key);
    Some(
        key.or_else(|| usage.find(|key| found.get(key).is_none()))?
            .to_string(),
    )
}

/// A module that waits for the owner to confirm the rows of adopted tables.
pub struct UnconfirmedModule {
    pub schema: String,
    pub tables: Vec<String>,
}

/// Returns the modules whose jobs must not run. The caller must already act as the owner of
/// `community_state`.
pub fn unconfirmed_modules() -> Vec<UnconfirmedModule> {
    if !registry::exists() {
        return Vec::new();
    }

    let mut modules = Vec::new();
    for schema in query::values::<String>(WITH_PENDING_CONFIRMATION, &[]) {
        let before = objects(&schema, ObjectOrigin::Before);
        let definition = objects(&schema, ObjectOrigin::Module);
        let pending = confirmation::pending_tables(&before, &definition);
        if !pending.is_empty() {
            let tables = pending.into_iter().map(str::to_owned).collect();
            modules.push(UnconfirmedModule { schema, tables });
        }
    }
    modules
}

/// The results of three health checks: columns or rows that a module exposes (`module_access`),
/// e-mail addresses that strangers can read (`open_addresses`), and the application's triggers that
/// fail under the search path of a module's functions (`trigger_path`).
#[derive(Default)]
pub struct AdoptionFindings {
    pub access: Vec<Finding>,
    pub addresses: Vec<Finding>,
    pub triggers: Vec<Finding>,
}

/// Warns of columns that the application has added to a table which a module created, if the module
/// exposes them to app roles and `module_access` is not `on`.
fn added_columns() -> Vec<Finding> {
    let tables: Vec<(RelationName, Vec<String>)> =
        query::rows(include_str!("adoption/added_columns.sql"), &[], |row| {
            let name = RelationName {
                schema: row.required(1),
                relation: row.required(2),
            };
            (name, row.required(3))
        });

    let mut all = Vec::new();
    for of_schema in tables.chunk_by(|(one, _), (other, _)| one.schema == other.schema) {
        let (RelationName { schema, .. }, _) = &of_schema[0];
        let definition = &objects(schema, ObjectOrigin::Module);
        for (name, own) in of_schema {
            let usage = TableUsage {
                schema,
                table: &name.relation,
                definition,
                before: &SchemaDescription::default(),
            };
            if let Some(detail) = open_columns::describe(usage, own) {
                let fix = Fix::choice(
                    "move private and server-only columns to a separate table, and then accept the others",
                    table_access::set_option_call(usage, Access::On),
                );
                all.push(
                    Finding::warning(quote_qualified(schema, usage.table), detail).with_fix(fix),
                );
            }
        }
    }
    all
}

/// Reports an adopted table without the option `module_access`: what it exposes if it is open, or
/// that it is closed.
fn default_access(usage: TableUsage) -> Option<Finding> {
    let table = quote_qualified(usage.schema, usage.table);
    match Access::recorded(usage.before, usage.table)? {
        Access::Given => {
            let detail = table_access::exposure(usage)?;
            let [close, accept] = [Access::Off, Access::On]
                .map(|access| table_access::set_option_call(usage, access));
            Some(Finding::warning(table, detail).with_fixes([
                Fix::repair("to close the table", close),
                Fix::Alternative(FixStatement::new("or accept it", accept)),
            ]))
        }
        Access::Withheld if table_access::with_openings(usage.before).contains(&usage.table) => {
            let detail = format!(
                "the table has {}, so the module gives app roles no access until its option module_access is on{}",
                table_access::private_data(usage)
                    .map_or("had private columns".to_owned(), |found| found.reason),
                table_access::admin_warning(usage)
            );
            Some(Finding::new(Severity::Ok, table, detail))
        }
        _ => None,
    }
}

/// Checks the adopted tables of all modules, and the tables with added columns. The caller must
/// already act as the owner of `community_state`.
pub fn findings() -> AdoptionFindings {
    let schemas = "SELECT schema FROM community_state.module WHERE adopted <> '{}' AND removed_at IS NULL ORDER BY schema";
    let mut all = AdoptionFindings {
        access: added_columns(),
        ..AdoptionFindings::default()
    };

    for schema in &query::values::<String>(schemas, &[]) {
        let module = registry::require(schema).module;
        let before = objects(schema, ObjectOrigin::Before);
        let definition = objects(schema, ObjectOrigin::Module);
        for usage in table_access::adopted(schema, &before, &definition) {
            let Some(oid) = catalog::find(schema, usage.table) else {
                continue;
            };
            let table = quote_qualified(schema, usage.table);

            all.access
                .extend(confirmation::finding(usage).or_else(|| default_access(usage)));

            if let Some(detail) = addresses::leak(module, usage, None) {
                all.addresses.push(
                    Finding::warning(&table, detail).with_fix(Fix::advice(addresses::REMEDY)),
                );
            }

            for found in usage.unpinned_triggers(oid, unpinned::find) {
                let object = format!("{} ON {table}", quote_ident(&found.trigger));
                let fix = Fix::repair("to give its function a search path", found.remedy);
                all.triggers
                    .push(Finding::warning(object, found.reason).with_fix(fix));
            }
        }
    }

    all
}
