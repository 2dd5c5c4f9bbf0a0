//! Finds what the application's triggers have done to the rows that the undone transaction did not
//! change. It reads the *entries* (rows of the audit log) that the undo's own writes have caused.
//!
//! A trigger gives each new club a channel, so a restored club has its channel twice. Another one
//! counts inserted photos but not deleted ones, so a restored photo counts twice. Other new rows,
//! such as a notification, do not make the result inexact.

use crate::attachment::feature::DerivedData;
use crate::engines::audit::Operation;
use crate::engines::audit::scope::ListedTable;
use crate::error::undo as errors;
use crate::undo::checking::trigger_values::TriggerValues;
use crate::undo::model::column::Bookkeeping;
use crate::undo::model::findings::Findings;
use crate::undo::model::foreign_key::parent_of;
use crate::undo::model::outcome::UndoneRow;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::UndoWrite;
use crate::undo::planning::net_change::{NetChange, Tallies};
use crate::undo::planning::transaction::Undo;
use crate::undo::planning::writes::is_rollup_write;
use crate::undo::reading::entries::{self, LogPosition, LoggedTransaction, UndoEntry};
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};

/// `start` is the end of the log before the writes, and `staying` has the transaction's rows that
/// were not written. One that was already reverted must not change either. The triggers' updates
/// are added to `values`.
pub fn review(
    undo: &Undo,
    plan: &UndoPlan,
    start: LogPosition,
    staying: &[UndoneRow],
    values: &mut TriggerValues,
    findings: &mut Findings,
) {
    let mut tables = HashMap::<Oid, TableEffects>::new();
    let mut own_entries = Vec::new();
    let known = known_rows(plan, staying);
    entries::each_since(
        undo.layout,
        &undo.tables,
        start,
        None,
        &mut |table, entry| {
            let is_own = LoggedTransaction::of(&entry.origin).is_some_and(|one| one.is_running());
            let is_known = |key: &String| known.contains(&(table.oid, key.clone()));
            let is_derived = plan.is_derived(table.oid)
                || plan
                    .catalog
                    .derived
                    .contains(&DerivedData::SideTable(table.oid));
            if is_own && !is_derived && !entry.key.as_ref().is_some_and(is_known) {
                own_entries.push((table.oid, entry));
            }
        },
    );

    for (oid, entry) in own_entries {
        if let Some(table) = undo.tables.iter().find(|one| one.oid == oid) {
            let effects = tables
                .entry(oid)
                .or_insert_with(|| TableEffects::new(table, plan));
            effects.add(entry, &known);
        }
    }
    for effects in tables.into_values() {
        effects.report(plan, values, findings);
    }
}

fn known_rows(plan: &UndoPlan, staying: &[UndoneRow]) -> HashSet<(Oid, String)> {
    let staying = staying
        .iter()
        .filter(|row| row.keeps_something())
        .filter_map(|row| Some((row.table_id, row.key.clone()?)));
    let mut known: HashSet<_> = staying.collect();
    for write in &plan.writes {
        let target = &plan.targets[write.table];
        let keys = [&write.expected, &write.wanted].map(|row| target.result_key(row));
        known.extend(
            keys.into_iter()
                .flatten()
                .map(|key| (target.table.oid, key)),
        );
    }
    known
}

struct TableEffects {
    target: UndoTarget,
    tallies: Tallies,
    /// The new rows of a table without a primary key, including those that the undo restored.
    keyless_inserts: Vec<PackedRow>,
    /// Its deleted rows and, one by one, its updates.
    keyless_changes: Vec<NetChange>,
}

impl TableEffects {
    fn new(table: &ListedTable, plan: &UndoPlan) -> TableEffects {
        let recording = table.recording.clone().unwrap_or_default();
        let target = UndoTarget::of(table.oid, &recording, &plan.catalog.derived);
        TableEffects {
            tallies: Tallies::new(&target.key, target.has_deferrable_key()),
            keyless_inserts: Vec::new(),
            keyless_changes: Vec::new(),
            target,
        }
    }

