//! Turns a transaction's entries for one table into the writes that undo them. Refuses entries that
//! lack a needed value.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. A *write* is the INSERT, UPDATE or DELETE that reverts one row. An *erasure*
//! removes a person's images from the log, and replaces their id with a pseudonym.

use super::net_change::{self, NetChange, Tallies};
use crate::engines::audit::scope::ListedTable;
use crate::engines::audit::{Operation, Source, has_pseudonym};
use crate::error::{self, undo as errors};
use crate::undo::model::bookkeeping;
use crate::undo::model::findings::Findings;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::stay::StayReason;
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::{self, UndoWrite, reverse_of};
use crate::undo::reading::entries::UndoEntry;
use crate::undo::reading::waiting_entries::WaitingEntries;
use std::collections::{HashMap, HashSet};

/// A row whose logged values were erased, for example with a deleted account.
pub struct ErasedRow {
    /// The primary key. It is empty if it was erased too.
    pub key: PackedRow,
    /// The first INSERT or DELETE among the row's erased entries, or else UPDATE.
    operation: Operation,
    /// `Erased`, or `ErasureWaiting` if the log still has the values.
    pub reason: StayReason,
}

impl ErasedRow {
    /// Returns a placeholder write, which never runs. `StayingRows::add_write` reads its operation
    /// to decide about the row's children: if the undo would have deleted the row, they are not
    /// deleted either, and if it would have reinserted the row, they are not restored.
    pub fn into_write(self, table: usize, target: &UndoTarget) -> UndoWrite {
        let (expected, wanted) = match self.operation {
            Operation::Insert => (self.key, PackedRow::default()),
            Operation::Update => (self.key.clone(), self.key),
            _ => (PackedRow::default(), self.key),
        };
        UndoWrite {
            operation: reverse_of(self.operation),
            ..UndoWrite::new(table, target, expected, wanted)
        }
    }
}

/// Removes all entries of each row that has an erased or `waiting` entry, and returns these rows.
pub fn take_erased(
    target: &UndoTarget,
    entries: &mut Vec<UndoEntry>,
    waiting: &WaitingEntries,
) -> Vec<ErasedRow> {
    let is_erased = |entry: &UndoEntry| !entry.has_values() || waiting.contains_undone(entry);
    let mut positions = HashMap::new();
    let mut rows = Vec::<ErasedRow>::new();
    for entry in entries.iter().filter(|entry| is_erased(entry)) {
        let key = entry
            .key
            .as_ref()
            .map(|id| target.key_of_id(id))
            .unwrap_or_default();
        let reason = if entry.has_values() {
            StayReason::ErasureWaiting
        } else {
            StayReason::Erased
        };
        let position = match &entry.key {
            Some(id) => *positions.entry(id.clone()).or_insert(rows.len()),
            None => rows.len(),
        };
        let operation = entry.operation;
        if position == rows.len() {
            let is_known = !key.iter().any(|(_, value)| has_pseudonym(value));
            let key = if is_known { key } else { PackedRow::default() };
            rows.push(ErasedRow {
                key,
                operation,
                reason,
            });
        } else if rows[position].operation == Operation::Update {
            rows[position].operation = operation;
        }
    }

    let is_of_erased_row = |entry: &UndoEntry| {
        let id = entry.key.as_ref();
        is_erased(entry) || id.is_some_and(|id| positions.contains_key(id))
    };
    entries.retain(|entry| !is_of_erased_row(entry));
    rows
}

