//! Runs the writes of a plan, and verifies that the rows are as the undo wrote them.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. A *bookkeeping* column, such as
//! `updated_at`, only stores when or how often a row was saved. Rows are read as the table's owner.

use super::own_entries::OwnEntries;
use super::triggers::FiredTriggers;
use super::unaudited_writes;
use crate::engines::audit::Operation;
use crate::engines::audit::layout::EntryLayout;
use crate::engines::person::starts::marks;
use crate::error::{self, undo as errors};
use crate::pg::unwinding::violation_advice::with_advice;
use crate::undo::checking::live_rows;
use crate::undo::checking::trigger_values::TriggerValues;
use crate::undo::guards;
use crate::undo::model::column::{Bookkeeping, is_named_like_save_time};
use crate::undo::model::comparison::has_value;
use crate::undo::model::findings::Findings;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::target::{UndoTarget, WritePurpose};
use crate::undo::model::write::{UndoWrite, by_table};
use crate::undo::writing::trial;
use crate::undo::writing::writer::{self, WriteResult};
use pgrx::pg_sys;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// Adds to `values` those that triggers have changed.
pub fn write_and_verify(
    plan: &mut UndoPlan,
    layout: &EntryLayout,
    triggers: &FiredTriggers,
    values: &mut TriggerValues,
    findings: &mut Findings,
) -> WriteResult {
    values.follow_writes(plan);
    let hint = triggers.hint();
    let has_keyless = by_table(&plan.writes).any(|(table, _)| plan.targets[table].key.is_empty());
    let own_entries =
        (hint.is_some() || has_keyless).then(|| OwnEntries::before_writes(layout, plan));

    // A violation that was not predicted can come from a trigger, such as one that gives a restored
    // user default settings before her own are restored.
    let result = match hint {
        Some(hint) => with_advice(&hint, || {
            let write = writer::write_without_counting_twice;
            unaudited_writes::watch(plan, layout.log.table, triggers, findings, write)
        }),
        None => writer::write(plan),
    };
    if !result.over_limit.is_empty() {
        return result;
    }

    for (table, own) in by_table(&plan.writes) {
        let target = &plan.targets[table];
        if !target.key.is_empty() {
            read_back(target, own, triggers, values, findings);
        }
        if guards::has_people(&plan.catalog.attachments, target.table.oid) {
            let restored = own.iter().filter(|one| one.operation == Operation::Insert);
            let ids = restored.map(|one| target.key_text(one.row()));
            marks::cancel_for_restored(&target.relatives, ids.collect());
        }
    }
    if let Some(entries) = own_entries {
        entries.compare(plan, values, findings);
    }
    result
}

/// Reports the written columns that a trigger has changed, and raises an error if a trigger or a
/// policy has prevented a write. Bookkeeping and computed columns may differ, and so may an
/// unaudited column, such as a password that a trigger hashes, and a `tsvector`, which triggers
/// derive from other values.
fn read_back(
    target: &UndoTarget,
    writes: &[UndoWrite],
    triggers: &FiredTriggers,
    values: &mut TriggerValues,
    findings: &mut Findings,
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

    let mut changed = BTreeMap::<&str, Vec<&UndoWrite>>::new();
    let mut doubts = BTreeMap::<&str, Vec<&UndoWrite>>::new();
    for (write, differences) in writes.iter().zip(rows) {
        pgrx::check_for_interrupts();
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
            if differs && target.is_restored_exactly(name) {
                values.add(target, &write.wanted, &row.filter(|other, _| other == name));
            }
            if write.possible_conflicts.iter().any(|one| one == name)
                || differs && column.bookkeeping == Some(Bookkeeping::TriggerTime)
            {
                doubts.entry(name).or_default().push(write);
            } else if differs && column.bookkeeping.is_none() && !column.is_excluded {
                changed.entry(name).or_default().push(write);
            }
        }
    }

    for (name, writes) in doubts {
        let others = without_bookkeeping(target, name, writes);
        changed.entry(name).or_default().extend(others);
    }
    for (name, writes) in changed.into_iter().filter(|(_, writes)| !writes.is_empty()) {
        findings
            .set_by_trigger(target, name)
            .add_writes(target, writes);
    }
}

/// Takes the writes whose timestamp or `version` column `name` has an unexpected value, and returns
/// those for which it is no bookkeeping.
///
/// A trigger may set both `changed_at` and `paid_at` to the current time. The first is bookkeeping,
/// because an UPDATE of no other column sets it too. Some triggers do that for `paid_at` as well,
/// so the name must also fit, or the undone UPDATE must have moved the time itself.
fn without_bookkeeping<'a>(
    target: &UndoTarget,
    name: &str,
    writes: Vec<&'a UndoWrite>,
) -> Vec<&'a UndoWrite> {
    let rows: Vec<_> = writes.iter().map(|write| &write.wanted).collect();
    let mut others = Vec::new();
    let mut stamped = Vec::new();
    for (write, is_set) in writes
        .iter()
        .zip(trial::is_set_by_trigger(target, &rows, name))
    {
        let was_moved = write.live.get(name).is_some_and(|value| value != "null");
        if !is_set && write.possible_conflicts.iter().any(|one| one == name) {
            live_rows::refuse_later_change(target, write, name);
        } else if is_set && (was_moved || is_named_like_save_time(name)) {
            stamped.push(*write);
        } else if !is_set || target.columns[name].bookkeeping == Some(Bookkeeping::TriggerTime) {
            others.push(*write);
        }
    }

    // One row shows whether the trigger fires for every UPDATE.
    if let Some(first) = stamped.first()
        && target.columns[name].bookkeeping == Some(Bookkeeping::TriggerTime)
        && trial::probe(target, &[&first.wanted], &[name.to_owned()], name) != [true]
    {
        others.append(&mut stamped);
    }
    others
}
