//! Searches the audit log for proof that a reference without a constraint is in a revert's way.
//!
//! A comment keeps an imported post only if an *entry* (a row of the log) shows that its reference
//! was written since the import began, and if the comment still has it. The log is read once for a
//! call. The comments themselves are only looked up by their primary keys, because a column without
//! a constraint often has no index either.

use super::AssumedKeys;
use crate::engines::audit::entry::EntryOrigin;
use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::scope::ListedTable;
use crate::engines::audit::spec::Recording;
use crate::engines::audit::{Operation, has_pseudonym};
use crate::pg::catalog::constraints;
use crate::pg::query::Snapshot;
use crate::undo::model::assumed_reference::AssumedReference;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::{Stay, StayCause, StayReason};
use crate::undo::model::target::{ParentKey, UndoRowId, UndoTarget};
use crate::undo::reading::entries::{self, LogPosition, UndoEntry};
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

/// Returns the number of newer transactions in the request, if an entry belongs to it.
type PositionOf<'a> = &'a dyn Fn(&EntryOrigin) -> Option<usize>;

#[derive(Default)]
pub struct Evidence {
    children: Vec<LoggedChildren>,
}

/// The rows that were made to reference one of the request's inserted rows through one column.
struct LoggedChildren {
    reference: Rc<AssumedReference>,
    table: UndoTarget,
    /// The children by their primary keys. In a table without one, the values of the reference
    /// stand for all rows that have them.
    by_parent: HashMap<ParentKey, HashMap<PackedRow, LoggedChild>>,
    /// The rows whose entries lack the id or the type, or were erased.
    incomplete: Vec<(PackedRow, usize)>,
}

struct LoggedChild {
    /// The position of the request's transaction that wrote the reference, where 0 is the newest
    /// and is reverted first. If several wrote it, the newest counts. It is also 0 if a transaction
    /// outside the request wrote the reference, so that no later step is expected to remove it.
    position: usize,
    /// In a table without a primary key, the number of rows that have gained the reference and not
    /// lost it.
    count: usize,
}

impl Evidence {
    /// Also tells the request's keys which parents were deleted. Call this before the revert's first
    /// write, so that the rows which its own triggers write do not count.
    pub fn find(layout: &EntryLayout, keys: &AssumedKeys, position_of: PositionOf) -> Evidence {
        let mut evidence = Evidence::default();
        if let Some(start) = keys.start {
            // Only the latest snapshot shows what others have committed while the call waited.
            Snapshot::Latest.run(|| {
                evidence.find_children(keys, layout, start, position_of);
                keys.deleted
                    .get_or_init(|| Self::deleted_parents(keys, layout, start, position_of));
            });
        }
        evidence
    }

    fn find_children(
        &mut self,
        keys: &AssumedKeys,
        layout: &EntryLayout,
        start: LogPosition,
        position_of: PositionOf,
    ) {
        for reference in &keys.incoming {
            self.children.push(LoggedChildren {
                reference: reference.clone(),
                table: UndoTarget::of(reference.table, &Recording::default(), &[]),
                by_parent: HashMap::new(),
                incomplete: Vec::new(),
            });
        }

        let mut tables = keys.tables.clone();
        tables.retain(|table| keys.incoming.iter().any(|one| one.table == table.oid));
        entries::each_since(layout, &tables, start, None, &mut |table, entry| {
            let position = position_of(&entry.origin).unwrap_or(0);
            let all = self.children.iter_mut();
            for children in all.filter(|one| one.reference.table == table.oid) {
                children.add(&entry, position, &keys.inserted);
            }
        });

        for children in &mut self.children {
            children.complete(&keys.inserted);
        }
    }

    /// Returns the table and primary key of each possible parent that a transaction outside the
    /// request has deleted since `start`.
    ///
    /// The request's own deletions are excluded. If it deleted a post, and the post's comments in a
    /// second transaction, the revert restores the comments first, and must not report their parent
    /// as missing. If the post then cannot be restored, the comments stay deleted with it.
    fn deleted_parents(
        keys: &AssumedKeys,
        layout: &EntryLayout,
        start: LogPosition,
        position_of: PositionOf,
    ) -> HashSet<(Oid, String)> {
        let mut tables = keys.tables.clone();
        tables.retain(|table| keys.needed_parents.contains(&table.oid));
        let key_columns: HashMap<_, _> = tables
            .iter()
            .map(|table| (table.oid, constraints::key_columns(table.oid)))
            .collect();

        let mut deleted = HashSet::new();
        let mut add = |table: &ListedTable, entry: UndoEntry| {
            if position_of(&entry.origin).is_none() {
                let key = entry.row_key(&key_columns[&table.oid]);
                deleted.extend(key.map(|key| (table.oid, key)));
            }
        };
        entries::each_since(layout, &tables, start, Some(Operation::Delete), &mut add);
        deleted
    }