/// Returns at most one write for each changed row, and the keys of the rows that were deleted and
/// inserted again. `index` is the table's index in `UndoPlan::targets`.
pub fn writes(
    index: usize,
    target: &UndoTarget,
    table: &ListedTable,
    entries: Vec<UndoEntry>,
    findings: &mut Findings,
) -> (Vec<UndoWrite>, Vec<PackedRow>) {
    let first = target.first_change;
    let audited = target.audited();
    let lacks_key =
        |reason: &str| -> ! { error::raise(errors::refused_table(&target.name, reason)) };
    if !target.key.iter().all(|name| audited.contains(name)) {
        lacks_key("it has no recorded primary key");
    }

    let last = entries.iter().filter_map(|entry| entry.moment).max();
    let later_fills = table.fills_since(last.unwrap_or(first)).project(&audited);
    // A NOT NULL `updated_at` or `lock_version` without a default may be missing from the log. A
    // reinserted row then gets the current time, or 1.
    let stamps = bookkeeping::next_bookkeeping_values(target, &PackedRow::default())
        .filter(|name, _| target.columns[name].is_required);
    let fills = stamps.with(&target.fills.filter(|_, value| value != "null"));

    // The changed columns that were dropped since (true) or are excluded, with the keys of the rows.
    let mut missing = HashMap::<(String, bool), Vec<_>>::new();
    let images = entries.into_iter().map(|entry| {
        let logged = [entry.old.as_ref(), entry.new.as_ref()];
        let names = table.dropped_changes(target, logged, entry.moment.unwrap_or(first));
        let excluded = entry.new.as_ref().map(PackedRow::unlogged_changes);
        let [old, new] = images(target, table, &audited, entry, first);
        let key = || old.as_ref().and_then(|old| target.result_key(old));
        for name in names {
            missing.entry((name, true)).or_default().push(key());
        }
        for name in excluded.into_iter().flatten() {
            missing.entry((name, false)).or_default().push(key());
        }
        [old, new]
    });
    let mut lists = HashSet::new();
    let plan = |mut change: NetChange| {
        pgrx::check_for_interrupts();
        match (&mut change.before, &mut change.after) {
            (Some(row), None) => {
                *row = write::with_missing_values(target, std::mem::take(row), &fills)
            }
            // The undo deletes this row. Expect the columns that were added since to have their
            // initial values, if known, so that an edit of one is not lost without a question.
            (None, Some(row)) => *row = row.with(&later_fills),
            _ => (),
        }
        let mut write = write_of(index, target, change, findings)?;
        // To save memory, writes of the same columns share one list of names.
        lists.insert(write.columns.clone());
        write.columns = lists.get(&write.columns)?.clone();
        Some(write)
    };

    let mut reinserted = Vec::new();
    let writes = if target.key.is_empty() {
        let changes = net_change::without_key(images).unwrap_or_else(|| {
            lacks_key("it has no recorded primary key, so only deleted rows can return")
        });
        changes.into_iter().filter_map(plan).collect()
    } else {
        let contradicts = |key| {
            target.refuse(
                errors::unrestorable_row,
                &key,
                "its entries contradict each other",
            )
        };
        let mut tallies = Tallies::new(&target.key, target.has_deferrable_key());
        for [old, new] in images {
            let is_rollup_write = is_rollup_write(target, old.as_ref(), new.as_ref());
            tallies.add(old, new, is_rollup_write);
        }
        reinserted = tallies.reinserted();
        let changes = tallies
            .finish()
            .map(|change| change.unwrap_or_else(contradicts));
        changes.filter_map(plan).collect()
    };

    for ((name, is_dropped), keys) in missing {
        let report = match is_dropped {
            true => errors::migrated(&target.name, &name, "dropped"),
            false if target.misses_value_of(&name) => errors::changed_secret(&target.name, &name),
            false => continue,
        };
        findings
            .inexact(target.table.oid, report)
            .in_column(&name)
            .add_keys(keys);
    }
    (writes, reinserted)
}

