//! Describes a *write*: the INSERT, UPDATE or DELETE of one row that an undo or `restore_row` runs.
//!
//! If the undone transaction changed the price of product 42 from 30 to 3, the write is an UPDATE
//! with `expected` = `{id: 42, price: 3}` and `wanted` = `{id: 42, price: 30}`.

use super::packed_row::PackedRow;
use super::stay::Stay;
use super::target::UndoTarget;
use crate::engines::audit::{self, Operation, has_pseudonym};
use crate::pg::random;
use pgrx::pg_sys;
use std::rc::Rc;

pub struct UndoWrite {
    /// The index of the row's table in `UndoPlan::targets`.
    pub table: usize,
    pub operation: Operation,
    /// The row as the undone transaction left it. Empty if the write is an INSERT. For an UPDATE,
    /// it has the primary key and the changed columns, or only the key in `restore_row`.
    pub expected: PackedRow,
    /// The values that the row must have after the write. Empty if the write is a DELETE.
    pub wanted: PackedRow,
    /// The columns to set to their values in `wanted`.
    pub columns: Rc<[String]>,
    /// The foreign key columns that ON UPDATE CASCADE sets when the undo reverts the parent's key.
    pub cascaded: Vec<String>,
    /// Values that the undone transaction wrote and replaced again, such as a temporary -1 while it
    /// swapped two unique positions. The undo reuses them to swap the rows back.
    pub intermediate_values: PackedRow,
    /// The row was deleted after the undone transaction.
    pub is_deleted_since: bool,
    /// The row's current values in the columns that the undo compares or needs for ordering, read
    /// when the row is locked. Empty until then, and if there is no row.
    pub live: PackedRow,
    /// The columns of `expected` whose current values differ, except computed and converted ones.
    pub changed: Vec<String>,
    /// Timestamp or `version` columns that have changed since the undone transaction. They block
    /// the undo unless a trigger turns out to set them.
    pub possible_conflicts: Vec<String>,
    /// The columns that are not reverted. An UPDATE leaves them unchanged, and an INSERT sets them
    /// to NULL because they would reference a deleted row.
    pub kept: Vec<String>,
    /// Explains the `kept` columns, and lists those that are already reverted.
    pub stays: Vec<Stay>,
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
            // An undo normally omits a rollup column such as `like_count`. An INSERT must supply it
            // if it is NOT NULL without a default, and the rollup then corrects the value.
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
            is_deleted_since: false,
            live: PackedRow::default(),
            changed: Vec::new(),
            possible_conflicts: Vec::new(),
            kept: Vec::new(),
            stays: Vec::new(),
        }
    }

    /// Returns the values whose primary key identifies the row in results and errors: `expected`
    /// for a DELETE, and otherwise `wanted`.
    pub fn row(&self) -> &PackedRow {
        match self.operation {
            Operation::Delete => &self.expected,
            _ => &self.wanted,
        }
    }

    /// Checks whether the row to update or delete does not exist. Valid once the rows are locked.
    pub fn is_missing(&self) -> bool {
        self.operation != Operation::Insert && self.live.is_empty()
    }

    /// Checks whether the column's logged old or new value has the pseudonym of an erased person.
    pub fn has_erased_value(&self, column: &str) -> bool {
        let values = [&self.wanted, &self.expected].map(|row| row.get(column));
        values.into_iter().flatten().any(has_pseudonym)
    }

    /// Checks whether all columns of an UPDATE keep their later values.
    pub fn keeps_all(&self) -> bool {
        self.columns.is_empty() && !self.kept.is_empty()
    }

    /// Checks whether a written column only stores when or how often the row was saved. Valid once
    /// a revert has removed the later changes, because a column such as `edited_at` is then still
    /// in `changed` only if a trigger sets it.
    pub fn is_bookkeeping(&self, target: &UndoTarget, name: &String) -> bool {
        let column = &target.columns[name];
        column.is_bookkeeping_by_name()
            || column.bookkeeping.is_some() && self.changed.contains(name)
    }

    /// Checks whether the write is an UPDATE that sets only bookkeeping columns, or none.
    pub fn only_touches(&self, target: &UndoTarget) -> bool {
        self.operation == Operation::Update
            && self
                .columns
                .iter()
                .all(|name| self.is_bookkeeping(target, name))
    }

    /// Checks whether a revert can omit the `columns` from this write, and still run the rest.
    pub fn can_omit(&self, target: &UndoTarget, columns: &[String]) -> bool {
        let mut written = self.columns.iter().filter(|name| columns.contains(name));
        self.operation == Operation::Update
            && written.clone().next().is_some()
            && written.all(|name| target.may_keep(name))
    }

    /// Makes an UPDATE leave the `columns` as they are. Returns those that it would have written.
    pub fn omit(&mut self, columns: &[String]) -> Vec<String> {
        let is_left = |name: &str| columns.iter().all(|one| one != name);
        let (left, omitted): (Vec<_>, Vec<_>) =
            self.columns.iter().cloned().partition(|name| is_left(name));
        self.columns = left.into();
        self.expected = self.expected.filter(|name, _| is_left(name));
        self.wanted = self.wanted.filter(|name, _| is_left(name));
        self.changed.retain(|name| is_left(name));
        omitted
    }

    /// Returns the value of a column after the undo, if it is known.
    pub fn after(&self, column: &str) -> Option<&str> {
        match self.operation {
            Operation::Delete => None,
            _ => self.wanted.get(column).or(self.live.get(column)),
        }
    }

    /// Checks whether the undo gives the row another value in one of the columns, or adds or
    /// removes the row.
    pub fn changes(&self, columns: &[String]) -> bool {
        self.operation != Operation::Update
            || columns
                .iter()
                .any(|column| self.wanted.get(column) != self.expected.get(column))
    }

    /// Returns the columns that the write's own statement sets: `columns`, without those that a
    /// parent's ON UPDATE CASCADE sets.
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

