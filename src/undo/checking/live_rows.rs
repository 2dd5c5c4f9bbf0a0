//! Compares the rows that are in the tables now (the *live* rows) with the logged values, to find
//! conflicts with later changes.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. A *bookkeeping* column, such as
//! `updated_at`, only stores when or how often a row was saved. A column is *converted* if a
//! migration changed its type or replaced it, so that its logged values no longer fit.
//!
//! Rows are read as the table's owner, so that the caller's row-level security hides no row that
//! the undo would harm.

use super::conflicts::Conflicts;
use crate::engines::audit::{Operation, has_pseudonym};
use crate::error::{self, undo as errors};
use crate::undo::model::bookkeeping::{self, BookkeepingValues};
use crate::undo::model::column::Bookkeeping;
use crate::undo::model::comparison::have_values;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::{StayCause, StayReason};
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::UndoWrite;
use crate::undo::writing::trial;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// How often the rows are locked before the call gives up on one that is constantly replaced.
const MOST_LOCK_ROUNDS: usize = 100;

/// Locks the rows to update or delete, and stores their current values in `UndoWrite::live`.
pub fn lock(plan: &mut UndoPlan) {
    let tables = 0..plan.targets.len();
    let constrained: Vec<_> = tables
        .map(|table| constrained_columns(plan, table))
        .collect();
    for own in plan.writes.chunk_by_mut(|a, b| a.table == b.table) {
        let table = own[0].table;
        lock_table(&plan.targets[table], own, &constrained[table]);
    }
}

/// Returns the columns of a target that foreign keys, unique indexes and consents use.
fn constrained_columns(plan: &UndoPlan, table: usize) -> Vec<String> {
    let mut columns = Vec::new();
    for key in plan.all_keys() {
        if key.child_target == Some(table) {
            columns.extend(key.child_columns.clone());
        }
        if key.parent_target == Some(table) {
            columns.extend(key.parent_columns.clone());
        }
    }
    for index in plan.indexes.iter().filter(|index| index.table == table) {
        columns.extend(index.columns.clone());
    }
    let sources = plan
        .consent_sources
        .iter()
        .filter(|one| one.target == table);
    let people = sources.flat_map(|one| one.rule.key.clone());
    columns.extend(people.filter(|name| plan.targets[table].columns.contains_key(name)));
    columns
}

fn lock_table(target: &UndoTarget, writes: &mut [UndoWrite], constrained: &[String]) {
    let mut columns: BTreeSet<_> = constrained
        .iter()
        .chain(&target.key)
        .chain(bookkeeping::lock_versions(target))
        .map(String::as_str)
        .collect();
    for write in writes
        .iter()
        .filter(|write| write.operation != Operation::Insert)
    {
        columns.extend(write.expected.names().chain(write.wanted.names()));
    }
    let columns: Vec<_> = columns.into_iter().map(str::to_owned).collect();

    // Rows to delete need FOR UPDATE, which also blocks the insertion of rows that reference them.
    for (operation, lock) in [
        (Operation::Update, "FOR NO KEY UPDATE"),
        (Operation::Delete, "FOR UPDATE"),
    ] {
        let own: Vec<_> = writes
            .iter_mut()
            .filter(|write| write.operation == operation)
            .collect();
        let keys: Vec<_> = own.iter().map(|write| &write.expected).collect();
        let rows = lock_visible(target, &keys, &columns, lock);
        for (write, row) in own.into_iter().zip(rows) {
            write.live = row.unwrap_or_default();
        }
    }
    find_changed_columns(target, writes);
}

/// Fills `UndoWrite::changed`, with a few queries for each column that differs in any row.
fn find_changed_columns(target: &UndoTarget, writes: &mut [UndoWrite]) {
    for (name, column) in &target.columns {
        if column.is_computed() || target.is_converted(name) {
            continue;
        }

        let mut changed = Vec::new();
        let mut doubtful = Vec::new();
        for (index, write) in writes.iter().enumerate() {
            let (Some(value), Some(live)) = (write.expected.get(name), write.live.get(name)) else {
                continue;
            };
            if value == live {
                continue;
            }
            // A pseudonym may be invalid for the column's type, so that comparing it would fail.
            if column.bookkeeping.is_some() || has_pseudonym(value) {
                changed.push(index);
            } else {
                doubtful.push((index, (&write.live, value)));
            }
        }

        if !doubtful.is_empty() {
            let (indexes, pairs): (Vec<_>, Vec<_>) = doubtful.into_iter().unzip();
            let results = indexes.into_iter().zip(have_values(target, name, &pairs));
            changed.extend(
                results
                    .filter(|(_, is_equal)| !is_equal)
                    .map(|(index, _)| index),
            );
        }
        for index in changed {
            writes[index].changed.push(name.clone());
        }
        pgrx::check_for_interrupts();
    }
}

