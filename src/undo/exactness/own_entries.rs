//! Compares what an undo has changed with its plan, by reading the *entries* (rows of the audit log)
//! that its own writes have caused. A *write* is the INSERT, UPDATE or DELETE that reverts one row.
//!
//! An undo corrects `order_items.quantity`, and deletes the wrong row of `stock_movements`. The
//! application's trigger then books the correction a second time. No write has planned that row, so
//! the result is inexact. `read_back.rs` verifies the values that were planned.

use crate::attachment::feature::DerivedData;
use crate::engines::audit::Operation;
use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::scope::ListedTable;
use crate::error::undo as errors;
use crate::undo::checking::trigger_values::TriggerValues;
use crate::undo::model::column::Bookkeeping;
use crate::undo::model::findings::Findings;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::{UndoWrite, by_table};
use crate::undo::planning::net_change::Tallies;
use crate::undo::planning::writes::is_rollup_write;
use crate::undo::reading::entries::{self, LogPosition, LoggedTransaction, UndoEntry};
use crate::undo::reading::log_tables;
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

pub struct OwnEntries<'a> {
    layout: &'a EntryLayout,
    tables: Vec<Rc<ListedTable>>,
    start: LogPosition,
    /// The ids of the transaction's earlier entries that `start` cannot exclude, in a log that has
    /// neither integer ids nor exact times.
    earlier: HashSet<String>,
}

