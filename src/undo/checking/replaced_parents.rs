//! Finds the referenced keys that belong to another row than at the time of the undone change.
//!
//! A seat in team `acme` is deleted. The team is renamed, and a stranger registers the name `acme`.
//! The foreign key would accept the restored seat, but it must not join the stranger's team. A
//! parent is still the same row if it got its key back, was restored, or was loaded again with the
//! same values. Only the *entries* (rows of the audit log) of the parent's table show that.

use super::orphans;
use crate::attachment::store;
use crate::engines::audit::spec::Recording;
use crate::engines::audit::{self, Log, Operation};
use crate::pg::catalog::constraints;
use crate::pg::transaction::subtransaction::run_and_roll_back;
use crate::undo::model::foreign_key::new_parent;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::target::{ParentKey, UndoTarget};
use crate::undo::reading::activity::{ChangeSource, LogActivity};
use crate::undo::reading::entries::{self, EntryPosition, UndoEntry};
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};

/// The references that a call has written, by the referenced table and columns.
#[derive(Default)]
pub struct WrittenReferences(HashMap<(Oid, Vec<String>), HashMap<PackedRow, Reference>>);

#[derive(Clone, Copy)]
struct Reference {
    /// The time of the undone change, at which the reference led to the right row.
    moment: i64,
    /// No constraint guarantees that it led to any row then.
    is_assumed: bool,
}

impl WrittenReferences {
    pub fn add(&mut self, plan: &UndoPlan) {
        for (key, target) in orphans::checked_keys(plan) {
            let writes = plan.writes.iter();
            let mut parents: HashSet<_> = writes
                .clone()
                .filter_map(|one| new_parent(key, one))
                .collect();
            for write in writes.filter(|one| Some(one.table) == key.parent_target) {
                parents.remove(&write.wanted.project(&key.parent_columns));
            }

            let reference = Reference {
                moment: target.first_change,
                is_assumed: key.assumed.is_some(),
            };
            let known = self
                .0
                .entry((key.constraint.referenced, key.parent_columns.clone()));
            known
                .or_default()
                .extend(parents.into_iter().map(|one| (one, reference)));
        }
    }

    pub fn replaced(&self, log: &LogActivity) -> Vec<ParentKey> {
        let mut replaced = Vec::new();
        for ((table, columns), references) in self.0.iter().filter(|(_, own)| !own.is_empty()) {
            let search =
                |log: &LogActivity| ParentSearch::new(*table, columns, log).replaced(references);
            // The rollback of a subtransaction releases the locks on another log.
            let in_other_log = |other| {
                let recording = store::read::<Recording>(*table).unwrap_or_default();
                search(&log.in_log(&entries::layout(Log::open(other), &recording)))
            };
            let values = match audit::current_log(*table).filter(|one| *one != log.layout.log.table)
            {
                Some(other) => run_and_roll_back(|| in_other_log(other)),
                None => search(log),
            };
            replaced.extend(values.into_iter().map(|value| (*table, value)));
        }
        replaced
    }
}

struct ParentSearch<'a> {
    /// Has the referenced columns as its key.
    target: UndoTarget,
    primary_key: Vec<String>,
    /// The referenced columns of the rows that have the searched values now, by primary key as text.
    holders: HashMap<String, PackedRow>,
    log: &'a LogActivity<'a>,
}

impl<'a> ParentSearch<'a> {
    fn new(table: Oid, columns: &[String], log: &'a LogActivity<'a>) -> Self {
        ParentSearch {
            target: UndoTarget::keyed_by(table, columns),
            primary_key: constraints::key_columns(table),
            holders: HashMap::new(),
            log,
        }
    }

    fn replaced(mut self, references: &HashMap<PackedRow, Reference>) -> Vec<PackedRow> {
        let mut live_values = self.find_suspects(references.keys().collect());
        if !live_values.is_empty() {
            let history = self.history(live_values.values().cloned().collect());
            live_values.retain(|value, live| history.is_replaced(live, references[*value]));
        }
        live_values.into_keys().cloned().collect()
    }

    fn each_change(
        &self,
        keys: Option<&HashSet<String>>,
        take: &mut dyn FnMut(UndoEntry, ChangeSource),
    ) {
        let target = &self.target;
        self.log
            .each_change(target.table.oid, &target.key, keys, self.log.since, take);
    }

