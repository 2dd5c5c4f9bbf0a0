//! Predicts which rows of an undo a foreign key or a unique index will reject, such as a deleted
//! order whose code another order has taken.
//!
//! With `orders.*` in `keep_later`, such a row stays as it is. Otherwise it is written, so that the
//! constraint raises its usual error, and the prediction only adds the offer of `orders.*` to that.
//! A revert omits the constraint's columns from an UPDATE, and leaves any other row as it is.

use super::conflicts::{ConflictingRow, Conflicts};
use super::erased::new_parent;
use super::orphans;
use super::triggers::FiredTriggers;
use crate::engines::audit::table_name;
use crate::error::undo as errors;
use crate::pg::violation_advice::with_advice;
use crate::undo::arguments::UndoArguments;
use crate::undo::planning::stay::{Stay, StayCause, StayReason};
use crate::undo::planning::target::{UndoRowId, with_generating_columns};
use crate::undo::planning::write::by_table;
use crate::undo::revert::checks;
use crate::undo::writing::writer::UndoWriter;
use pgrx::pg_sys::panic::ErrorReport;
use std::collections::HashMap;

pub struct UndoViolation {
    /// The index in `UndoWriter::writes`, until a write is removed.
    pub write: usize,
    pub row: ConflictingRow,
    /// Has the columns of the violated constraint.
    pub stay: Stay,
    reason: String,
}

pub fn find(writer: &UndoWriter) -> Vec<UndoViolation> {
    let mut violations = Vec::new();
    let mut add = |index: usize, stay: Stay, reason| {
        let write = &writer.writes[index];
        violations.push(UndoViolation {
            write: index,
            row: ConflictingRow::new(&writer.targets[write.table], write.row()),
            stay,
            reason,
        })
    };

    for (key, _) in orphans::checked_keys(writer) {
        let gone = orphans::missing_parents(key, writer.writes.iter(), writer.writes.iter());
        if gone.is_empty() {
            continue;
        }
        let parent = table_name(key.constraint.referenced);
        for (index, write) in writer.writes.iter().enumerate() {
            if new_parent(key, write).is_some_and(|values| gone.contains(&values)) {
                let stay =
                    orphans::missing_parent(key, write).of_columns(key.child_columns.clone());
                add(
                    index,
                    stay,
                    format!("it references a missing row of {parent}"),
                );
            }
        }
    }

    for unique in &writer.indexes {
        let target = &writer.targets[unique.table];
        let collisions = unique.collisions(target, &writer.writes);
        if collisions.is_empty() {
            continue;
        }
        let listed = unique.columns.join(", ");
        let columns = with_generating_columns(target.table.oid, &unique.columns);
        for (index, holder) in collisions {
            let cause = StayCause::of(target, &holder, &columns);
            let stay = Stay::caused_by(StayReason::Taken, cause).of_columns(columns.clone());
            add(
                index,
                stay,
                format!("another row has its value of ({listed})"),
            );
        }
    }

    let limits = writer.limits.affected_by(&writer.targets, &writer.writes);
    let mut first = 0;
    for (table, own) in by_table(&writer.writes) {
        if writer.targets[table].is_reverted() {
            let target = &writer.targets[table];
            for (index, stay) in checks::violations(target, own, |one| limits.includes(target, one))
            {
                add(first + index, stay, "it violates a constraint".to_owned());
            }
        }
        first += own.len();
    }
    violations
}

/// The violations that were written without an error, because their constraints are deferred.
#[derive(Default)]
pub struct DeferredViolations(HashMap<UndoRowId, Vec<UndoViolation>>);

impl DeferredViolations {
    /// Runs [`UndoWriter::write`], and adds the offer to the error that the `expected` violations
    /// cause.
    pub fn write(
        &mut self,
        writer: &mut UndoWriter,
        expected: Vec<UndoViolation>,
        arguments: &UndoArguments,
    ) -> Vec<usize> {
        // Undoing an older transaction of the request can delete a violating row or give it another
        // value, so that the commit succeeds after all.
        if !self.0.is_empty() {
            for write in &writer.writes {
                let id = writer.targets[write.table].id_of(&write.expected);
                if let Some(own) = self.0.get_mut(&id) {
                    own.retain(|one| !write.changes(&one.stay.columns));
                }
            }
        }

        // A violation that was not predicted can come from a trigger, such as one that gives a
        // restored user default settings before her own are restored.
        let offer = offer(expected.iter().collect(), arguments);
        let hint = match &offer {
            Some(report) => report.hint().map(str::to_owned),
            None => FiredTriggers::of(&writer.targets, &writer.writes).hint(),
        };
        let detail = offer.as_ref().and_then(ErrorReport::detail);
        let order = match hint {
            Some(hint) => with_advice(detail, &hint, || writer.write(Some(arguments))),
            None => writer.write(Some(arguments)),
        };
        for one in expected {
            self.0.entry(one.row.id.clone()).or_default().push(one);
        }
        order
    }

    pub fn warning(&self, arguments: &UndoArguments) -> Option<ErrorReport> {
        offer(self.0.values().flatten().collect(), arguments)
    }
}

fn offer(mut violations: Vec<&UndoViolation>, arguments: &UndoArguments) -> Option<ErrorReport> {
    if violations.is_empty() {
        return None;
    }
    // List the keys in a fixed order, with 9 before 10.
    violations.sort_by_key(|one| {
        (
            one.row.id.table.to_u32(),
            one.row.key.as_ref().map(|key| (key.len(), key)),
        )
    });
    let mut conflicts = Conflicts::default();
    for one in violations {
        conflicts.add_row(&one.row, &one.reason);
    }
    Some(conflicts.offer(errors::deferred_violation(), arguments))
}