/// Locks and reads the row of each key, or returns `None` for it if there is none. Raises 42501 if
/// a row exists, but row-level security hides it from the caller.
pub fn lock_visible(
    target: &UndoTarget,
    keys: &[&PackedRow],
    columns: &[String],
    lock: &str,
) -> Vec<Option<PackedRow>> {
    let mut rows = vec![None; keys.len()];
    let mut unlocked: Vec<_> = (0..keys.len()).collect();
    for _ in 0..MOST_LOCK_ROUNDS {
        let own: Vec<_> = unlocked.iter().map(|index| keys[*index]).collect();
        let locked = target.rows(&own, columns, lock);
        let found = locked.into_iter().zip(target.visible(&own));

        for (index, (row, is_visible)) in std::mem::take(&mut unlocked).into_iter().zip(found) {
            match (row, is_visible) {
                (Some(_), false) => {
                    let key = target.key_text(keys[index]);
                    error::raise(errors::hidden_row(&target.name, &key))
                }
                // The lock has waited for a transaction that deleted the row and inserted it again,
                // and the locking query's snapshot was too old to see the new row.
                (None, true) => unlocked.push(index),
                (row, _) => rows[index] = row,
            }
        }
        if unlocked.is_empty() {
            return rows;
        }
    }
    error::raise(errors::replaced_rows(&target.name))
}

/// Checks whether an UPDATE would only set columns like `updated_at` or `lock_version`, in a row
/// that no longer exists.
pub fn only_touches_missing_row(target: &UndoTarget, write: &UndoWrite) -> bool {
    write.operation == Operation::Update
        && write.is_missing()
        && write
            .columns
            .iter()
            .all(|name| target.columns[name].is_bookkeeping_by_name())
}

/// Adds a conflict for each row that is missing, differs from `UndoWrite::expected`, or whose key
/// is taken. A differing `updated_at` or `lock_version` is no conflict, and gets its next value.
pub fn find_changes(target: &UndoTarget, writes: &mut [UndoWrite], conflicts: &mut Conflicts) {
    let mut stamps = BookkeepingValues::default();
    for write in writes.iter_mut() {
        pgrx::check_for_interrupts();
        if write.is_missing() {
            add_missing_row(target, write, conflicts);
        } else if write.operation != Operation::Insert {
            compare(target, write, &mut stamps, conflicts);
            bookkeeping::raise_lock_version(target, write);
        } else {
            renew_converted(target, write, &mut stamps);
        }
    }

    if !target.key.is_empty() {
        find_taken_keys(target, writes, conflicts);
    }
    probe_possible_conflicts(target, writes, conflicts);
}

fn add_missing_row(target: &UndoTarget, write: &UndoWrite, conflicts: &mut Conflicts) {
    let reason = if write.is_deleted_since {
        StayReason::Deleted
    } else {
        StayReason::Changed
    };
    let cause = StayCause::of(target, &write.expected, &target.key);
    conflicts.add(target, &write.expected, reason, Some(cause));
}

/// Refuses to reinsert a row with the logged value of a converted column, unless the database
/// computes that column. A column like `updated_at` gets the current time instead.
pub fn renew_converted(target: &UndoTarget, write: &mut UndoWrite, stamps: &mut BookkeepingValues) {
    for name in write.columns.iter().filter(|one| target.is_converted(one)) {
        let column = &target.columns[name];
        if column.bookkeeping == Some(Bookkeeping::SaveTime) {
            write.wanted.set(name, &stamps.next(column, None));
        } else if !column.is_computed() {
            target.refuse_if_converted(&write.wanted, name);
        }
    }
}

