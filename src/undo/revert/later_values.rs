//! Decides for each value of a revert's UPDATE whether it is written or *stays* as it is.
//!
//! A script sets `visibility` and `language` of a note, and the author then changes the language
//! again. The language stays, and the visibility is reverted. Only the columns of a *group*, such
//! as `subject_id` and `subject_type`, stay together. A *write* is the statement that reverts one
//! row for one transaction, and a value's *original* is its state before the request.

use super::overview::RequestOverview;
use crate::engines::audit::Operation;
use crate::pg::catalog::triggers;
use crate::undo::checking::staying::{JsonKeys, StayingRows};
use crate::undo::model::json_keys::{self, KeyMerge, KeyPath};
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::stay::{Stay, StayCause, StayReason};
use crate::undo::model::target::{UndoRowId, UndoTarget};
use crate::undo::model::write::UndoWrite;
use crate::undo::reading::later_entries::LaterEntries;
use crate::undo::writing::trial;
use pgrx::pg_sys;
use serde_json::Value;
use std::collections::{BTreeSet, HashMap};

#[derive(Default)]
struct KeptValues {
    stays: Vec<Stay>,
    paths: JsonKeys,
}

/// Remembers the values that stay. They also stay while the older transactions of the request are
/// reverted, whose logged values could match the row by chance.
#[derive(Default)]
pub struct LaterValues {
    rows: HashMap<UndoRowId, KeptValues>,
    /// Older transactions will follow. Otherwise nothing needs to be remembered.
    pub has_older: bool,
}

impl LaterValues {
    /// Removes the columns of `stay` from an UPDATE, with their groups. Returns false if it would
    /// have written none of them.
    pub fn keep(&mut self, target: &UndoTarget, write: &mut UndoWrite, stay: &Stay) -> bool {
        let has_omitted = omit(target, write, stay);
        if has_omitted && self.has_older {
            let known = self.rows.entry(target.id_of(&write.wanted)).or_default();
            known.stays.push(stay.clone());
        }
        has_omitted
    }

    /// Avoids a reference to a deleted row. An UPDATE omits the columns of `stay`, and an INSERT
    /// sets them to NULL.
    pub fn avoid_parent(&mut self, target: &UndoTarget, write: &mut UndoWrite, stay: Stay) {
        if write.operation == Operation::Update {
            self.keep(target, write, &stay);
            return;
        }
        for name in &stay.columns {
            write.wanted.set(name, "null");
            write.kept.push(name.clone());
        }
        write.stays.push(stay);
    }

    /// Applies to one table's `writes` what newer transactions and earlier attempts have found. A
    /// row that keeps a value is not deleted either, which would lose that value.
    pub fn keep_known(
        &mut self,
        target: &UndoTarget,
        writes: &mut [UndoWrite],
        staying: &mut StayingRows,
        position: usize,
    ) {
        if self.rows.is_empty() && !staying.has_values() {
            return;
        }

        // Older transactions know a row by its former key. It is stored only after the loop, because
        // two rows may have swapped keys.
        let mut carried = Vec::new();
        for write in writes.iter_mut().filter(|one| !one.live.is_empty()) {
            let row = target.id_of(&write.expected);
            let mut known = self.rows.remove(&row).unwrap_or_default();
            if write.operation == Operation::Delete {
                let stay = known
                    .stays
                    .into_iter()
                    .find(|one| !one.is_already_reverted());
                staying.add(stay.map(|stay| (row, stay)));
                continue;
            }

            for stay in &known.stays {
                omit(target, write, stay);
            }
            let row = target.id_of(&write.wanted);
            for stay in staying.values_of(&row, position) {
                if omit(target, write, stay) {
                    known.stays.push(stay.clone());
                }
            }
            for (name, paths) in staying.json_keys_of(&row).into_iter().flatten() {
                known
                    .paths
                    .entry(name.clone())
                    .or_default()
                    .extend(paths.iter().cloned());
            }
            if !known.stays.is_empty() || !known.paths.is_empty() {
                carried.push((row, known));
            }
        }
        self.rows.extend(carried);
    }

