//! Finds the current name of a column whose name was stored earlier, for example in an audit log's
//! option `accepted`. The log's notes (its metadata) record renames of tables and columns.

use super::notes;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::{NoteEvent, TableIdentity};
use crate::pg::catalog::{self, lookup};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};

#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ColumnName {
    pub schema: String,
    pub table: String,
    pub column: String,
}

impl ColumnName {
    pub fn of(parts: &[String]) -> Option<ColumnName> {
        let [schema, table, column] = parts.to_vec().try_into().ok()?;
        Some(ColumnName {
            schema,
            table,
            column,
        })
    }

    /// Returns the table if it exists and has the column. For a partition, returns the root of its
    /// partition tree.
    pub fn find(&self) -> Option<Oid> {
        let table = catalog::find(&self.schema, &self.table)?;
        lookup::column_number(table, &self.column)?;
        lookup::ancestors(table).pop().or(Some(table))
    }

    /// Returns the name unchanged if that column exists, and otherwise applies the renames in the
    /// log's notes. Returns `None` if that leads to no column, as after DROP COLUMN.
    pub fn present(mut self, log: Oid) -> Option<ColumnName> {
        if self.find().is_some() {
            return Some(self);
        }

        let notes = attempt_unless_locked(|| notes::of(&Log::open(log))).ok()?;
        for note in notes.iter() {
            match &note.event {
                NoteEvent::TableRenamed { former, table } if self.is_in(former) => {
                    self.schema.clone_from(&table.schema);
                    self.table.clone_from(&table.name);
                }
                NoteEvent::Gap {
                    table,
                    columns: Some(change),
                    ..
                } if self.is_in(table) => {
                    let later = counterpart(&self.column, &change.before, &change.after);
                    self.column = later.unwrap_or(self.column);
                }
                _ => (),
            }
        }

        self.find()?;
        Some(self)
    }

    fn is_in(&self, table: &TableIdentity) -> bool {
        self.schema == table.schema && self.table == table.name
    }
}

/// Translates a column's name across a migration, in either direction. `from` and `to` list the
/// columns as (number, name), and are matched by number. Returns `None` if either lacks the column.
pub fn counterpart(name: &str, from: &[(i16, String)], to: &[(i16, String)]) -> Option<String> {
    let (number, _) = from.iter().find(|(_, other)| other == name)?;
    let (_, found) = to.iter().find(|(other, _)| other == number)?;
    Some(found.clone())
}