/// Returns the old and the new image of an entry, each with the primary key and with the current
/// column names. Raises an error if values that the undo needs were removed from the entry.
fn images(
    target: &UndoTarget,
    table: &ListedTable,
    audited: &[String],
    entry: UndoEntry,
    first: i64,
) -> [Option<PackedRow>; 2] {
    let UndoEntry {
        operation,
        key: record_id,
        old,
        new,
        ..
    } = entry;
    let moment = entry.moment.unwrap_or(first);

    let sources = table.recording.iter().flat_map(|one| one.mapping.values());
    let is_mapped = |wanted| sources.clone().any(|source| *source == wanted);
    let lacks_key = operation == Operation::Update
        && (is_mapped(Source::OldChanged) || is_mapped(Source::NewChanged));

    // If only the new image has a column, its old value was removed from the log, so the undo is
    // refused. The exception is a log that stores whole new rows, but only the changed old values.
    let has_lost_value = |old: &PackedRow| {
        new.iter()
            .flat_map(PackedRow::names)
            .any(|name| !name.is_empty() && !old.has(name))
    };
    let is_uneven = !is_mapped(Source::Old) && is_mapped(Source::New);
    let is_removal = !is_uneven && old.as_ref().is_some_and(has_lost_value);

    let [old, new] = table
        .change_with_current_names([old, new], moment)
        .map(|image| {
            let mut image = image?;
            if image.names().ne(audited) {
                image = image.project(audited);
            }
            if lacks_key && let Some(id) = &record_id {
                image = target.key_of_id(id).with(&image);
            }
            Some(image)
        });

    // Only an entry from before 0.14.0 has the value of a secret setting.
    let secrets = target.secret_settings(old.iter().chain(&new));
    let is_secret = |name: &str| {
        secrets.iter().any(|one| one == name) && target.key.iter().all(|key| key != name)
    };
    let [old, new] = match secrets {
        [] => [old, new],
        _ => [old, new].map(|image| Some(image?.filter(|name, _| !is_secret(name)))),
    };

    let has = |image: &Option<PackedRow>, columns: &[String]| {
        image.as_ref().is_some_and(|image| {
            columns
                .iter()
                .all(|name| image.has(name) || is_secret(name))
        })
    };
    let is_whole = match operation {
        Operation::Insert => has(&new, &target.key),
        Operation::Delete => {
            has(&old, &target.key)
                && (has(&old, audited) || has(&old, &table.columns_existing_at(audited, moment)))
        }
        _ => has(&old, &target.key) && has(&new, &target.key) && !is_removal,
    };
    if !is_whole {
        let key = record_id.map(|id| target.key_of_id(&id)).or(old).or(new);
        target.refuse(
            errors::unrestorable_row,
            &key.unwrap_or_default(),
            "its values were erased from the log",
        );
    }

    match (operation, old, new) {
        (Operation::Insert, _, new) => [None, new],
        // A log can store one image whole, and only the changed columns of the other. Keep the
        // columns that both have.
        (Operation::Update, Some(old), Some(new)) => [
            Some(old.filter(|name, _| new.has(name))),
            Some(new.filter(|name, _| old.has(name))),
        ],
        (_, old, _) => [old, None],
    }
}

/// Checks whether an UPDATE only maintained a rollup, such as `posts.like_count`. It may also have
/// changed generated columns, and timestamps or version numbers that a trigger could have advanced.
pub fn is_rollup_write(
    target: &UndoTarget,
    old: Option<&PackedRow>,
    new: Option<&PackedRow>,
) -> bool {
    let (Some(old), Some(new)) = (old, new) else {
        return false;
    };
    let changed = || {
        old.iter()
            .filter(|(name, value)| new.get(name) != Some(value))
    };
    let follows = |(name, value): (&str, &str)| {
        let column = &target.columns[name];
        column.is_computed()
            || column.bookkeeping.is_some()
                && value != "null"
                && new.get(name).is_some_and(|new| new != "null")
    };
    changed().any(|(name, _)| target.columns[name].is_rollup_column) && changed().all(follows)
}

fn write_of(
    table: usize,
    target: &UndoTarget,
    change: NetChange,
    findings: &mut Findings,
) -> Option<UndoWrite> {
    let mut write = UndoWrite {
        intermediate_values: change.intermediate_values,
        ..UndoWrite::new(
            table,
            target,
            change.after.unwrap_or_default(),
            change.before.unwrap_or_default(),
        )
    };
    let is_update = write.operation == Operation::Update;
    if is_update && (write.columns.is_empty() || change.is_rollup_write) {
        return None;
    }

    let mut lost = Vec::new();
    for (name, value) in write.wanted.iter() {
        let column = &target.columns[name];
        if !column.is_computed()
            && let Some(reason) = column.loss_reason(value)
        {
            if target.key.iter().any(|key| key == name) {
                target.refuse(errors::unrestorable_row, write.row(), &reason);
            }
            let report = errors::lost_value(&target.name, &reason);
            findings.in_writes(target, name, [&write], report);
            lost.push(name.to_owned());
        }
        if is_update && column.is_identity_always && write.expected.get(name) != Some(value) {
            target.refuse(
                errors::unrestorable_row,
                write.row(),
                &format!("column \"{name}\" changed, and is GENERATED ALWAYS"),
            );
        }
    }
    if !lost.is_empty() {
        write.omit(&lost);
    }
    (!is_update || !write.columns.is_empty()).then_some(write)
}
