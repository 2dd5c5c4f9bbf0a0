//! Runs the statements of a module's SQL files in a schema. Then adds to the table of each CREATE
//! TABLE: row-level security and, outside `<schema>_private`, full access for `service_role`, the
//! grants that its policies need and a trigger for `updated_at` if it has that column. These are
//! the *table rules*.

use super::existing::{ACCESS_AND_TRIGGERS, Existing, code};
use crate::installer::adoption::adopt;
use crate::installer::compare::describe::FactKey;
use crate::installer::compare::kind::ObjectKind;
use crate::installer::placeholders::{self, SchemaNames, search_path};
use crate::installer::registry::run;
use crate::installer::topics::script::Script;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::context::with_settings;
use crate::pg::query;
use crate::pg::transaction::subtransaction::{attempt, sql_error_code};
use crate::pg::trees::parser::{ParsedStatement, StatementKind};
use pgrx::prelude::*;
use std::collections::HashSet;

const APP_ROLES: &str = "anon, authenticated, service_role";

pub struct ScriptRun<'a> {
    pub schema: &'a str,
    /// The objects to repair in a schema that already has some. `None` if the schema is empty.
    pub existing: Option<Existing<'a>>,
    /// True for a trial installation that will be rolled back. It skips COMMENT statements.
    pub is_trial: bool,
}

impl ScriptRun<'_> {
    /// Runs the statements, and then adds the table rules.
    pub fn run(&self, script: &Script) {
        let names = SchemaNames::of(self.schema);
        let path = search_path(self.schema);
        let settings = [
            (c"search_path", path.as_str()),
            (c"client_min_messages", "warning"),
            // Checking a body compiles it, and PL/pgSQL would keep each compiled function in memory
            // until the connection ends. A test checks the bodies instead.
            (c"check_function_bodies", "off"),
            (c"standard_conforming_strings", "on"),
            (c"default_tablespace", ""),
            (c"default_table_access_method", "heap"),
            (c"row_security", "on"),
        ];

        let mut routines = self.routine_names();
        let _running = crate::attachment::module_script::RunningScript::start();

        with_settings(&settings, || {
            if script.has_private_schema {
                run(
                    &format!("CREATE SCHEMA IF NOT EXISTS {}", names.private),
                    &[],
                );
                revoke_default_privileges("SCHEMA", &names.private);
            }

            for statement in &script.statements {
                self.run_statement(statement, &mut routines);
            }

            let needs_row_security = |table: &&String| {
                let existing = self.existing.as_ref();
                existing.is_none_or(|existing| {
                    existing.repairs_table(&quote_ident(table), |key| {
                        key.kind == ObjectKind::RowSecurity
                    })
                })
            };
            for table in script.private_tables.iter().filter(needs_row_security) {
                run(
                    &format!(
                        "ALTER TABLE {} ENABLE ROW LEVEL SECURITY",
                        quote_ident(table)
                    ),
                    &[],
                );
            }

            for table in &script.tables {
                self.add_table_rules(table);
            }
        });
    }

    /// Adds the table rules to one table, unless it needs no repair. An upgrade skips each rule
    /// that the owner has changed, such as a dropped policy.
    fn add_table_rules(&self, table: &str) {
        let existing = self.existing.as_ref();
        let name = quote_ident(table);
        let is_rule = |key: &FactKey| {
            ACCESS_AND_TRIGGERS.contains(&key.kind) || key.kind == ObjectKind::Column
        };
        if existing.is_some_and(|existing| !existing.repairs_table(&name, is_rule)) {
            return;
        }

        let policies = existing.map(|existing| {
            let policies = existing.expected.of_kind(ObjectKind::Policy);
            let policies = policies.filter(|(key, _)| key.relation == table);
            policies
                .map(|(key, _)| key.name.clone())
                .collect::<Vec<_>>()
        });
        let qualified = format!("{}.{name}", quote_ident(self.schema));
        let rules: Vec<(String, Option<String>, String)> = query::rows(
            include_str!("table_rules.sql"),
            &[qualified.into(), policies.into()],
            |row| (row.required(1), row.get(2), row.required(3)),
        );

        for (kind, name, statement) in rules {
            let is_changed = |key: &FactKey| {
                key.relation == table
                    && Some(key.kind) == ObjectKind::named(&kind)
                    && name.as_ref().is_none_or(|name| *name == key.name)
            };
            if !existing.is_some_and(|existing| existing.keeps(is_changed)) {
                run(&statement, &[]);
            }
        }
    }

    fn run_statement(&self, statement: &ParsedStatement, routines: &mut HashSet<String>) {
        match &statement.kind {
            StatementKind::CreateTable { table, .. } => match &self.existing {
                Some(existing) if relation_exists(self.schema, table) => {
                    adopt::complete_table(table, existing.expected, existing.repairs)
                }
                _ => {
                    run(&statement.text, &[]);
                    revoke_default_privileges("TABLE", &quote_ident(table));
                }
            },
            StatementKind::CreateView(view) => {
                let is_new = !relation_exists(self.schema, view);
                run(&statement.text, &[]);
                if is_new {
                    revoke_default_privileges("TABLE", &quote_ident(view));
                }
            }
            StatementKind::CreateFunction { schema, function } => {
                // The REVOKE of default privileges needs no argument list if the function's name is
                // unique. Otherwise, compare the signatures before and after the statement to find
                // the new function.
                let is_only = routines.insert(function.clone());
                let before = if is_only {
                    Vec::new()
                } else {
                    self.signatures(function)
                };
                run(&placeholders::with_directive(&statement.text), &[]);

                let schema = if schema.is_empty() {
                    self.schema
                } else {
                    schema
                };
                let after = if is_only {
                    vec![format!("{}.{}", quote_ident(schema), quote_ident(function))]
                } else {
                    self.signatures(function)
                };
                for signature in after.iter().filter(|signature| !before.contains(signature)) {
                    revoke_default_privileges("ROUTINE", signature);
                }
            }
            StatementKind::CreatePolicy { policy, table } => {
                if self.existing.is_some() {
                    let policy = quote_ident(policy);
                    let table = quote_ident(table);
                    run(&format!("DROP POLICY IF EXISTS {policy} ON {table}"), &[]);
                }
                run(&statement.text, &[]);
            }
            _ if self.is_trial && code(statement).starts_with("COMMENT ON ") => {}
            _ if self.existing.is_none() => run(&statement.text, &[]),
            _ => {
                let is_upgrade = self
                    .existing
                    .as_ref()
                    .is_some_and(|existing| existing.scope.is_upgrade);
                run_if_possible(
                    &statement.text,
                    is_upgrade && code(statement).starts_with("COMMENT ON "),
                );
            }
        }
    }

    /// Returns the names of the routines in the schema and its private schema. It reads
    /// `pg_depend`, because a lookup by name in `pg_proc` would visit every schema that has the
    /// same module.
    fn routine_names(&self) -> HashSet<String> {
        let names = query::values::<String>(
            "SELECT DISTINCT p.proname::text
             FROM pg_namespace n
             JOIN pg_depend d ON d.refclassid = 'pg_namespace'::regclass AND d.refobjid = n.oid
             JOIN pg_proc p ON d.classid = 'pg_proc'::regclass AND p.oid = d.objid
             WHERE n.nspname IN ($1, $1 || '_private')",
            &[self.schema.into()],
        );
        names.into_iter().collect()
    }

    /// Returns the signatures of the routines called `name`, for GRANT and REVOKE. It avoids
    /// `regprocedure`, whose output reads all routines of that name in the database.
    fn signatures(&self, name: &str) -> Vec<String> {
        query::values("SELECT format('%I.%I(%s)', n.nspname, p.proname, pg_get_function_identity_arguments(p.oid))
             FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace
             WHERE n.nspname IN ($1, $1 || '_private') AND p.proname = $2::name",
            &[self.schema.into(), name.into()],
        )
    }
}

