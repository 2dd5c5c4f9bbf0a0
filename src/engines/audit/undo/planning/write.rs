//! The change of one row that an undo or `restore_row` makes.

use super::target::UndoTarget;
use crate::engines::audit::recording::mapping;
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::undo::reading::packed_row::PackedRow;
use crate::pg::random;
use pgrx::pg_sys;
use std::rc::Rc;

pub struct UndoWrite {
    /// The place of its table among the targets.
    pub table: usize,
    pub operation: Operation,
    /// The row as the transaction left it, and as the undo must leave it. For an UPDATE, both have the key and the columns
    /// that differ. The image of a row that does not exist is empty.
    pub expected: PackedRow,
    pub wanted: PackedRow,
    /// The columns that get their wanted value, and those of them that a cascade of the undo writes.
    pub columns: Rc<[String]>,
    pub cascaded: Vec<String>,
    /// Values that the row had only within the transaction.
    pub intermediate_values: PackedRow,
    /// The transaction deleted the row, so its cascades ran.
    pub was_deleted: bool,
    /// A later transaction deleted the row.
    pub is_deleted_since: bool,
    /// The locked row.
    pub live: PackedRow,
    /// Columns that have changed since. They pass if a trigger turns out to set them.
    pub possible_conflicts: Vec<String>,
    /// The columns of `keep_later` that do not get their logged values.
    pub kept: Vec<String>,
}

impl UndoWrite {
    pub fn new(
        table: usize,
        target: &UndoTarget,
        expected: PackedRow,
        wanted: PackedRow,
    ) -> UndoWrite {
        let operation = match (expected.is_empty(), wanted.is_empty()) {
            (true, _) => Operation::Insert,
            (_, true) => Operation::Delete,
            _ => Operation::Update,
        };
        let is_written = |(name, value): &(&str, &str)| {
            let column = &target.columns[*name];
            // A rollup corrects the figure with which a row arrives.
            let is_needed =
                operation == Operation::Insert && column.is_required && !column.is_generated;
            (is_needed || !column.is_computed()) && expected.get(name) != Some(value)
        };
        UndoWrite {
            columns: wanted
                .iter()
                .filter(is_written)
                .map(|(name, _)| name.to_owned())
                .collect(),
            table,
            operation,
            expected,
            wanted,
            cascaded: Vec::new(),
            intermediate_values: PackedRow::default(),
            was_deleted: false,
            is_deleted_since: false,
            live: PackedRow::default(),
            possible_conflicts: Vec::new(),
            kept: Vec::new(),
        }
    }

    /// Returns an image with the key that names the row to the caller.
    pub fn row(&self) -> &PackedRow {
        match self.operation {
            Operation::Delete => &self.expected,
            _ => &self.wanted,
        }
    }

    /// Checks whether the lock has found no row to update or delete.
    pub fn is_missing(&self) -> bool {
        self.operation != Operation::Insert && self.live.is_empty()
    }

    /// Checks whether `keep_later` has left no column to write.
    pub fn keeps_all(&self) -> bool {
        self.columns.is_empty() && !self.kept.is_empty()
    }

    /// Returns the value of a column after the undo, if it is known.
    pub fn after(&self, column: &str) -> Option<&str> {
        match self.operation {
            Operation::Delete => None,
            _ => self.wanted.get(column).or(self.live.get(column)),
        }
    }

    /// Checks whether the undo gives the row another value in one of the columns, or adds or removes the row.
    pub fn changes(&self, columns: &[String]) -> bool {
        self.operation != Operation::Update
            || columns
                .iter()
                .any(|column| self.wanted.get(column) != self.expected.get(column))
    }

    /// Returns the columns that its own statement writes.
    pub fn written(&self) -> Rc<[String]> {
        if self.cascaded.is_empty() {
            return self.columns.clone();
        }
        let own = self
            .columns
            .iter()
            .filter(|name| !self.cascaded.contains(name));
        own.cloned().collect()
    }
}

/// Splits writes that are ordered by their tables.
pub fn by_table(writes: &[UndoWrite]) -> impl Iterator<Item = (usize, &[UndoWrite])> {
    writes
        .chunk_by(|a, b| a.table == b.table)
        .map(|own| (own[0].table, own))
}

/// Completes a deleted row. `fills` are the values that the other rows got in the columns that were added since.
pub fn with_missing_values(
    target: &UndoTarget,
    mut row: PackedRow,
    fills: &PackedRow,
) -> PackedRow {
    for (name, column) in &target.columns {
        let fill = fills.get(name).filter(|value| *value != "null");
        let is_secret = column.is_excluded
            && column.is_required
            && !column.is_computed()
            && mapping::is_string(column.base_type);
        match fill {
            Some(value) if !row.has(name) => row.set(name, value),
            None if is_secret && !row.has(name) => row.set(name, &random_text(column.modifier)),
            _ => (),
        }
    }
    row
}

/// Returns a random JSON string that fits a string type with this modifier.
fn random_text(modifier: i32) -> String {
    let mut text = hex::encode(random::bytes());
    if let Ok(length) = usize::try_from(modifier - pg_sys::VARHDRSZ as i32) {
        text.truncate(length);
    }
    format!("\"{text}\"")
}