    fn add(&mut self, entry: UndoEntry, known: &HashSet<(Oid, String)>) {
        let target = &self.target;
        if target.key.is_empty() {
            let known =
                |image: PackedRow| image.filter(|name, _| target.columns.contains_key(name));
            let [before, after] = [entry.old, entry.new].map(|image| image.map(known));
            if entry.operation == Operation::Insert {
                self.keyless_inserts.extend(after);
            } else {
                self.keyless_changes.push(NetChange {
                    is_rollup_write: is_rollup_write(target, before.as_ref(), after.as_ref()),
                    intermediate_values: PackedRow::default(),
                    before,
                    after,
                });
            }
            return;
        }

        // An entry that has only the changed columns lacks the key in its images.
        let key = entry
            .key
            .map(|id| target.key_of_id(&id))
            .unwrap_or_default();
        let complete =
            |image: PackedRow| key.with(&image.filter(|name, _| target.columns.contains_key(name)));
        let [old, new] = [entry.old, entry.new].map(|image| image.map(complete));
        let is_known = |row: &PackedRow| known.contains(&(target.table.oid, target.key_text(row)));
        if !old.iter().chain(&new).any(is_known) {
            let is_rollup_write = is_rollup_write(target, old.as_ref(), new.as_ref());
            self.tallies.add(old, new, is_rollup_write);
        }
    }

    fn report(self, plan: &UndoPlan, values: &mut TriggerValues, findings: &mut Findings) {
        let target = &self.target;
        let is_restored = |write: &&UndoWrite| {
            write.operation == Operation::Insert
                && plan.targets[write.table].table.oid == target.table.oid
        };
        let restored: Vec<_> = plan.writes.iter().filter(is_restored).collect();
        let mut inserted = self.keyless_inserts;
        if inserted.len() <= restored.len() {
            inserted.clear();
        }

        let mut cascading = target.audited();
        cascading.retain(|name| plan.may_cascade_into(&target.relatives, name));
        let mut changed = Vec::new();
        let keyless = self.keyless_changes.into_iter().map(Ok);
        let compared = plan.compared_columns(target);
        for change in self.tallies.finish().chain(keyless) {
            if let Ok(change) = &change
                && let (Some(before), Some(after)) = (&change.before, &change.after)
                && !target.key.is_empty()
            {
                values.add(target, before, &after.project(&compared));
            }
            match change {
                Ok(NetChange {
                    before: None,
                    after,
                    ..
                }) => inserted.extend(after),
                Ok(change) if is_harmless(target, &change, &cascading) => (),
                Ok(change) => changed.extend(change.before.map(|row| target.result_key(&row))),
                Err(key) => changed.push(target.result_key(&key)),
            }
        }
        if !changed.is_empty() {
            let report = errors::changed_by_trigger(&target.name);
            findings
                .inexact(target.table.oid, report)
                .by_trigger()
                .add_keys(changed);
        }
        if inserted.is_empty() {
            return;
        }

        // The child may reference its parent without a constraint.
        let report = || errors::default_child(&target.name);
        if !restored.is_empty() {
            findings
                .inexact(target.table.oid, report())
                .by_trigger()
                .add_writes(target, restored);
            return;
        }
        for key in plan
            .all_keys()
            .filter(|key| target.relatives.contains(&key.constraint.table))
        {
            let referenced = inserted
                .iter()
                .filter_map(|row| parent_of(key, |name| row.get(name)));
            let referenced: HashSet<_> = referenced.collect();
            let is_parent = |write: &&UndoWrite| {
                Some(write.table) == key.parent_target
                    && write.operation == Operation::Insert
                    && referenced.contains(&write.wanted.project(&key.parent_columns))
            };
            let parents: Vec<_> = plan.writes.iter().filter(is_parent).collect();
            if let Some(first) = parents.first() {
                let parent = &plan.targets[first.table];
                findings
                    .inexact(parent.table.oid, report())
                    .by_trigger()
                    .add_writes(parent, parents);
            }
        }
    }
}

/// Checks whether an UPDATE came from a rollup or from a foreign key's `cascading` columns, or only
/// changed columns such as `updated_at`.
fn is_harmless(target: &UndoTarget, change: &NetChange, cascading: &[String]) -> bool {
    let (Some(before), Some(after)) = (&change.before, &change.after) else {
        return false;
    };
    let mut names = before
        .names()
        .filter(|name| before.get(name) != after.get(name));
    let is_cascade = cascading
        .iter()
        .any(|name| before.get(name) != after.get(name));
    change.is_rollup_write
        || names.all(|name| match target.columns[name].bookkeeping {
            Some(Bookkeeping::TriggerTime) => is_cascade,
            Some(_) => true,
            None => !target.is_restored_exactly(name) || cascading.iter().any(|one| one == name),
        })
}
