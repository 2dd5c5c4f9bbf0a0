//! Defines the trigger that stores a retention policy, and updates and checks the policy after a
//! migration.

use super::create::policy_name;
use super::log_copies::ERASE_LOG;
use super::policy::{cascades_to_itself, trigger_path};
use super::spec::{LOG_COLUMNS, Retention, TRIGGER_PREFIX};
use crate::attachment::call::CallKind;
use crate::attachment::feature::{
    CascadeAction, Engine, FeatureHooks, FeatureSpec, RelationPattern,
};
use crate::attachment::literal::{document, nullable};
use crate::attachment::names::NameResolver;
use crate::attachment::names::parse_expression;
use crate::attachment::problem::{ProblemCollector, ProblemLevel, accepts_type};
use crate::attachment::table::Table;
use crate::attachment::trigger::TriggerDefinition;
use crate::error::retention as errors;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{self, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::{DATEOID, TIMESTAMPOID, TIMESTAMPTZOID};

const FUNCTION: &str = "retention_policy";

impl FeatureSpec for Retention {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            allows_several_per_table: true,
            uses_tables_without_triggers: true,
            options: &[ERASE_LOG],
            creates: &[RelationPattern("", &LOG_COLUMNS)],
            ..Engine::of::<Retention>("retention policy", &[FUNCTION])
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<TriggerDefinition> {
        let name = format!("{TRIGGER_PREFIX}{}", self.name);
        vec![TriggerDefinition::per_statement(
            &name,
            "BEFORE TRUNCATE",
            FUNCTION,
        )]
    }

    fn resolve_names(&mut self, names: &mut NameResolver) {
        names.own_column(&mut self.age_column);
        names.table_in_schema(&mut self.log_schema, &mut self.log);
        let written = match &mut self.summary {
            None => Some(names.now.oid),
            Some(summary) => names.qualified_table(summary),
        };
        names.column_keys(written, &mut self.columns);
        for sql in self.columns.values_mut().chain(&mut self.condition) {
            names.expression(sql);
        }
    }

    fn find_problems(&self, check: &mut ProblemCollector) -> Option<()> {
        let table = check.table;
        let age = table.column(&self.age_column)?;
        if ![TIMESTAMPTZOID, TIMESTAMPOID, DATEOID].contains(&age.base_type) {
            check.refuse(errors::not_an_age(&age.table, &age.name, &age.type_name));
        }

        let log = Table::named(&self.log_name(table))?;
        check.expect_insert_privilege(&log);
        check.expect_insertable(&log, &LOG_COLUMNS);

        match &self.summary {
            Some(summary) => self.check_summary(check, &Table::parse(summary)?),
            None if self.columns.is_empty() => (),
            None => self.check_updates(check)?,
        }

        // Warn of application triggers whose unqualified names may not resolve under the search
        // path with which the policy deletes or updates rows. `create_retention_policy` checks that
        // later, because it compares with its caller's search path, which is not in effect here.
        if !check.is_creating {
            check.writes_under(|| trigger_path(table, self));
        }
        Some(())
    }

    fn detach_call(&self, table: &Table) -> String {
        let name = quote_literal(&self.name);
        format!("drop_retention_policy({}, {name})", table.literal())
    }
}

impl FeatureHooks for Retention {
    fn rule_name(&self) -> String {
        self.name.clone()
    }

    fn partner_table(&self, _table: &Table) -> Option<RelationName> {
        RelationName::parse(self.summary.as_ref()?)
    }

    fn set_partner_table(&mut self, partner: &RelationName) {
        self.summary = Some(partner.to_string());
    }

    fn create_call(&self, table: &Table) -> Option<String> {
        let columns = match self.action.as_str() {
            "delete" => nullable(None),
            "null" => document(&self.columns.keys().collect::<Vec<_>>()),
            _ => document(&self.columns),
        };

        // Passing a name would set `is_named`, which changes the calls that replace the policy. It
        // is still needed if the age column was renamed, because the default name then differs.
        let needs_name = self.is_named || self.name != policy_name(None, self);
        let arguments = [
            table.literal(),
            quote_literal(&self.age_column),
            quote_literal(&self.keep),
            quote_literal(&self.action),
            columns,
            nullable(self.summary.as_ref()),
            nullable(self.condition.as_ref()),
            quote_literal(&self.log),
            nullable(needs_name.then_some(&self.name)),
        ];
        Some(format!("create_retention_policy({})", arguments.join(", ")))
    }

    fn read_trigger_name(&mut self, trigger: &str) {
        let name = trigger.strip_prefix(TRIGGER_PREFIX).unwrap_or(trigger);
        name.clone_into(&mut self.name);
    }

    fn label(&self, _table: &Table) -> Option<String> {
        Some(self.name.clone())
    }

    /// Called when DROP TABLE or DROP SCHEMA with CASCADE, or DROP OWNED, removes an object that
    /// the policy uses. The policy is removed too, unless its `retention_log` was dropped, as
    /// schema tools do with unknown tables. It is then suspended and reported by `status()`, so
    /// that expired rows do not accumulate unnoticed.
    fn on_cascade(&self, table: &Table) -> CascadeAction {
        match self.log_name(table).find() {
            None => CascadeAction::Suspend,
            Some(_) => CascadeAction::Detach,
        }
    }
}

impl Retention {
    fn check_summary(&self, check: &mut ProblemCollector, summary: &Table) {
        // A restore adds the foreign keys after the policy, which an earlier release may have
        // accepted. `create` refuses a new policy itself.
        if !check.is_creating && cascades_to_itself(check.table.oid) {
            let refusal = errors::summary_misses_cascade(&check.table.name.to_string());
            if CallKind::new(check.table.oid, || false) == CallKind::New {
                check.refuse(refusal);
            } else {
                check.add_message(refusal.message().to_owned(), ProblemLevel::Warns);
            }
        }

        check.expect_insert_privilege(summary);
        check.expect_insertable(
            summary,
            &self.columns.keys().map(String::as_str).collect::<Vec<_>>(),
        );

        let mut key = Vec::new();
        for (name, sql) in &self.columns {
            let (Ok(value), Some(column)) = (
                parse_expression(check.table, || sql.clone()),
                summary.column(name),
            ) else {
                continue;
            };

            let is_added = matches!(value.aggregate.as_deref(), Some("count" | "sum"));
            let addition = || {
                format!(
                    "NULL::{0} + NULL::{0}",
                    catalog::type_name(column.base_type, -1)
                )
            };
            if !accepts_type(&column, value.type_oid)
                || is_added && parse_expression(check.table, addition).is_err()
            {
                let reason = format!("it has type {}", column.type_name);
                check.refuse(errors::unfit_value(&column.table, name, sql, &reason));
            }

            if value.aggregate.is_none() {
                key.push(column.name);
            }
        }

        if !check.is_unique(summary, &key) {
            let text = format!(
                "({}) is not a unique key of {}",
                key.join(", "),
                summary.name
            );
            check.add_message(text, ProblemLevel::RefusesMigration);
        }
    }

    fn check_updates(&self, check: &mut ProblemCollector) -> Option<()> {
        let table = check.table;
        for (name, sql) in &self.columns {
            let column = table.column(name)?;
            check.expect_assignable(&column);
            if self.action == "null" {
                if column.not_null {
                    check.refuse(errors::not_nullable(&column.table, name));
                }
            } else if let Err(reason) = try_cast(table, sql, &column.type_name) {
                check.refuse(errors::unfit_value(&column.table, name, sql, &reason));
            }
        }
        Some(())
    }
}

/// Checks that an expression can be cast to a type. A cast from text, such as `'gone'::text` to
/// integer, fails only when it runs, so a constant expression is also evaluated.
fn try_cast(table: &Table, sql: &str, type_name: &str) -> Result<(), String> {
    let cast = parse_expression(table, || format!("CAST(({sql}) AS {type_name})"))?;
    if !cast.is_immutable || !cast.columns.is_empty() {
        return Ok(());
    }
    let query = format!("SELECT ({})::text", cast.sql);
    let evaluate = || drop(query::values::<String>(&query, &[]));
    attempt_unless_locked(|| as_owner(table.owner, evaluate))
}
