//! Finds the rows that are already as a revert would leave them, so that a second call can finish a
//! partial revert. `later_values.rs` does the same for single values.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row, and the row's *original* is its
//! state before the request. If a first call restored an idea but not its link to a deleted tag,
//! the second must not take the restored idea for another row that has taken its key. A restored
//! row is recognized by the values of its last INSERT, because it may have been edited since.

use super::overview::RequestOverview;
use crate::engines::audit::image::JSON_NULL;
use crate::engines::audit::{Operation, has_pseudonym};
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::{UndoWrite, by_table};
use crate::undo::planning::transaction::{PlannedTable, Undo};
use crate::undo::reading::later_entries::LaterEntries;
use crate::undo::writing::trial;
use std::collections::{HashMap, HashSet};
use std::slice;

enum RowState {
    NotReverted,
    Reverted,
    /// An earlier revert restored the row with NULL for a parent that was missing then. This UPDATE
    /// restores the reference.
    LacksReference(Box<UndoWrite>),
}

/// Has the `RequestOverview::row_number` of each row that equals its original. The writes of the
/// request's older transactions for such a row are already reverted too.
#[derive(Default)]
pub struct RevertedRows(HashSet<usize>);

impl RevertedRows {
    /// Removes and returns the writes that are already reverted. The rows must be locked, and the
    /// deleted ones marked. `position` is the number of newer transactions in the request.
    pub fn take(
        &mut self,
        undo: &Undo,
        planned: &[PlannedTable],
        plan: &mut UndoPlan,
        overview: &RequestOverview,
        position: usize,
    ) -> Vec<UndoWrite> {
        let mut states = Vec::new();
        for (index, own) in by_table(&plan.writes) {
            let later = undo.later_entries(&planned[index], &plan.targets[index]);
            states.extend(self.states(plan, &later, own, overview, position));
        }

        let mut reverted = Vec::new();
        let remaining = |(write, state)| match state {
            RowState::NotReverted => Some(write),
            RowState::Reverted => {
                reverted.push(write);
                None
            }
            RowState::LacksReference(update) => {
                reverted.push(write);
                Some(*update)
            }
        };
        // Unlike a loop, `collect` reuses the memory of the vector.
        let writes = std::mem::take(&mut plan.writes).into_iter();
        plan.writes = writes.zip(states).filter_map(remaining).collect();
        reverted
    }

    /// Returns the state of each of one table's `writes`.
    fn states(
        &mut self,
        plan: &UndoPlan,
        later: &LaterEntries,
        writes: &[UndoWrite],
        overview: &RequestOverview,
        position: usize,
    ) -> Vec<RowState> {
        let target = later.target;
        let mut states = Vec::new();
        let mut to_look_up = Vec::new();
        for (index, write) in writes.iter().enumerate() {
            pgrx::check_for_interrupts();
            let number = overview.row_number(position, target, write);
            let mut is_reverted = number.is_some_and(|number| self.0.contains(&number));
            match overview.original(position, target, write) {
                _ if is_reverted => (),
                None => is_reverted = write.is_missing() && write.is_deleted_since,
                Some(original) if may_exist_as_original(target, write) => {
                    to_look_up.push((index, original))
                }
                Some(_) => (),
            }

            if is_reverted {
                self.0.extend(number);
                states.push(RowState::Reverted);
            } else {
                states.push(RowState::NotReverted);
            }
        }

        // A pseudonym may be invalid for the key's type, so that the lookup would fail.
        to_look_up.retain(|(_, original)| {
            !target
                .key_of(original)
                .iter()
                .any(|(_, value)| has_pseudonym(value))
        });
        let keys: Vec<_> = to_look_up.iter().map(|(_, original)| *original).collect();
        let columns: Vec<_> = target.columns.keys().cloned().collect();
        let mut differing = Vec::new();
        target.each_image(&keys, &columns, "FOR NO KEY UPDATE", &mut |found, live| {
            let (index, original) = to_look_up[found];
            let write = &writes[index];
            if differences(target, original, &live).is_empty() {
                self.0.extend(overview.row_number(position, target, write));
                states[index] = RowState::Reverted;
            } else if write.operation == Operation::Insert {
                differing.push((index, original, live));
            }
        });

        let keys = differing.iter().map(|(.., live)| target.key_text(live));
        let inserted = later.last_rows(Operation::Insert, &keys.collect());
        let mut stamped = StampedColumns::default();
        for (index, original, live) in differing {
            let write = &writes[index];
            // A column that was added after the INSERT is in none of its values.
            let first_version = match inserted.get(&target.key_text(&live)) {
                Some(values) => write.wanted.with(values),
                None => live.clone(),
            };
            let first_version = stamped.with_values_of(target, original, first_version);
            if differences(target, original, &first_version).is_empty() {
                self.0.extend(overview.row_number(position, target, write));
                states[index] = RowState::Reverted;
            } else {
                states[index] = state_of_reinserted(plan, write, &first_version, live);
            }
        }
        states
    }
}

