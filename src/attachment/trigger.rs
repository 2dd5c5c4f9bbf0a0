//! Reads the extension's triggers from the latest catalog, and defines new ones. Reading takes no
//! lock.

use crate::pg::catalog::alter::{self, TriggerCopy};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{quote_ident, quote_literal};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::query;
use pgrx::pg_sys::Oid;

pub use crate::pg::catalog::triggers::{
    Trigger, calling, may_be_on, on, originals_on, tables, tables_calling, tables_whose,
};

/// A trigger that a feature, such as a rollup, needs on its table.
pub struct TriggerDefinition {
    pub name: String,
    pub function: &'static str,
    /// The timing and events of CREATE TRIGGER, such as `AFTER INSERT`.
    events: &'static str,
    /// The text after REFERENCING, such as `NEW TABLE AS new_rows`.
    transitions: Option<&'static str>,
    pub is_per_row: bool,
    /// Earlier releases did not create this trigger, so the feature must work without it until the
    /// upgrade adds it.
    pub is_optional: bool,
    /// The trigger detects rows that a MERGE moves between partitions (see
    /// [`crate::pg::rows::moved_rows`]), so only partitioned tables and partitions get it. On a
    /// leaf partition it is created as AFTER DELETE FOR EACH ROW, whatever `events` says. A row
    /// trigger that partitions inherit would not do, because creating a partition would then
    /// require EXECUTE on its function.
    pub is_for_moves: bool,
    /// Decides whether a table needs the trigger at all.
    pub is_needed_on: fn(Oid) -> bool,
}

impl TriggerDefinition {
    pub fn per_row(name: &str, events: &'static str, function: &'static str) -> TriggerDefinition {
        TriggerDefinition {
            is_per_row: true,
            ..TriggerDefinition::per_statement(name, events, function)
        }
    }

    pub fn per_statement(
        name: &str,
        events: &'static str,
        function: &'static str,
    ) -> TriggerDefinition {
        TriggerDefinition {
            name: name.to_owned(),
            function,
            events,
            transitions: None,
            is_per_row: false,
            is_optional: false,
            is_for_moves: false,
            is_needed_on: |_| true,
        }
    }

    pub fn referencing(self, transitions: &'static str) -> TriggerDefinition {
        TriggerDefinition {
            transitions: Some(transitions),
            ..self
        }
    }

    /// Makes the trigger optional, and limits it to the tables that need it.
    pub fn only_if(self, is_needed_on: fn(Oid) -> bool) -> TriggerDefinition {
        TriggerDefinition {
            is_optional: true,
            is_needed_on,
            ..self
        }
    }

    /// Returns the statement triggers through which a feature sees all written rows, as `old_rows`
    /// and `new_rows`. They are named `<function>_insert` and so on. `<function>_move` only detects
    /// rows that MERGE moves between partitions, so `function` must call
    /// [`crate::pg::rows::moved_rows::watch`], and skip its work if that returns true.
    pub fn for_all_writes(function: &'static str) -> Vec<TriggerDefinition> {
        let after = |event: &str, events| {
            TriggerDefinition::per_statement(&format!("{function}_{event}"), events, function)
        };
        vec![
            after("insert", "AFTER INSERT").referencing("NEW TABLE AS new_rows"),
            after("update", "AFTER UPDATE")
                .referencing("OLD TABLE AS old_rows NEW TABLE AS new_rows"),
            after("delete", "AFTER DELETE").referencing("OLD TABLE AS old_rows"),
            after("truncate", "AFTER TRUNCATE"),
            TriggerDefinition {
                is_optional: true,
                is_for_moves: true,
                ..TriggerDefinition::per_statement(
                    &format!("{function}_move"),
                    "BEFORE INSERT",
                    function,
                )
            },
        ]
    }

    /// Returns the triggers of [`TriggerDefinition::for_all_writes`] and a BEFORE STATEMENT
    /// trigger, `<function>_start`. With it, [`crate::pg::transaction::open_statements`] knows
    /// which statements are still writing the table.
    pub fn around_all_writes(function: &'static str) -> Vec<TriggerDefinition> {
        let events = "BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE";
        let mut all = TriggerDefinition::for_all_writes(function);
        all.push(TriggerDefinition {
            is_optional: true,
            ..TriggerDefinition::per_statement(&format!("{function}_start"), events, function)
        });
        all
    }

    /// Creates or replaces the trigger, which also enables it.
    pub fn create(&self, table: &RelationName, argument: &str) {
        let (events, is_per_row) = match table.find() {
            Some(table) if !(self.is_needed_on)(table) => return,
            Some(table) if self.is_for_moves && !lookup::is_partitioned(table) => {
                if lookup::ancestors(table).is_empty() {
                    return;
                }
                ("AFTER DELETE", true)
            }
            _ => (self.events, self.is_per_row),
        };

        let transitions = self
            .transitions
            .map(|tables| format!("REFERENCING {tables}"));
        query::execute_ddl(&format!(
            "CREATE OR REPLACE TRIGGER {name} {events} ON {table} {transitions} FOR EACH {level}
             EXECUTE FUNCTION community_core.{function}({argument})",
            name = quote_ident(&self.name),
            transitions = transitions.unwrap_or_default(),
            level = if is_per_row { "ROW" } else { "STATEMENT" },
            function = self.function,
            argument = quote_literal(argument),
        ));
    }
}

/// Copies the table's trigger `model` under `name`, unless that exists or `is_needed` is false. The
/// current user needs no privilege, because this follows another role's DDL.
pub fn add_copy(table: Oid, model: &str, name: &str, is_needed: fn(Oid) -> bool) {
    let own = on(&[table]);
    if let Some(model) = own
        .iter()
        .find(|one| one.name == model && !one.is_inherited)
        && own.iter().all(|one| one.name != name)
        && is_needed(table)
    {
        with_settings(&[SAFE_SEARCH_PATH], || {
            alter::copy_trigger(model.oid, table, TriggerCopy::Named(name))
        });
    }
}

/// Drops a trigger with the current user's privileges. IF EXISTS is needed because a partition's
/// trigger may already have been dropped with that of its partitioned table.
pub fn drop(table: &RelationName, trigger: &str) {
    let trigger = quote_ident(trigger);
    query::execute_ddl(&format!("DROP TRIGGER IF EXISTS {trigger} ON {table}"));
}