    /// Returns those of the referenced `values` that another transaction has given to a row since.
    /// Each has that row's own spelling, which can differ, as `Ada` and `ada` do in a `citext`.
    fn find_suspects<'v>(
        &mut self,
        values: Vec<&'v PackedRow>,
    ) -> HashMap<&'v PackedRow, PackedRow> {
        let columns = [self.target.key.clone(), self.primary_key.clone()].concat();
        let mut live_values = HashMap::new();
        self.target
            .each_image(&values, &columns, "", &mut |index, row| {
                let value = self.target.key_of(&row);
                if !self.primary_key.is_empty() {
                    self.holders.extend(
                        row.key_text(&self.primary_key)
                            .map(|key| (key, value.clone())),
                    );
                }
                live_values.insert(values[index], value);
            });

        let keys: HashSet<_> = self.holders.keys().cloned().collect();
        let mut given = HashSet::new();
        self.each_change(
            (!self.primary_key.is_empty()).then_some(&keys),
            &mut |entry, source| {
                if source == ChangeSource::Other {
                    let [_, new] = self.values_of(&entry);
                    given.extend(new);
                }
            },
        );
        live_values.retain(|_, live| given.contains(live));
        live_values
    }

    /// Returns the referenced columns before and after an entry's change. If it has only the changed
    /// columns, or was erased, the others are taken from the current row.
    fn values_of(&self, entry: &UndoEntry) -> [Option<PackedRow>; 2] {
        let in_image = entry
            .new
            .as_ref()
            .and_then(|new| new.key_text(&self.primary_key));
        let key = in_image.or_else(|| entry.key.clone());
        let live = key
            .and_then(|key| self.holders.get(&key))
            .cloned()
            .unwrap_or_default();
        let value = |image: &Option<PackedRow>, exists: bool| {
            let row = image
                .as_ref()
                .map_or(live.clone(), |image| live.with(&self.target.key_of(image)));
            (exists && self.target.key.iter().all(|name| row.has(name))).then_some(row)
        };
        let is_erased_update = entry.operation == Operation::Update && !entry.has_values();
        [
            value(
                &entry.old,
                entry.operation != Operation::Insert && !is_erased_update,
            ),
            value(
                &entry.new,
                entry.operation != Operation::Delete && !is_erased_update,
            ),
        ]
    }

    /// Reads the entries of these `values`, and of all others that their rows had in between. The
    /// log has an index only for the primary key, so other columns make it read the whole table's.
    fn history(&self, mut values: HashSet<PackedRow>) -> KeyHistory {
        let is_primary = self.target.key == self.primary_key;
        loop {
            let keys = values.iter().map(|one| self.target.key_text(one));
            let keys: Option<HashSet<_>> = is_primary.then(|| keys.collect());
            let mut changes = Vec::new();
            self.each_change(keys.as_ref(), &mut |entry, source| {
                let own = self.values_of(&entry);
                if own.iter().flatten().any(|value| values.contains(value)) {
                    changes.push((entry, source, own));
                }
            });

            let count = values.len();
            values.extend(changes.iter().flat_map(|(.., own)| own.clone()).flatten());
            if values.len() == count {
                changes.sort_by_cached_key(|(entry, ..)| EntryPosition::of(entry));
                let mut history = KeyHistory::default();
                for (entry, source, own) in changes {
                    history.add(self, entry, source, own);
                }
                return history;
            }
        }
    }

    fn is_unchanged(&self, old: &PackedRow, new: &PackedRow) -> bool {
        old.iter().all(|(name, value)| {
            let is_compared =
                self.target.columns.contains_key(name) && self.target.is_restored_exactly(name);
            !is_compared || new.get(name) == Some(value)
        })
    }
}

/// Identifies a parent through changes of its key.
#[derive(Clone, PartialEq)]
enum ParentRow {
    /// The row that had this value when the undone request began.
    Original(PackedRow),
    Inserted(EntryPosition),
}

struct Arrival {
    row: ParentRow,
    moment: Option<i64>,
    source: ChangeSource,
}

/// Follows which row had each referenced value.
#[derive(Default)]
struct KeyHistory {
    /// The rows that got each value, oldest first.
    arrivals: HashMap<PackedRow, Vec<Arrival>>,
    /// The rows that were deleted with each value, and their last images.
    deleted: HashMap<PackedRow, Vec<(ParentRow, Option<PackedRow>)>>,
    /// The values that a row has given up.
    vacated: HashSet<PackedRow>,
}

impl KeyHistory {
    fn add(
        &mut self,
        search: &ParentSearch,
        entry: UndoEntry,
        source: ChangeSource,
        values: [Option<PackedRow>; 2],
    ) {
        let [old, new] = values;
        let moved = old.as_ref().map(|old| self.holder(old, None));
        self.vacated.extend(old.clone());
        let Some(new) = new else {
            if let (Some(old), Some(row)) = (old, moved) {
                self.deleted.entry(old).or_default().push((row, entry.old));
            }
            return;
        };

        let returned = || {
            let deleted = self.deleted.get(&new)?;
            let unchanged = deleted.iter().rfind(|(_, old)| {
                old.as_ref()
                    .zip(entry.new.as_ref())
                    .is_some_and(|(old, new)| search.is_unchanged(old, new))
            });
            let is_restored = search.log.purpose_of(&entry).is_some();
            let (row, _) = unchanged.or(deleted.last().filter(|_| is_restored))?;
            Some(row.clone())
        };
        let arrival = Arrival {
            row: moved
                .or_else(returned)
                .unwrap_or_else(|| ParentRow::Inserted(EntryPosition::of(&entry))),
            moment: entry.moment,
            source,
        };
        self.arrivals.entry(new).or_default().push(arrival);
    }

    /// Returns the last row that got `value` until `moment`, or until now.
    fn holder(&self, value: &PackedRow, moment: Option<i64>) -> ParentRow {
        let mut arrivals = self.arrivals.get(value).into_iter().flatten();
        let last = arrivals.rfind(|one| moment.is_none() || one.moment <= moment);
        last.map_or_else(|| ParentRow::Original(value.clone()), |one| one.row.clone())
    }

    /// A row that the undone request gave the value does not count, because it is undone too.
    fn is_replaced(&self, value: &PackedRow, reference: Reference) -> bool {
        let Some(last) = self.arrivals.get(value).and_then(|all| all.last()) else {
            return false;
        };
        last.source == ChangeSource::Other
            && last.row != self.holder(value, Some(reference.moment))
            && (!reference.is_assumed || self.vacated.contains(value))
    }
}
