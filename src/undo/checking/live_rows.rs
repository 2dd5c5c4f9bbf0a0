//! Compares the rows that are in the tables now (the *live* rows) with the logged values: before an
//! undo writes, to find conflicts with later changes, and afterwards, to verify the result.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. A *bookkeeping* column, such as
//! `updated_at`, only stores when or how often a row was saved. A column is *converted* if a
//! migration changed its type or replaced it, so that its logged values no longer fit.
//!
//! Rows are read as the table's owner, so that the caller's row-level security hides no row that
//! the undo would harm.

use super::conflicts::{Conflicts, Resolution};
use super::triggers::FiredTriggers;
use crate::attachment::secrets;
use crate::engines::audit::{Operation, has_pseudonym};
use crate::error::{self, undo as errors};
use crate::pg::catalog::{quote_ident, triggers};
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use crate::undo::planning::column::Bookkeeping;
use crate::undo::planning::comparison::{has_value, have_values};
use crate::undo::planning::stay::{StayCause, StayReason};
use crate::undo::planning::target::{UndoTarget, WritePurpose};
use crate::undo::planning::write::{UndoWrite, by_table};
use crate::undo::reading::packed_row::PackedRow;
use crate::undo::warnings::SentWarnings;
use crate::undo::writing::bookkeeping::{self, BookkeepingValues};
use pgrx::PgSqlErrorCode;
use pgrx::pg_sys::{self, panic::ErrorReport};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// How often the rows are locked before the call gives up on one that is constantly replaced.
const MOST_LOCK_ROUNDS: usize = 100;

/// Locks the rows to update or delete, and stores their values in `UndoWrite::live`. Also reads the
/// `constrained` columns, which foreign keys, unique indexes and consents use.
pub fn lock(target: &UndoTarget, writes: &mut [UndoWrite], constrained: &[String]) {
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
        pgrx::check_for_interrupts!();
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
        pgrx::check_for_interrupts!();
        if write.is_missing() {
            add_missing_row(target, write, conflicts);
        } else if write.operation != Operation::Insert {
            compare(target, write, &mut stamps, conflicts);
            bookkeeping::raise_lock_version(target, write);
        } else if conflicts.is_empty() {
            renew_converted(target, write, &mut stamps);
        }
    }

    if !target.key.is_empty() {
        find_taken_keys(target, writes, conflicts);
    }
    probe_possible_conflicts(target, writes, Operation::Delete, conflicts);
}

fn add_missing_row(target: &UndoTarget, write: &UndoWrite, conflicts: &mut Conflicts) {
    let (why, resolution) = if write.is_deleted_since {
        (StayReason::Deleted, Resolution::KeepDeleted)
    } else {
        (StayReason::Changed, Resolution::KeepChangedRow)
    };
    let row = &write.expected;
    if !conflicts.accept(
        target,
        row,
        why,
        Some(StayCause::of(target, row, &target.key)),
    ) {
        let reason = "it was deleted since, or has another key";
        conflicts.add(errors::changed_row, target, row, reason, resolution);
    }
}