    /// Returns the rows that `plan` must not delete, because other rows still reference them.
    /// `position` is the number of newer transactions in the request.
    pub fn referenced_rows(
        &self,
        plan: &UndoPlan,
        position: usize,
        is_staying: &dyn Fn(&UndoRowId) -> bool,
    ) -> Vec<(UndoRowId, Stay)> {
        let mut found = HashMap::<ParentKey, (Vec<_>, Vec<_>)>::new();
        for children in self.children.iter().filter(|one| !one.by_parent.is_empty()) {
            let reference = &children.reference;
            for (parent, row) in children.remaining(plan, position, is_staying) {
                let (causes, references) = found.entry(parent.clone()).or_default();
                causes.push(StayCause {
                    table: reference.table,
                    row: row.clone(),
                    columns: reference.columns.clone(),
                });
                if references
                    .last()
                    .is_none_or(|last| !Rc::ptr_eq(last, reference))
                {
                    references.push(reference.clone());
                }
            }
        }

        let mut rows = Vec::new();
        for ((table, key), (causes, references)) in found {
            let mut stay = Stay::sharing(StayReason::Referenced, causes.into());
            stay.assumed = references;
            rows.push((UndoRowId { table, key }, stay));
        }
        rows
    }
}

impl LoggedChildren {
    fn add(&mut self, entry: &UndoEntry, position: usize, inserted: &HashSet<ParentKey>) {
        if self.table.key.is_empty() {
            return self.add_keyless(entry, position, inserted);
        }
        let columns = &self.reference.columns;
        let is_unchanged = match (&entry.old, &entry.new) {
            (Some(old), Some(new)) => {
                let mut names = columns.iter().chain(&self.table.key);
                names.all(|name| !old.has(name) || !new.has(name) || old.get(name) == new.get(name))
            }
            _ => entry.operation == Operation::Delete,
        };
        if is_unchanged {
            return;
        }

        let logged_key = entry.key.as_ref().map(|id| self.table.key_of_id(id));
        let row = logged_key
            .unwrap_or_default()
            .with(entry.new.as_ref().unwrap_or(&PackedRow::default()));
        let is_known = |name: &String| row.get(name).is_some_and(|value| !has_pseudonym(value));
        if !self.table.key.iter().all(is_known) {
            return;
        }
        if columns.iter().all(is_known) {
            self.add_child(&row, position, inserted);
        } else {
            self.incomplete.push((self.table.key_of(&row), position));
        }
    }

    /// Counts the rows, as in a join table of Rails. They cannot be looked up without a scan.
    fn add_keyless(&mut self, entry: &UndoEntry, position: usize, inserted: &HashSet<ParentKey>) {
        if let Some(old) = &entry.old
            && let Some(parent) = self.reference.parent(|name| old.get(name))
            && let Some(children) = self.by_parent.get_mut(&parent)
            && let Some(child) = children.get_mut(&old.project(&self.reference.columns))
        {
            child.count = child.count.saturating_sub(1);
        }
        if let Some(new) = &entry.new {
            self.add_child(new, position, inserted);
        }
    }

    fn add_child(&mut self, row: &PackedRow, position: usize, inserted: &HashSet<ParentKey>) {
        let parent = self.reference.parent(|name| row.get(name));
        let Some(parent) = parent.filter(|parent| inserted.contains(parent)) else {
            return;
        };
        let key = match &self.table.key[..] {
            [] => row.project(&self.reference.columns),
            key => row.project(key),
        };
        let children = self.by_parent.entry(parent).or_default();
        let child = children
            .entry(key)
            .or_insert(LoggedChild { position, count: 0 });
        child.position = child.position.min(position);
        child.count += 1;
    }

    /// Reads the references of the `incomplete` rows from the table.
    fn complete(&mut self, inserted: &HashSet<ParentKey>) {
        let incomplete = std::mem::take(&mut self.incomplete);
        let keys: Vec<_> = incomplete.iter().map(|(key, _)| key).collect();
        let rows = self.table.rows(&keys, &self.reference.columns, "");
        for ((key, position), row) in incomplete.iter().zip(rows) {
            if let Some(row) = row {
                self.add_child(&row.with(key), *position, inserted);
            }
        }
    }

    /// Returns each row that `plan` would delete with each child that would still reference it.
    fn remaining(
        &self,
        plan: &UndoPlan,
        position: usize,
        is_staying: &dyn Fn(&UndoRowId) -> bool,
    ) -> Vec<(&ParentKey, &PackedRow)> {
        let table = self.reference.table;
        let mut parents = Vec::new();
        let mut moved = HashSet::new();
        for write in &plan.writes {
            let target = &plan.targets[write.table];
            if write.operation == Operation::Delete {
                let parent = (target.table.oid, target.key_of(&write.expected));
                parents.extend(self.by_parent.get_key_value(&parent));
            }
            if target.table.oid == table && write.changes(&self.reference.columns) {
                moved.insert(target.key_of(&write.live));
            }
        }

        let mut found = Vec::new();
        for (parent, children) in parents {
            for (key, child) in children {
                // Without a constraint, a request can insert a comment in one transaction, and its
                // post in a later one. The revert then reaches the post first. The comment does not
                // keep the post, because a later step removes it, unless it has to stay.
                let is_removed_later = child.position > position
                    && !is_staying(&UndoRowId {
                        table,
                        key: key.clone(),
                    });
                if child.count > 0 && !is_removed_later && !moved.contains(key) {
                    found.push((parent, key));
                }
            }
        }
        if self.table.key.is_empty() || found.is_empty() {
            return found;
        }

        let keys: Vec<_> = found.iter().map(|(_, key)| *key).collect();
        let read = || self.table.rows(&keys, &self.reference.columns, "");
        let mut rows = Snapshot::Latest.run(read).into_iter();
        found.retain(|(parent, _)| {
            let row = rows.next().flatten().unwrap_or_default();
            self.reference.parent(|name| row.get(name)).as_ref() == Some(parent)
        });
        found
    }
}