    /// Removes from one table's UPDATEs the values that have changed since, or whose logged values
    /// were erased. `position` is the number of newer transactions in the request.
    pub fn keep_changed(
        &mut self,
        later: &LaterEntries,
        writes: &mut [UndoWrite],
        overview: &RequestOverview,
        position: usize,
    ) {
        let target = later.target;
        let mut updates: Vec<_> = writes
            .iter_mut()
            .filter(|write| write.operation == Operation::Update && !write.is_missing())
            .collect();

        for write in updates.iter_mut().filter(|write| !write.changed.is_empty()) {
            pgrx::check_for_interrupts();
            let Some(original) = &overview.original(position, target, write).cloned() else {
                continue;
            };
            for name in write.changed.clone() {
                let mut stay = Stay::new(StayReason::AlreadyReverted);
                // The cause makes `exactness/coincidences.rs` find out who has put a number back.
                let has_former_number_since = |before| {
                    let versions = [original, before, &write.expected, &write.live];
                    target.has_former_number(&name, versions)
                };
                let has_former_number =
                    write.live.get(&name) != Some("null") && has_former_number_since(original);
                if has_former_number {
                    stay.causes = changed_since(target, write, &name).causes;
                }
                let is_original = original.get(&name) == write.live.get(&name);
                // A key of a JSON object that only an older transaction changed must not make this
                // one look reverted, or a repeated call would no longer keep it whole.
                let is_of_this_transaction =
                    has_former_number && has_former_number_since(&write.wanted);
                stay.columns.push(name);
                if is_original {
                    self.keep(target, write, &stay);
                } else if is_of_this_transaction {
                    write.stays.push(stay);
                }
            }
        }

        for name in target.columns.keys().filter(|name| target.may_keep(name)) {
            for write in self.changed_in(target, name, &mut updates) {
                pgrx::check_for_interrupts();
                if write.has_erased_value(name) {
                    let stay = Stay::new(StayReason::Erased).of_columns(vec![name.clone()]);
                    self.keep(target, write, &stay);
                    continue;
                }
                let original = overview.original(position, target, write);
                let original = original.and_then(|row| document(target, row, name));
                if !self.merge_keys(target, write, name, original.as_ref()) {
                    self.keep(target, write, &changed_since(target, write, name));
                }
            }
        }

        self.keep_changed_groups(later, &mut updates);
    }