/// Caches whether a trigger sets each timestamp or `version` column of one table, such as
/// `changed_at`. That trigger has also overwritten the value that an earlier revert restored.
#[derive(Default)]
struct StampedColumns(HashMap<String, bool>);

impl StampedColumns {
    /// Returns `row` with the values of `original` in the columns that a trigger sets.
    fn with_values_of(
        &mut self,
        target: &UndoTarget,
        original: &PackedRow,
        row: PackedRow,
    ) -> PackedRow {
        let mut names = differences(target, original, &row);
        names.retain(|name| {
            let probe = || trial::probe(target, &[original], slice::from_ref(name), name)[0];
            target.columns[name].bookkeeping.is_some()
                && *self.0.entry(name.clone()).or_insert_with(probe)
        });
        row.with(&original.project(&names))
    }
}

/// Checks whether the row that the write has looked for may be the wrong one to judge by, because
/// it was deleted and has returned, or has its former key again.
fn may_exist_as_original(target: &UndoTarget, write: &UndoWrite) -> bool {
    let is_candidate = match write.operation {
        Operation::Insert => true,
        Operation::Update => write.is_missing(),
        Operation::Delete | Operation::Truncate => write.is_missing() || !write.changed.is_empty(),
    };
    is_candidate && !write.is_deleted_since && !target.key.is_empty()
}

/// Compares the `first_version` of the `live` row with the one that an INSERT would write. That can
/// differ from the original, if an older transaction of the request has also changed the row.
fn state_of_reinserted(
    plan: &UndoPlan,
    write: &UndoWrite,
    first_version: &PackedRow,
    live: PackedRow,
) -> RowState {
    let target = &plan.targets[write.table];
    if differences(target, &write.wanted, &live).is_empty() {
        return RowState::Reverted;
    }

    let mut different = differences(target, &write.wanted, first_version);
    let is_nulled = |name: &String| {
        first_version.get(name) == Some("null") && plan.is_nulled_with_parent(write.table, name)
    };
    if !different.iter().all(is_nulled) {
        return RowState::NotReverted;
    }
    // A reference that somebody has set since is a later change.
    different.retain(|name| live.get(name) == Some("null"));
    if different.is_empty() {
        return RowState::Reverted;
    }

    // Without `target_type`, the checks could not tell which table `target_id` references.
    let references = plan.assumed_keys.iter();
    let own = references.filter(|key| key.child_target == Some(write.table));
    let unchanged = own
        .flat_map(|key| key.child_columns.clone())
        .filter(|name| live.get(name) == write.wanted.get(name));
    let columns = [target.key.clone(), different, unchanged.collect()].concat();
    let mut update = UndoWrite::new(
        write.table,
        target,
        live.project(&columns),
        write.wanted.project(&columns),
    );
    update.live = live;
    RowState::LacksReference(Box::new(update))
}

/// Returns the columns in which `live` differs from `wanted`, except those that a revert does not
/// restore exactly.
fn differences(target: &UndoTarget, wanted: &PackedRow, live: &PackedRow) -> Vec<String> {
    wanted
        .iter()
        // Entries of releases up to 0.13.0 have an unmarked `null` for JSON's null too.
        .filter(|(name, value)| *value != "null" || live.get(name) != Some(JSON_NULL))
        .filter(|(name, value)| live.get(name) != Some(value) && target.is_restored_exactly(name))
        .map(|(name, _)| name.to_owned())
        .collect()
}