/// Refuses to reinsert a row with the logged value of a converted column, unless the database
/// computes that column. A column like `updated_at` gets the current time instead.
fn renew_converted(target: &UndoTarget, write: &mut UndoWrite, stamps: &mut BookkeepingValues) {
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
    // A write is compared again after `table.*` has removed others.
    write.possible_conflicts.clear();
    for name in write.expected.names() {
        let column = &target.columns[name];
        let live = write.live.get(name);
        let may_differ = target.is_converted(name) || write.changed.iter().any(|one| one == name);
        if column.is_computed() || !may_differ {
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
/// DELETE, which would lose the edit.
fn add_later_change(
    target: &UndoTarget,
    write: &UndoWrite,
    column: &str,
    conflicts: &mut Conflicts,
) {
    let is_update = write.operation == Operation::Update;
    if is_update && target.is_converted(column) {
        if conflicts.is_empty() {
            target.refuse_if_converted(write.row(), column);
        }
        return;
    }

    // A key can differ and still find its row, as `Ada` finds `ada` in a `citext` column.
    let columns = vec![column.to_owned()];
    let is_whole_row = !is_update || target.is_reverted() && target.key.contains(&columns[0]);
    let row = &write.expected;
    let cause = StayCause::of(target, row, &columns);
    if is_whole_row && conflicts.accept(target, row, StayReason::Changed, Some(cause)) {
        return;
    }

    let resolution = if is_update {
        Resolution::KeepLater(columns)
    } else {
        Resolution::KeepChangedRow
    };
    let reason = format!("column \"{column}\" has changed since");
    conflicts.add(errors::changed_row, target, row, &reason, resolution);
}

/// Refuses to insert a row that lacks a value for a NOT NULL column without a default, unless the
/// table has a BEFORE INSERT trigger, which may supply it.
pub fn require_values(target: &UndoTarget, writes: &[UndoWrite]) {
    if let Some((_, refusal)) = missing_values(target, writes).into_iter().next()
        && !triggers::may_fill_new_rows(&target.relatives)
    {
        error::raise(refusal);
    }
}

/// Runs `apply`, which executes the writes. If it violates NOT NULL in a column for which the log
/// has no value, raises our own error instead, because PostgreSQL's has no hint.
pub fn explaining_missing_values<T>(
    targets: &[UndoTarget],
    writes: &[UndoWrite],
    apply: impl FnOnce() -> T,
) -> T {
    let missing: Vec<_> = by_table(writes)
        .flat_map(|(table, own)| missing_values(&targets[table], own))
        .collect();
    if missing.is_empty() {
        return apply();
    }

    attempt(apply).unwrap_or_else(|failure| {
        if sql_error_code(&failure) == PgSqlErrorCode::ERRCODE_NOT_NULL_VIOLATION {
            for (column, refusal) in missing {
                // Search the message for the column, because pgrx does not expose that error field.
                if message(&failure).contains(&format!("\"{column}\"")) {
                    error::raise(refusal);
                }
            }
        }
        failure.rethrow()
    })
}

/// Returns each NOT NULL column without a default that a row to insert lacks, with its error.
fn missing_values(target: &UndoTarget, writes: &[UndoWrite]) -> Vec<(String, ErrorReport)> {
    let mut missing = Vec::new();
    for (name, column) in &target.columns {
        let lacks_value =
            |write: &&UndoWrite| write.operation == Operation::Insert && !write.wanted.has(name);
        if column.is_required
            && !column.is_computed()
            && let Some(write) = writes.iter().find(lacks_value)
        {
            let mut refusal = errors::required_value(&target.action(write.row()), name);
            // Suggest adding a default, unless the column looks like a password or token: every new
            // row would get the same secret.
            if !secrets::suspects(target.table.oid, &[]).contains(name) {
                refusal = refusal.set_hint(errors::default_hint(&target.name, &quote_ident(name)));
            }
            missing.push((name.clone(), refusal));
        }
    }
    missing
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
        if !conflicts.accept(target, wanted, StayReason::Taken, Some(cause)) {
            let resolution = Resolution::KeepChangedRow;
            conflicts.add(
                errors::changed_row,
                target,
                &holder,
                "its key is taken",
                resolution,
            );
        }
    }
}

/// Decides whether the later changes of timestamp and `version` columns are conflicts, for the
/// writes of one `operation`. They are, unless a trigger sets the column in a trial UPDATE, which
/// is rolled back.
pub fn probe_possible_conflicts(
    target: &UndoTarget,
    writes: &[UndoWrite],
    operation: Operation,
    conflicts: &mut Conflicts,
) {
    let mut by_column = BTreeMap::<&String, Vec<&UndoWrite>>::new();
    for write in writes.iter().filter(|write| write.operation == operation) {
        for name in &write.possible_conflicts {
            by_column.entry(name).or_default().push(write);
        }
    }
    for (name, writes) in by_column {
        let rows: Vec<_> = writes.iter().map(|write| &write.expected).collect();
        let found = bookkeeping::probe(target, &rows, std::slice::from_ref(name), name);
        for (write, _) in writes.iter().zip(found).filter(|(_, is_set)| !is_set) {
            add_later_change(target, write, name, conflicts);
        }
    }
}

/// Verifies that the rows are as the undo wrote them, and raises an error if a trigger or a policy
/// interfered. Only written columns are compared. Bookkeeping and computed columns may differ, and
/// so may an unaudited column, such as a password that a trigger hashes, and a `tsvector`, which
/// triggers derive from other values.
///
/// Only warns if a trigger has set a written timestamp, such as `paid_at`, to the current time.
pub fn read_back(
    target: &UndoTarget,
    writes: &[UndoWrite],
    triggers: &FiredTriggers,
    sent: &SentWarnings,
    conflicts: &mut Conflicts,
) {
    let mut columns = BTreeSet::from_iter(&target.key);
    columns.extend(writes.iter().flat_map(|write| write.columns.iter()));
    let columns: Vec<_> = columns.into_iter().cloned().collect();

    // To save memory, keep only the values that differ from the written ones. For a row that should
    // have been deleted, keep its key.
    let mut rows = vec![None; writes.len()];
    target.each_image(
        &writes.iter().map(UndoWrite::row).collect::<Vec<_>>(),
        &columns,
        "",
        &mut |index, row| {
            let write = &writes[index];
            rows[index] = Some(match write.operation {
                Operation::Delete => target.key_of(&row),
                _ => row.filter(|name, value| {
                    write.wanted.get(name).is_some_and(|wanted| wanted != value)
                }),
            })
        },
    );

    let taken = LazyCell::new(|| {
        HashSet::<PackedRow>::from_iter(writes.iter().map(|write| target.key_of(&write.wanted)))
    });
    let is_row_security_active = LazyCell::new(|| target.is_row_security_active());
    // An UPDATE or DELETE silently skips the rows that a policy forbids. If a row is untouched and
    // row-level security applies, report a missing privilege instead of blaming a trigger.
    let blame_row_security = |write: &UndoWrite, is_untouched: bool| {
        if is_untouched && write.operation != Operation::Insert && *is_row_security_active {
            error::raise(errors::hidden_row(
                &target.name,
                &target.key_text(&write.expected),
            ));
        }
    };
    let refuse = |write: &UndoWrite, reason: &str| -> ! {
        let report = errors::beyond_repair(&target.action(write.row()), reason);
        error::raise(triggers.advise(report))
    };
    let other_value = |name: &str| format!("a trigger gave column \"{name}\" another value");

    let mut doubts = BTreeMap::<&str, Vec<&UndoWrite>>::new();
    for (write, differences) in writes.iter().zip(rows) {
        pgrx::check_for_interrupts!();
        let row = match (write.operation, differences) {
            (Operation::Delete, Some(key)) if !taken.contains(&key) => {
                blame_row_security(write, true);
                refuse(write, "a trigger kept it")
            }
            (Operation::Delete, _) => continue,
            (_, None) => {
                blame_row_security(write, write.changes(&target.key));
                refuse(write, "a trigger or a cascade removed it")
            }
            (_, Some(differences))
                if differences.is_empty() && write.possible_conflicts.is_empty() =>
            {
                continue;
            }
            (_, Some(differences)) => write.wanted.with(&differences),
        };

        let is_untouched = write
            .columns
            .iter()
            .all(|name| row.get(name) == write.live.get(name));
        for (name, value) in write.wanted.iter() {
            let column = &target.columns[name];
            // In an undo, compare bookkeeping values as text, which saves a query per row.
            // `restore_row` needs that query, because its caller may pass an equal value in another
            // spelling, such as a timestamp in another time zone.
            let is_exact = column.bookkeeping.is_some() && target.purpose != WritePurpose::Restore;
            let differs = row.get(name) != Some(value)
                && !column.is_computed()
                && column.base_type != pg_sys::TSVECTOROID
                && (is_exact || !has_value(target, &row, name, value));
            blame_row_security(write, differs && is_untouched);
            if write.possible_conflicts.iter().any(|one| one == name)
                || differs && column.bookkeeping == Some(Bookkeeping::TriggerTime)
            {
                doubts.entry(name).or_default().push(write);
            } else if differs && column.bookkeeping.is_none() && !column.is_excluded {
                refuse(write, &other_value(name));
            }
        }
    }

    // Accept an unexpected value in a timestamp or `version` column only if a trigger maintains it.
    for (name, writes) in doubts {
        let rows: Vec<_> = writes.iter().map(|write| &write.wanted).collect();
        let are_set = bookkeeping::is_set_by_trigger(target, &rows, name);
        let is_time = target.columns[name].bookkeeping == Some(Bookkeeping::TriggerTime);
        if is_time && are_set.contains(&true) {
            triggers.warn(sent, target, name);
        }
        for (write, _) in writes
            .into_iter()
            .zip(are_set)
            .filter(|(_, is_set)| !is_set)
        {
            if write.possible_conflicts.iter().any(|one| one == name) {
                add_later_change(target, write, name, conflicts);
            } else if conflicts.is_empty() {
                refuse(write, &other_value(name));
            }
        }
    }
}