/// Revokes the privileges that PUBLIC, `anon`, `authenticated` and `service_role` get on a new
/// object by default, for example through ALTER DEFAULT PRIVILEGES.
fn revoke_default_privileges(kind: &str, object: &str) {
    run(
        &format!("REVOKE ALL ON {kind} {object} FROM PUBLIC, {APP_ROLES}"),
        &[],
    );
}

fn relation_exists(schema: &str, relation: &str) -> bool {
    let private = || catalog::find(&format!("{schema}_private"), relation);
    catalog::find(schema, relation).or_else(private).is_some()
}

/// Runs a statement, and ignores the error that its object already exists. `ignore_missing` also
/// ignores a missing object. An upgrade needs that for a COMMENT on an object that the owner
/// dropped.
fn run_if_possible(statement: &str, ignore_missing: bool) {
    if let Err(failure) = attempt(|| run(statement, &[])) {
        match sql_error_code(&failure) {
            PgSqlErrorCode::ERRCODE_DUPLICATE_TABLE
            | PgSqlErrorCode::ERRCODE_DUPLICATE_OBJECT
            | PgSqlErrorCode::ERRCODE_DUPLICATE_COLUMN
            | PgSqlErrorCode::ERRCODE_DUPLICATE_FUNCTION => {}
            PgSqlErrorCode::ERRCODE_UNDEFINED_TABLE
            | PgSqlErrorCode::ERRCODE_UNDEFINED_COLUMN
            | PgSqlErrorCode::ERRCODE_UNDEFINED_OBJECT
            | PgSqlErrorCode::ERRCODE_UNDEFINED_FUNCTION
                if ignore_missing => {}
            _ => failure.rethrow(),
        }
    }
}
