//! Describes what an undo did to one row for one transaction, or why the row stays as it is.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row.

use super::packed_row::PackedRow;
use super::plan::UndoPlan;
use super::stay::{Stay, StayReason};
use super::write::{UndoWrite, reverse_of};
use crate::engines::audit::Operation;
use crate::engines::audit::entry::LogEntry;
use crate::pg::catalog::lookup::RelationName;
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};

/// Ranks the changes of a request by how much they say about its purpose.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChangeWeight {
    /// Only columns such as `updated_at` have changed.
    Touch,
    Values,
    /// The row was inserted or deleted.
    Existence,
}

pub struct UndoneRow {
    /// `InvalidOid` if the table is no longer audited.
    pub table_id: Oid,
    pub table: String,
    pub key: Option<String>,
    /// The operation that reverts the row, whether or not it has run.
    pub operation: Operation,
    pub is_written: bool,
    pub weight: ChangeWeight,
    /// An UPDATE has written an amount or a count. Only the rows that were written have this set.
    pub changes_number: bool,
    /// The columns that an UPDATE has written. Bookkeeping columns are listed only if
    /// there are no others.
    pub columns: Vec<String>,
    /// Explains everything that was not written.
    pub stays: Vec<Stay>,
}

impl UndoneRow {
    pub fn written(plan: &UndoPlan, write: &UndoWrite) -> UndoneRow {
        let target = &plan.targets[write.table];

        let weight = match write.operation {
            Operation::Update if is_touch(plan, write) => ChangeWeight::Touch,
            Operation::Update => ChangeWeight::Values,
            _ => ChangeWeight::Existence,
        };

        let mut columns = Vec::new();
        if write.operation == Operation::Update {
            columns = write.columns.to_vec();
            if weight != ChangeWeight::Touch {
                columns.retain(|name| !write.is_bookkeeping(target, name));
            }
        }
        UndoneRow {
            table_id: target.table.oid,
            table: target.name.clone(),
            key: target.result_key(write.row()),
            operation: write.operation,
            is_written: true,
            weight,
            changes_number: false,
            columns,
            stays: write.stays.clone(),
        }
    }

    /// Describes a write that has nothing left to do, because all its values are kept.
    pub fn unwritten(plan: &UndoPlan, write: &UndoWrite) -> UndoneRow {
        UndoneRow {
            is_written: false,
            columns: Vec::new(),
            ..UndoneRow::written(plan, write)
        }
    }

    pub fn staying(plan: &UndoPlan, write: &UndoWrite, stay: &Stay) -> UndoneRow {
        let mut row = UndoneRow::written(plan, write);
        row.mark_staying(stay);
        row
    }

    pub fn unaudited(table: &RelationName, entry: &LogEntry<PackedRow>) -> UndoneRow {
        UndoneRow {
            table_id: Oid::INVALID,
            table: table.to_string(),
            key: entry.key.clone(),
            operation: reverse_of(entry.operation),
            is_written: false,
            weight: ChangeWeight::Values,
            changes_number: false,
            columns: Vec::new(),
            stays: vec![Stay::new(StayReason::Unaudited)],
        }
    }

    /// Reports everything that the write would have reverted as staying.
    pub fn mark_staying(&mut self, stay: &Stay) {
        // A row that is not restored gets no NULL for a missing parent either.
        if self.operation != Operation::Update {
            self.stays.clear();
        }
        self.stays
            .push(stay.of_columns(std::mem::take(&mut self.columns)));
        self.is_written = false;
    }

    /// Checks whether the call has written more than columns like `updated_at`.
    pub fn reverts_values(&self) -> bool {
        self.is_written && self.weight > ChangeWeight::Touch
    }

    /// Checks whether some change of the row was neither reverted now nor before.
    pub fn keeps_something(&self) -> bool {
        self.stays.iter().any(|stay| !stay.is_already_reverted())
    }
}

/// Returns the table and key of each row that the call has removed or has not restored in the end.
pub fn absent_rows(rows: &[UndoneRow]) -> HashSet<(Oid, &Option<String>)> {
    let mut is_absent = HashMap::new();
    for row in rows {
        pgrx::check_for_interrupts();
        let id = (row.table_id, &row.key);
        match (row.operation, row.is_written) {
            (Operation::Insert, true) => is_absent.insert(id, false),
            (Operation::Insert, false) => Some(*is_absent.entry(id).or_insert(true)),
            (Operation::Delete, true) => is_absent.insert(id, true),
            _ => None,
        };
    }
    is_absent.retain(|_, is_absent| *is_absent);
    is_absent.into_keys().collect()
}

/// The placeholder of an erased UPDATE has no columns either, but it has changed unknown values.
fn is_touch(plan: &UndoPlan, write: &UndoWrite) -> bool {
    !write.columns.is_empty()
        && write.stays.is_empty()
        && write.only_touches(&plan.targets[write.table])
}