fn compare(
    target: &UndoTarget,
    write: &mut UndoWrite,
    stamps: &mut BookkeepingValues,
    conflicts: &mut Conflicts,
) {
    // A write is compared again after others were removed.
    write.possible_conflicts.clear();
    for name in write.expected.names() {
        let column = &target.columns[name];
        let live = write.live.get(name);
        let may_differ = target.is_converted(name) || write.changed.iter().any(|one| one == name);
        // The loss of a value in a column that was added since only needs a confirmation.
        let is_added = target.added.iter().any(|one| one == name);
        if column.is_computed() || !may_differ || is_added && write.operation == Operation::Delete {
            continue;
        }

        let next = match column.bookkeeping {
            None => {
                add_later_change(target, write, name, conflicts);
                continue;
            }
            Some(Bookkeeping::SaveTime | Bookkeeping::LockVersion) => {
                Some(stamps.next(column, live))
            }
            Some(Bookkeeping::TriggerVersion) => live.map(str::to_owned),
            Some(Bookkeeping::TriggerTime) => None,
        };

        if write.operation == Operation::Update
            && let Some(next) = next
        {
            write.wanted.set(name, &next);
        }
        if !column.is_bookkeeping_by_name() {
            write.possible_conflicts.push(name.to_owned());
        }
    }
}

/// Adds the conflict of a column that has changed since. The whole row must stay if the write is a
/// DELETE, which would lose the edit. An UPDATE has already lost its changed columns, except those
/// of the key: a key can differ and still find its row, as `Ada` finds `ada` in a `citext` column.
fn add_later_change(
    target: &UndoTarget,
    write: &UndoWrite,
    column: &str,
    conflicts: &mut Conflicts,
) {
    let columns = [column.to_owned()];
    if write.operation == Operation::Update && !target.key.contains(&columns[0]) {
        refuse_later_change(target, write, column);
    }
    let cause = StayCause::of(target, &write.expected, &columns);
    conflicts.add(target, &write.expected, StayReason::Changed, Some(cause));
}

/// Raises the error for a column of an UPDATE whose value could not be compared in advance.
pub fn refuse_later_change(target: &UndoTarget, write: &UndoWrite, column: &str) -> ! {
    target.refuse_if_converted(write.row(), column);
    let reason = format!("column \"{column}\" has changed since");
    target.refuse(errors::beyond_repair, &write.expected, &reason)
}

/// Adds a conflict for each primary key to restore that another row now has, unless the undo also
/// deletes that row or changes its key.
fn find_taken_keys(target: &UndoTarget, writes: &[UndoWrite], conflicts: &mut Conflicts) {
    let moving = |except| {
        writes
            .iter()
            .filter(move |write| write.operation != except && write.changes(&target.key))
    };
    let freed: HashSet<_> = moving(Operation::Insert)
        .map(|write| target.key_of(&write.live))
        .collect();
    let keys: Vec<_> = moving(Operation::Delete)
        .filter(|write| !write.is_deleted_since)
        .map(|write| &write.wanted)
        .collect();

    for (wanted, holder) in keys.iter().zip(target.rows(&keys, &target.key, "")) {
        let Some(holder) = holder.filter(|holder| !freed.contains(holder)) else {
            continue;
        };
        // A row that stays is found by its logged key. The live row may spell it differently, as
        // with `Ada` and `ada` in a `citext` column.
        let cause = StayCause::of(target, &holder, &target.key);
        conflicts.add(target, wanted, StayReason::KeyTaken, Some(cause));
    }
}

/// Decides whether the later changes of timestamp and `version` columns are conflicts, for the
/// rows to delete. They are, unless a trigger sets the column in a trial UPDATE, which
/// is rolled back.
fn probe_possible_conflicts(target: &UndoTarget, writes: &[UndoWrite], conflicts: &mut Conflicts) {
    let mut by_column = BTreeMap::<&String, Vec<&UndoWrite>>::new();
    for write in writes
        .iter()
        .filter(|write| write.operation == Operation::Delete)
    {
        for name in &write.possible_conflicts {
            by_column.entry(name).or_default().push(write);
        }
    }
    for (name, writes) in by_column {
        let rows: Vec<_> = writes.iter().map(|write| &write.expected).collect();
        let found = trial::probe(target, &rows, std::slice::from_ref(name), name);
        for (write, _) in writes.iter().zip(found).filter(|(_, is_set)| !is_set) {
            add_later_change(target, write, name, conflicts);
        }
    }
}
