//! A conflicting row *stays* as it is, and so do the rows that depend on it. A *write* is
//! the statement that would revert one row.
//!
//! An import inserts `orders`, and their `items` in a second transaction. Order 7 is then shipped.
//! The undo begins with the newer transaction, so it has deleted the items when it finds that order
//! 7 stays. The call therefore rolls back and starts again with what it has learned, until no
//! further row stays. The sets in [`StayingRows`] only grow, so that this ends.

use super::family::TargetFamily;
use crate::engines::audit::Operation;
use crate::undo::model::foreign_key::{TargetForeignKey, new_parent, parent_of};
use crate::undo::model::json_keys::KeyPath;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::{Stay, StayCauses, StayReason, joined_causes};
use crate::undo::model::target::{ParentKey, UndoRowId, UndoTarget};
use crate::undo::model::write::UndoWrite;
use crate::undo::reading::later_entries::LaterEntries;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::rc::Rc;

/// The keys that stay in each `jsonb` column of a row.
pub type JsonKeys = HashMap<String, BTreeSet<KeyPath>>;

#[derive(Default)]
pub struct StayingRows {
    rows: HashMap<UndoRowId, Stay>,
    /// The columns that earlier attempts of a revert found too late to have to stay, such as a
    /// consent that a person has withdrawn since.
    values: HashMap<UndoRowId, Vec<StayingValues>>,
    /// Those that the current attempt has found.
    new_values: Vec<(UndoRowId, StayingValues)>,
    /// The keys of `jsonb` columns that earlier attempts found to have to stay.
    json_keys: HashMap<UndoRowId, JsonKeys>,
    pub family: Rc<TargetFamily>,
    /// The parent keys, each with its table, whose DELETE does not run, such as `{id: 7}` in
    /// `orders`. The rows that reference them are not deleted either.
    undeleted: HashMap<ParentKey, StayCauses>,
    /// The parent keys, each with its table, that the undo does not restore. References to them are
    /// not restored either: if a new order has taken the id 7, it must not receive the items of the
    /// deleted order 7.
    unrestored: HashMap<ParentKey, StayCauses>,
    /// The parent keys that belong to other rows than at the time of the undone change.
    replaced_parents: HashSet<ParentKey>,
    /// The matches that must not return, because one of their two choices stays.
    matches: HashSet<(Oid, PackedRow)>,
    /// The columns that identify the `matches` of each table.
    match_columns: HashSet<(Oid, Vec<String>)>,
    /// Something was added that the writes which have already run did not respect.
    pub needs_repeat: bool,
}

struct StayingValues {
    stay: Stay,
    /// The position of the newest transaction whose change of the columns stays. The request's last
    /// transaction has position 0.
    since: usize,
}

impl StayingRows {
    pub fn begin_attempt(&mut self) {
        self.needs_repeat = false;
        for (row, values) in self.new_values.drain(..) {
            self.values.entry(row).or_default().push(values);
        }
    }

    pub fn add(&mut self, rows: impl IntoIterator<Item = (UndoRowId, Stay)>) {
        for (row, mut stay) in rows {
            pgrx::check_for_interrupts();
            if self.rows.contains_key(&row) {
                continue;
            }
            if stay.reason == StayReason::Referenced {
                stay.causes = self.with_causes_of_children(&stay.causes);
            }
            self.rows.insert(row, stay);
            self.needs_repeat = true;
        }
    }

    /// An imported board stays because its imported topic does, on which somebody has replied. No
    /// later entry has changed the topic itself, so the reply is added as a cause.
    fn with_causes_of_children(&self, children: &StayCauses) -> StayCauses {
        let staying = children.iter().filter_map(|child| {
            self.rows.get(&UndoRowId {
                table: child.table,
                key: child.row.clone(),
            })
        });
        joined_causes(staying.map(|stay| &stay.causes).chain([children]))
    }

    /// Makes the next attempt of a revert keep the columns of `stay`. If an earlier attempt has
    /// asked for that in vain, as for a column of the primary key, the whole row stays.
    pub fn add_values(&mut self, row: UndoRowId, stay: Stay) {
        self.add_values_since(0, row, stay);
    }