/// Returns the operation that reverts a logged one.
pub fn reverse_of(logged: Operation) -> Operation {
    match logged {
        Operation::Insert => Operation::Delete,
        Operation::Update => Operation::Update,
        _ => Operation::Insert,
    }
}

/// Yields the index of each table with its writes. `writes` must be sorted by `table`.
pub fn by_table(writes: &[UndoWrite]) -> impl Iterator<Item = (usize, &[UndoWrite])> {
    writes
        .chunk_by(|a, b| a.table == b.table)
        .map(|own| (own[0].table, own))
}

/// Completes a deleted row for reinsertion. `fills` has the values that existing rows got in
/// columns added since, such as 0 for `ADD stock int DEFAULT 0`. An unaudited NOT NULL string
/// without a default, such as a password, gets a random value.
pub fn with_missing_values(
    target: &UndoTarget,
    mut row: PackedRow,
    fills: &PackedRow,
) -> PackedRow {
    let secret_settings = target.secret_settings([&row]);
    for (name, column) in &target.columns {
        let fill = fills.get(name).filter(|value| *value != "null");
        let is_secret = (column.is_excluded || secret_settings.contains(name))
            && column.is_required
            && !column.is_computed()
            && audit::is_string(column.base_type);
        match fill {
            Some(value) if !row.has(name) => row.set(name, value),
            None if is_secret && !row.has(name) => row.set(name, &random_text(column.modifier)),
            _ => (),
        }
    }
    row
}

/// Returns a random JSON string within the length limit of a type modifier, as of `varchar(20)`.
fn random_text(modifier: i32) -> String {
    let mut text = hex::encode(random::bytes());
    if let Ok(length) = usize::try_from(modifier - pg_sys::VARHDRSZ) {
        text.truncate(length);
    }
    format!("\"{text}\"")
}
