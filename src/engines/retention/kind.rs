//! Describes a retention policy.

use super::copies::ERASE_LOG;
use super::policy::trigger_path;
use super::spec::{LOGGED, Retention, TRIGGER};
use crate::attachment::kind::{Engine, Hooks, Kind, Loss, Shape};
use crate::attachment::literal::{document, nullable};
use crate::attachment::names::Names;
use crate::attachment::names::parse;
use crate::attachment::problem::{Check, Level, accepts};
use crate::attachment::table::Table;
use crate::attachment::trigger::Definition;
use crate::error::retention as errors;
use crate::pg::catalog::lookup::Name;
use crate::pg::catalog::{self, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::{DATEOID, TIMESTAMPOID, TIMESTAMPTZOID};

const FUNCTION: &str = "retention_policy";

impl Kind for Retention {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            is_labelled: true,
            names_bare_tables: true,
            options: &[ERASE_LOG],
            creates: &[Shape("", &LOGGED)],
            ..Engine::of::<Retention>("retention policy", &[FUNCTION])
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<Definition> {
        let name = format!("{TRIGGER}{}", self.name);
        vec![Definition::per_statement(
            &name,
            "BEFORE TRUNCATE",
            FUNCTION,
        )]
    }

    fn names(&mut self, names: &mut Names) {
        names.own_column(&mut self.age_column);
        names.beside(&mut self.log_schema, &mut self.log);
        let written = match &mut self.summary {
            None => Some(names.now.oid),
            Some(summary) => names.qualified(summary),
        };
        names.keys(written, &mut self.columns);
        for sql in self.columns.values_mut().chain(&mut self.condition) {
            names.expression(sql);
        }
    }

    fn problems(&self, check: &mut Check) -> Option<()> {
        let table = check.table;
        let age = table.column(&self.age_column)?;
        if ![TIMESTAMPTZOID, TIMESTAMPOID, DATEOID].contains(&age.base_type) {
            check.refuse(errors::not_an_age(&age.table, &age.name, &age.type_name));
        }
        let log = Table::named(&table.beside(&self.log_schema, &self.log))?;
        check.may_insert(&log);
        check.can_fill(&log, &LOGGED);
        match &self.summary {
            Some(summary) => self.check_summary(check, &Table::parse(summary)?),
            None if self.columns.is_empty() => (),
            None => self.check_updates(check)?,
        }
        // The create call checks this separately, under its caller's search path.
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

impl Hooks for Retention {
    fn rule_name(&self) -> String {
        self.name.clone()
    }

    fn partner(&self, _table: &Table) -> Option<Name> {
        Name::parse(self.summary.as_ref()?)
    }

    fn set_partner(&mut self, partner: &Name) {
        self.summary = Some(partner.to_string());
    }

    fn create_call(&self, table: &Table) -> Option<String> {
        let columns = match self.action.as_str() {
            "delete" => nullable(None),
            "null" => document(&self.columns.keys().collect::<Vec<_>>()),
            _ => document(&self.columns),
        };
        let arguments = [
            table.literal(),
            quote_literal(&self.age_column),
            quote_literal(&self.keep),
            quote_literal(&self.action),
            columns,
            nullable(self.summary.as_ref()),
            nullable(self.condition.as_ref()),
            quote_literal(&self.log),
            quote_literal(&self.name),
        ];
        Some(format!("create_retention_policy({})", arguments.join(", ")))
    }

    fn read_name(&mut self, trigger: &str) {
        let name = trigger.strip_prefix(TRIGGER).unwrap_or(trigger);
        name.clone_into(&mut self.name);
    }

    fn label(&self, _table: &Table) -> Option<String> {
        Some(self.name.clone())
    }

    /// A schema tool drops a log that it does not know. The data must not stay for ever because of that, unnoticed.
    fn on_loss(&self, table: &Table) -> Loss {
        match table.beside(&self.log_schema, &self.log).find() {
            None => Loss::Suspend,
            Some(_) => Loss::Detach,
        }
    }
}

impl Retention {
    fn check_summary(&self, check: &mut Check, summary: &Table) {
        check.may_insert(summary);
        check.can_fill(
            summary,
            &self.columns.keys().map(String::as_str).collect::<Vec<_>>(),
        );
        let mut key = Vec::new();
        for (name, sql) in &self.columns {
            let (Ok(value), Some(column)) =
                (parse(check.table, || sql.clone()), summary.column(name))
            else {
                continue;
            };
            let is_added = matches!(value.aggregate.as_deref(), Some("count" | "sum"));
            let addition = || {
                format!(
                    "NULL::{0} + NULL::{0}",
                    catalog::type_name(column.base_type, -1)
                )
            };
            if !accepts(&column, value.type_oid)
                || is_added && parse(check.table, addition).is_err()
            {
                let reason = format!("it has type {}", column.type_name);
                check.refuse(errors::unfit_value(&column.table, name, sql, &reason));
            }
            key.extend(value.aggregate.is_none().then_some(column.name));
        }
        if !check.is_unique(summary, &key) {
            let text = format!(
                "({}) is not a unique key of {}",
                key.join(", "),
                summary.name
            );
            check.note(text, Level::Tolerated);
        }
    }

    fn check_updates(&self, check: &mut Check) -> Option<()> {
        let table = check.table;
        for (name, sql) in &self.columns {
            let column = table.column(name)?;
            check.is_assignable(&column);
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

/// Checks that an expression can be cast to a type. A text casts to any type, so a constant is also evaluated.
fn try_cast(table: &Table, sql: &str, type_name: &str) -> Result<(), String> {
    let cast = parse(table, || format!("CAST(({sql}) AS {type_name})"))?;
    if !cast.is_immutable || !cast.columns.is_empty() {
        return Ok(());
    }
    let query = format!("SELECT ({})::text", cast.sql);
    let evaluate = || drop(query::values::<String>(&query, &[]));
    attempt_unless_locked(|| as_owner(table.owner, evaluate))
}