    /// Works like [`StayingRows::add_values`], but the `since` newest transactions still revert the
    /// columns. If only the oldest `seats` of an event is too small for its tickets, the newer
    /// changes of `seats` are reverted, as under any other CHECK constraint.
    pub fn add_values_since(&mut self, since: usize, row: UndoRowId, stay: Stay) {
        if self
            .values_of(&row, since)
            .any(|one| one.columns == stay.columns)
        {
            self.add([(row, stay)]);
        } else {
            self.new_values.push((row, StayingValues { stay, since }));
            self.needs_repeat = true;
        }
    }

    /// Returns the columns that stay in the transaction at `position`.
    pub fn values_of(&self, row: &UndoRowId, position: usize) -> impl Iterator<Item = &Stay> {
        let all = self.values.get(row).into_iter().flatten();
        all.filter(move |one| one.since <= position)
            .map(|one| &one.stay)
    }

    /// Makes the next attempt of a revert keep the value at `path` in a `jsonb` column.
    pub fn add_json_key(&mut self, row: UndoRowId, column: &str, path: KeyPath) {
        let known = self.json_keys.entry(row).or_default();
        self.needs_repeat |= known.entry(column.to_owned()).or_default().insert(path);
    }

    pub fn json_keys_of(&self, row: &UndoRowId) -> Option<&JsonKeys> {
        self.json_keys.get(row)
    }

    /// Makes the next attempt treat these referenced keys as missing.
    pub fn add_replaced_parents(&mut self, parents: Vec<ParentKey>) {
        for parent in parents {
            self.needs_repeat |= self.replaced_parents.insert(parent);
        }
    }

    pub fn replaced_parents(&self) -> &HashSet<ParentKey> {
        &self.replaced_parents
    }

    pub fn has_values(&self) -> bool {
        !self.values.is_empty() || !self.json_keys.is_empty()
    }

    pub fn has_row(&self, row: &UndoRowId) -> bool {
        self.rows.contains_key(row)
    }

    /// Removes and returns the writes of the rows that stay, and of their descendants.
    pub fn take_writes(&mut self, plan: &mut UndoPlan) -> Vec<(UndoWrite, Stay)> {
        let mut taken = Vec::new();
        if self.rows.is_empty() && self.matches.is_empty() {
            return taken;
        }
        loop {
            pgrx::check_for_interrupts();
            let stays: Vec<_> = plan
                .writes
                .iter()
                .map(|write| self.stay_of(plan, write))
                .collect();
            let mut flags = stays.iter().map(Option::is_some);
            let level: Vec<_> = plan
                .writes
                .extract_if(.., |_| flags.next() == Some(true))
                .collect();
            if level.is_empty() {
                return taken;
            }

            for (write, stay) in level.into_iter().zip(stays.into_iter().flatten()) {
                self.add_write(plan, &write, &stay);
                taken.push((write, stay));
            }
        }
    }

    /// Returns why the whole row of `write` must stay, if it must.
    fn stay_of(&self, plan: &UndoPlan, write: &UndoWrite) -> Option<Stay> {
        let target = &plan.targets[write.table];
        if let Some(stay) = ids(target, write).find_map(|id| self.rows.get(&id)) {
            return Some(stay.clone());
        }

        let is_ended_match = self.match_columns.iter().any(|(table, columns)| {
            write.operation == Operation::Insert
                && target.relatives.contains(table)
                && self
                    .matches
                    .contains(&(*table, write.wanted.project(columns)))
        });
        if is_ended_match {
            return Some(Stay::new(StayReason::Consent));
        }

        let mut keys = plan
            .all_keys()
            .filter(|key| key.child_target == Some(write.table));
        if write.operation == Operation::Delete {
            return keys.find_map(|key| self.undeleted_parent(key, target, write));
        }
        keys.filter(|key| !write.can_omit(target, &key.child_columns))
            .find_map(|key| self.unrestored_parent(key, write))
    }