    /// Returns the updates that cannot simply write column `name`. A later change of a column like
    /// `edited_at` does not count if a trigger sets it.
    fn changed_in<'a>(
        &self,
        target: &UndoTarget,
        name: &String,
        updates: &'a mut [&mut UndoWrite],
    ) -> Vec<&'a mut UndoWrite> {
        let column = &target.columns[name];
        let may_have_paths = column.base_type == pg_sys::JSONBOID && !self.rows.is_empty();
        let is_changed = |write: &UndoWrite| {
            write.changed.contains(name)
                || write.has_erased_value(name)
                || may_have_paths && self.kept_paths(target, write, name).is_some()
        };
        let mut changed: Vec<_> = updates
            .iter_mut()
            .map(|write| &mut **write)
            .filter(|write| write.columns.contains(name) && is_changed(write))
            .collect();

        if column.bookkeeping.is_some()
            && !changed.is_empty()
            && triggers::has_application_trigger(&target.relatives, pg_sys::TRIGGER_TYPE_UPDATE)
        {
            let rows: Vec<_> = changed.iter().map(|write| &write.expected).collect();
            let columns = std::slice::from_ref(name);
            let mut is_set = trial::probe(target, &rows, columns, name).into_iter();
            changed.retain(|_| is_set.next() == Some(false));
        }
        changed
    }

    fn kept_paths(
        &self,
        target: &UndoTarget,
        write: &UndoWrite,
        name: &str,
    ) -> Option<&BTreeSet<KeyPath>> {
        let known = self.rows.get(&target.id_of(&write.wanted));
        known?.paths.get(name)
    }

    /// Makes the write revert only those keys of a `jsonb` object that nobody has changed since.
    /// Returns false if the column must be decided as a whole.
    fn merge_keys(
        &mut self,
        target: &UndoTarget,
        write: &mut UndoWrite,
        name: &String,
        original: Option<&Value>,
    ) -> bool {
        let documents =
            [&write.wanted, &write.expected, &write.live].map(|row| document(target, row, name));
        let [Some(before), Some(after), Some(live)] = documents else {
            return false;
        };
        // The parsed documents do not tell SQL NULL from JSON's null.
        if live.is_null() {
            return false;
        }
        let kept = self.kept_paths(target, write, name).cloned();
        let mut merge = KeyMerge::keeping(kept.unwrap_or_default());
        let merged = merge.revert(&before, &after, original, &live);
        if merge.has_conflict && !target.group_of(name).is_empty() {
            return false;
        }

        let stay = if merge.has_conflict {
            changed_since(target, write, name)
        } else {
            Stay::new(StayReason::AlreadyReverted).of_columns(vec![name.clone()])
        };
        if merged == live {
            // This is not remembered for the whole column, because an older transaction may have
            // changed other keys.
            omit(target, write, &stay);
        } else {
            if !merged.is_null() {
                write.wanted.set(name, &merged.to_string());
            }
            write.expected = write.expected.with(&write.live.project(&stay.columns));
            write.changed.retain(|other| other != name);
            forget_generated_values(target, write);
            if merge.has_conflict {
                write.stays.push(stay);
            }
        }

        if self.has_older && !merge.kept.is_empty() {
            let known = self.rows.entry(target.id_of(&write.wanted)).or_default();
            known.paths.insert(name.clone(), merge.kept);
        }
        true
    }

    /// Keeps `subject_id` if the transaction changed only that, and `subject_type` has changed
    /// since. The write has no logged type to compare with the row, so this searches the audit log.
    fn keep_changed_groups(&mut self, later: &LaterEntries, updates: &mut [&mut UndoWrite]) {
        let target = later.target;
        let unknown_columns = |write: &UndoWrite| -> Vec<&String> {
            let is_known = |name: &String| {
                write.expected.has(name) || write.stays.iter().any(|one| one.columns.contains(name))
            };
            let groups = target.groups.iter();
            groups
                .filter(|group| group.iter().any(|name| write.columns.contains(name)))
                .flatten()
                .filter(|name| !is_known(name))
                .collect()
        };
        let undecided: Vec<_> = updates
            .iter_mut()
            .filter(|write| !unknown_columns(write).is_empty())
            .collect();
        if undecided.is_empty() {
            return;
        }

        let keys = undecided
            .iter()
            .map(|write| target.key_text(&write.expected));
        let is_grouped = |name: &str| target.groups.iter().flatten().any(|one| one == name);
        let changed = later.changed_values(keys.collect(), Some(later.first), &is_grouped);
        for write in undecided {
            let key = target.key_text(&write.expected);
            for name in unknown_columns(write) {
                if changed.contains(&(key.clone(), name.clone())) {
                    self.keep(target, write, &changed_since(target, write, name));
                }
            }
        }
    }
}

fn changed_since(target: &UndoTarget, write: &UndoWrite, name: &String) -> Stay {
    let columns = vec![name.clone()];
    let with_group = [&columns, target.group_of(name)].concat();
    let cause = StayCause::of(target, &write.expected, &with_group);
    Stay::caused_by(StayReason::Changed, cause).of_columns(columns)
}

/// Does the work of [`LaterValues::keep`], but remembers nothing. A value that is already reverted
/// does not keep its group.
fn omit(target: &UndoTarget, write: &mut UndoWrite, stay: &Stay) -> bool {
    let mut columns = stay.columns.clone();
    if !stay.is_already_reverted() {
        columns.extend(
            stay.columns
                .iter()
                .flat_map(|name| target.group_of(name))
                .cloned(),
        );
    }
    columns.retain(|name| write.columns.contains(name) && target.may_keep(name));
    if columns.is_empty() {
        return false;
    }

    let omitted = write.omit(&columns);
    forget_generated_values(target, write);
    if !stay.is_already_reverted() {
        write.kept.extend(omitted.iter().cloned());
    }
    write.stays.push(stay.of_columns(omitted));
    true
}

/// The logged value of a generated column is not the one that a partial UPDATE gives it, so it must
/// not be used to predict a constraint's violation.
fn forget_generated_values(target: &UndoTarget, write: &mut UndoWrite) {
    let generated = target
        .columns
        .iter()
        .filter(|(_, column)| column.is_generated);
    let names: Vec<_> = generated.map(|(name, _)| name.clone()).collect();
    if !names.is_empty() {
        write.omit(&names);
    }
}

/// Parses the value of a `jsonb` column. Returns `None` for another type.
fn document(target: &UndoTarget, row: &PackedRow, name: &str) -> Option<Value> {
    let text = row.get(name)?;
    if target.columns[name].base_type != pg_sys::JSONBOID {
        return None;
    }
    json_keys::parse(text)
}
