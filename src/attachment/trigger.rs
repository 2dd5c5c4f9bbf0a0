//! Reads the extension's triggers from the latest catalog, and defines new ones. Reading takes no lock.

use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{quote_ident, quote_literal};
use crate::pg::query;

pub use crate::pg::catalog::triggers::{
    Trigger, may_be_on, on, originals_on, tables, tables_calling, tables_whose,
};

/// A trigger that an attachment needs.
pub struct TriggerDefinition {
    pub name: String,
    pub function: &'static str,
    /// Such as `AFTER INSERT`.
    events: &'static str,
    /// The transition tables, as after REFERENCING.
    transitions: Option<&'static str>,
    pub is_per_row: bool,
    /// Attachments of earlier releases lack the trigger until the upgrade, and work without it.
    pub is_optional: bool,
    /// The trigger serves [`crate::pg::rows::moved_rows`], and only partitioned tables and partitions get it. On a partition
    /// that holds rows, it fires after each deleted row instead. An inherited row trigger would not do: to create a partition,
    /// the owner would need the right to call its function.
    pub is_for_moves: bool,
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
        }
    }

    pub fn referencing(self, transitions: &'static str) -> TriggerDefinition {
        TriggerDefinition {
            transitions: Some(transitions),
            ..self
        }
    }

    /// Returns the triggers by which an engine sees all rows that a statement writes, as `old_rows` and `new_rows`. Their
    /// names are that of the function and the event. The function must begin with [`crate::pg::rows::moved_rows::watch`].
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

    /// As [`TriggerDefinition::for_all_writes`], with the trigger that tells [`crate::pg::transaction::open_statements`] of each start.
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

/// Drops a trigger with the current user's rights, unless it went with that of a partitioned table.
pub fn drop(table: &RelationName, trigger: &str) {
    let trigger = quote_ident(trigger);
    query::execute_ddl(&format!("DROP TRIGGER IF EXISTS {trigger} ON {table}"));
}