    fn undeleted_parent(
        &self,
        key: &TargetForeignKey,
        target: &UndoTarget,
        write: &UndoWrite,
    ) -> Option<Stay> {
        let values = parent_of(key, |name| write.expected.get(name))?;
        let parent = (key.constraint.referenced, values);
        let causes = self.undeleted.get(&parent)?;
        let follows = self.family.follows(&target.id_of(&write.expected), &parent);
        follows.then(|| {
            Stay::sharing(StayReason::WithParent, causes.clone()).through(key.assumed.as_ref())
        })
    }

    /// Returns a stay for the columns of `key`, if `write` would make them reference a row that is
    /// not restored.
    pub fn unrestored_parent(&self, key: &TargetForeignKey, write: &UndoWrite) -> Option<Stay> {
        if self.unrestored.is_empty() {
            return None;
        }
        let parent = (key.constraint.referenced, new_parent(key, write)?);
        let causes = self.unrestored.get(&parent)?.clone();
        let stay = Stay::sharing(StayReason::WithParent, causes).through(key.assumed.as_ref());
        Some(stay.of_columns(key.child_columns.clone()))
    }

    /// Records that `write` does not run, so that the writes which depend on it do not run either.
    pub fn add_write(&mut self, plan: &UndoPlan, write: &UndoWrite, stay: &Stay) {
        let target = &plan.targets[write.table];
        self.add(ids(target, write).map(|id| (id, stay.clone())));
        self.add_choice(plan, write, &write.live);

        let parents = match write.operation {
            Operation::Delete => &mut self.undeleted,
            _ => &mut self.unrestored,
        };
        for key in plan.all_keys() {
            if key.parent_target == Some(write.table) && write.changes(&key.parent_columns) {
                let values = write.live.with(write.row()).project(&key.parent_columns);
                let parent = (key.constraint.referenced, target.stable_values(&values));
                self.needs_repeat |= parents.insert(parent, stay.causes.clone()).is_none();
            }
        }
    }

    /// Finds the choices among one table's `writes` that stay deleted, or keep their later
    /// answer, and keeps their matches from returning.
    pub fn add_kept_choices(
        &mut self,
        plan: &UndoPlan,
        later: &LaterEntries,
        writes: &[UndoWrite],
    ) {
        let mut sources = plan.consent_sources_of(&writes[0]);
        let Some(source) = sources.find(|one| one.rule.matches.is_some()) else {
            return;
        };
        let target = later.target;
        let missing = writes.iter().filter(|write| write.is_missing());
        let keys = missing.map(|write| target.key_text(&write.expected));
        let deleted = later.last_rows(Operation::Delete, &keys.collect());
        for write in writes {
            if write.is_deleted_since
                || write
                    .kept
                    .iter()
                    .any(|name| source.rule.inputs.contains(name))
            {
                let row = deleted.get(&target.key_text(&write.expected));
                self.add_choice(plan, write, row.unwrap_or(&write.live));
            }
        }
    }

    /// If `write` belongs to the choices table of a mutual choice, such as `swipes`, prevents the
    /// undo from reinserting the match of the two people. `row` supplies their ids, which the write
    /// of an UPDATE may lack.
    fn add_choice(&mut self, plan: &UndoPlan, write: &UndoWrite, row: &PackedRow) {
        for source in plan.consent_sources_of(write) {
            let Some((table, columns)) = &source.rule.matches else {
                continue;
            };
            self.match_columns.insert((*table, columns.clone()));
            for pair in source.match_keys(&row.with(write.row())) {
                self.needs_repeat |= self.matches.insert((*table, pair));
            }
        }
    }
}

/// Returns the row's identity before and after the write. If the write reverts a change of the
/// primary key, newer transactions know the row by the first, and older ones by the second.
fn ids(target: &UndoTarget, write: &UndoWrite) -> impl Iterator<Item = UndoRowId> {
    let images = [&write.expected, &write.wanted].into_iter();
    images
        .filter(|image| !image.is_empty())
        .map(|image| target.id_of(image))
}