impl<'a> OwnEntries<'a> {
    pub fn before_writes(layout: &'a EntryLayout, plan: &UndoPlan) -> OwnEntries<'a> {
        let mut tables = log_tables::all(&layout.log);
        tables.retain(|table| {
            let side_table = DerivedData::SideTable(table.oid);
            !plan.is_derived(table.oid)
                && !plan.catalog.derived.contains(&side_table)
                && !plan.catalog.skipped.contains(&table.oid)
        });
        let mut own = OwnEntries {
            layout,
            tables,
            start: LogPosition::next(layout),
            earlier: HashSet::new(),
        };
        if !own.start.is_numbered() && !layout.has_exact_times() {
            let entries = own.read(&HashSet::new()).into_values().flatten();
            own.earlier = entries.map(|entry| entry.id).collect();
        }
        own
    }

    /// Returns the entries by table. To save memory, it omits the INSERTs and DELETEs of `planned`.
    fn read(&self, planned: &HashSet<(Oid, String)>) -> HashMap<Oid, Vec<UndoEntry>> {
        let mut found = HashMap::<Oid, Vec<_>>::new();
        let mut add = |table: &ListedTable, entry: UndoEntry| {
            let is_own = LoggedTransaction::of(&entry.origin).is_none_or(|one| one.is_running());
            let is_planned = entry.operation != Operation::Update
                && (entry.key.clone()).is_some_and(|key| planned.contains(&(table.oid, key)));
            if is_own && !is_planned && !self.earlier.contains(&entry.id) {
                found.entry(table.oid).or_default().push(entry);
            }
        };
        entries::each_since(self.layout, &self.tables, self.start, None, &mut add);
        found
    }

    /// Reports each net change that was not planned, and adds the changed values to `values`.
    pub fn compare(&self, plan: &UndoPlan, values: &mut TriggerValues, findings: &mut Findings) {
        let mut planned = HashSet::new();
        for write in &plan.writes {
            let target = &plan.targets[write.table];
            if write.operation != Operation::Update {
                planned.insert((target.table.oid, target.key_text(write.row())));
            }
        }

        let mut by_oid = self.read(&planned);
        for (index, writes) in by_table(&plan.writes) {
            let target = &plan.targets[index];
            let entries = by_oid.remove(&target.table.oid).unwrap_or_default();
            compare_table(plan, target, writes, entries, values, findings);
        }
        for table in &self.tables {
            if let (Some(entries), Some(recording)) = (by_oid.remove(&table.oid), &table.recording)
            {
                let target = UndoTarget::of(table.oid, recording, &plan.catalog.derived);
                compare_table(plan, &target, &[], entries, values, findings);
            }
        }
    }
}

fn compare_table(
    plan: &UndoPlan,
    target: &UndoTarget,
    writes: &[UndoWrite],
    entries: Vec<UndoEntry>,
    values: &mut TriggerValues,
    findings: &mut Findings,
) {
    let compared = plan.compared_columns(target);
    if target.key.is_empty() {
        return compare_keyless(target, &compared, writes, entries, findings);
    }
    let mut tallies = Tallies::new(&target.key, target.has_deferrable_key());
    for entry in entries {
        let unlogged = entry.new.iter().flat_map(PackedRow::unlogged_changes);
        for name in unlogged.filter(|name| target.misses_value_of(name)) {
            let inexact = findings.set_by_trigger(target, &name);
            inexact.add_keys([entry.row_key(&target.key)]);
        }
        let [old, new] = images(target, entry);
        let is_rollup_write = is_rollup_write(target, old.as_ref(), new.as_ref());
        // If a cascade fires a rollup, its entry precedes that of the changed key, and the values of
        // `updated_at` would seem to contradict each other.
        let exact = |row: PackedRow| {
            row.filter(|name, _| {
                target.is_restored_exactly(name) || target.key.iter().any(|key| key == name)
            })
        };
        tallies.add(old.map(exact), new.map(exact), is_rollup_write);
    }

    // Two writes have one key if an UPDATE gives a row the key of a removed one.
    let by_key = |write: &UndoWrite| {
        let is_update = write.operation == Operation::Update;
        (target.key_text(write.row()), is_update)
    };
    let planned: HashMap<_, _> = writes.iter().map(|one| (by_key(one), one)).collect();
    for change in tallies.finish() {
        let (before, after, is_rollup_write) = match change {
            Ok(change) => (change.before, change.after, change.is_rollup_write),
            Err(key) => (Some(key), None, false),
        };
        let Some(row) = after.as_ref().or(before.as_ref()) else {
            continue;
        };
        let key = target.key_text(row);
        let (Some(before), Some(after)) = (&before, &after) else {
            if !planned.contains_key(&(key.clone(), false)) {
                report_row(target, Some(key), before.is_none(), findings);
            }
            continue;
        };

        let update = planned.get(&(key.clone(), true));
        if update.is_none() && planned.contains_key(&(key.clone(), false)) {
            continue;
        }
        let mut names = compared.clone();
        names.retain(|name| update.is_none_or(|write| !write.wanted.has(name)));
        let intended = before.with(&target.key_of(after));
        values.add(target, &intended, &after.project(&names));

        for name in unplanned_columns(target, &compared, names, [before, after], is_rollup_write) {
            if update.is_none() {
                report_row(target, Some(key.clone()), false, findings);
            } else if !target.columns[&name].may_count_saves() {
                findings
                    .set_by_trigger(target, &name)
                    .add_keys([Some(key.clone())]);
            }
        }
    }
}

/// Such a table has no key to read its restored rows back by. So the planned INSERTs must equal the
/// logged ones, in number and in the values of each column.
fn compare_keyless(
    target: &UndoTarget,
    compared: &[String],
    writes: &[UndoWrite],
    entries: Vec<UndoEntry>,
    findings: &mut Findings,
) {
    let mut inserted = Vec::new();
    for entry in entries {
        let is_harmless = match images(target, entry) {
            [None, new] => {
                inserted.extend(new);
                true
            }
            [Some(old), Some(new)] => {
                let is_rollup_write = is_rollup_write(target, Some(&old), Some(&new));
                unplanned_columns(
                    target,
                    compared,
                    compared.to_vec(),
                    [&old, &new],
                    is_rollup_write,
                )
                .is_empty()
            }
            [Some(_), None] => false,
        };
        if !is_harmless {
            report_row(target, None, false, findings);
        }
    }
    if inserted.len() != writes.len() {
        return report_row(target, None, inserted.len() > writes.len(), findings);
    }

    for name in compared {
        let planned: Vec<_> = writes.iter().map(|write| write.wanted.get(name)).collect();
        let actual = inserted.iter().map(|row| row.get(name)).collect();
        if !planned.contains(&None)
            && !target.columns[name].may_count_saves()
            && sorted(planned) != sorted(actual)
        {
            findings.set_by_trigger(target, name).add_keys([None]);
        }
    }
}

/// Trims the values, because entries of releases up to 0.13.0 do not mark JSON's null.
fn sorted(values: Vec<Option<&str>>) -> Vec<&str> {
    let mut values: Vec<_> = values.into_iter().flatten().map(str::trim_end).collect();
    values.sort_unstable();
    values
}

/// Returns an entry's old and new row with their primary key. A log can store only the changed
/// columns in one or both, so those of an UPDATE get the columns that both have.
fn images(target: &UndoTarget, entry: UndoEntry) -> [Option<PackedRow>; 2] {
    let id = entry.key.filter(|_| !target.key.is_empty());
    let key = id.map(|id| target.key_of_id(&id)).unwrap_or_default();
    let is_kept = |name: &str, _: &str| {
        let mut both = entry.old.iter().chain(&entry.new);
        target.columns.contains_key(name) && both.all(|image| image.has(name))
    };
    [&entry.old, &entry.new].map(|image| Some(key.with(&image.as_ref()?.filter(is_kept))))
}

/// Returns those of `names` that an UPDATE has changed, except a `version`, and the times that a
/// trigger has stamped because a rollup or a cascade updated the row. A cascade shows in a column
/// that is restored exactly, and yet not `compared`.
fn unplanned_columns(
    target: &UndoTarget,
    compared: &[String],
    mut names: Vec<String>,
    [before, after]: [&PackedRow; 2],
    is_rollup_write: bool,
) -> Vec<String> {
    let is_changed = |name: &str| before.get(name) != after.get(name);
    let is_cascaded = |name: &str| {
        is_changed(name)
            && target.is_restored_exactly(name)
            && compared.iter().all(|one| one != name)
    };
    let is_explained = before.names().any(is_cascaded) || is_rollup_write;
    names.retain(|name| match target.columns[name].bookkeeping {
        Some(Bookkeeping::TriggerTime) => is_changed(name) && !is_explained,
        Some(_) => false,
        None => is_changed(name),
    });
    names
}

fn report_row(target: &UndoTarget, key: Option<String>, is_new: bool, findings: &mut Findings) {
    let report = if is_new {
        errors::inserted_by_trigger(&target.name)
    } else {
        errors::changed_by_trigger(&target.name)
    };
    let inexact = findings.inexact(target.table.oid, report).by_trigger();
    inexact.suggests_skip = is_new;
    inexact.add_keys([key]);
}
