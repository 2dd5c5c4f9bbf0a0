//! Keeps the undo of a request from mistaking its own effects for later changes.
//!
//! A request inserts a paid bill, and reopens it in a second transaction. When the undo restores
//! the status, the application's trigger sets `paid_at` to the current time. The bill then differs
//! from the one that the first transaction inserted, although nobody has edited it. So the *writes*
//! of older transactions, which revert one row each, expect the trigger's value instead.

use crate::engines::audit::Operation;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::target::{UndoRowId, UndoTarget};
use std::collections::HashMap;

/// The values of the columns that triggers have changed in one row during the undo.
#[derive(Default)]
struct ChangedColumns {
    /// The values that the columns would have without the triggers.
    intended: PackedRow,
    actual: PackedRow,
}

/// The changed columns, by the table and primary key of their row.
#[derive(Default)]
pub struct TriggerValues(HashMap<UndoRowId, ChangedColumns>);

impl TriggerValues {
    /// Makes the planned writes of an older transaction expect the triggers' values. If a trigger has
    /// reset somebody's edit to the logged value, they expect the edit, which keeps it a conflict.
    pub fn expect(&self, plan: &mut UndoPlan) {
        if self.0.is_empty() {
            return;
        }
        for write in &mut plan.writes {
            let target = &plan.targets[write.table];
            let Some(changed) = self.0.get(&target.id_of(&write.expected)) else {
                continue;
            };
            for ((name, intended), (_, actual)) in
                changed.intended.iter().zip(changed.actual.iter())
            {
                // An UPDATE needs the difference to recognize `edited_at` as bookkeeping.
                if write.operation == Operation::Update && target.columns[name].may_count_saves() {
                    continue;
                }
                match write.expected.get(name) {
                    Some(logged) if logged == intended => write.expected.set(name, actual),
                    Some(logged) if logged == actual => write.expected.set(name, intended),
                    _ => (),
                }
            }
        }
    }

    /// Remembers that triggers have given a row the `actual` values. `intended` has its primary key
    /// and the values that it would otherwise have.
    pub fn add(&mut self, target: &UndoTarget, intended: &PackedRow, actual: &PackedRow) {
        let actual = actual.filter(|name, value| {
            !target.key.iter().any(|one| one == name)
                && intended.get(name).is_some_and(|one| one != value)
        });
        if actual.is_empty() {
            return;
        }
        let known = self.0.entry(target.id_of(intended)).or_default();
        known.intended = intended
            .filter(|name, _| actual.has(name))
            .with(&known.intended);
        known.actual = known.actual.with(&actual);
    }

    /// Forgets the values that the writes replace, and moves the others to their rows' former keys.
    pub fn follow_writes(&mut self, plan: &UndoPlan) {
        if self.0.is_empty() {
            return;
        }
        // Two rows may swap their keys, so nothing is stored before the loop has ended.
        let mut moved = Vec::new();
        for write in &plan.writes {
            let target = &plan.targets[write.table];
            let known = self.0.remove(&target.id_of(&write.expected));
            if let (Some(known), Operation::Update) = (known, write.operation) {
                let is_unwritten = |name: &str, _: &str| !write.wanted.has(name);
                let left = ChangedColumns {
                    intended: known.intended.filter(is_unwritten),
                    actual: known.actual.filter(is_unwritten),
                };
                moved.push((target.id_of(&write.wanted), left));
            }
        }
        self.0.extend(moved);
    }
}
