//! Leaves out the rows of an erased person who is gone, and the rows that refer to them.
//!
//! A row is *lost* if it is gone and its entries were erased, or if it is gone and refers to a lost row. The path from a write
//! to an erased row can lead through rows that other transactions deleted, so their last entries are read too.

use crate::engines::audit::history::order::has_pseudonym;
use crate::engines::audit::reading::layout::EntryLayout;
use crate::engines::audit::reading::scope::{ListedTable, table_index_of_entry};
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::undo::guards;
use crate::engines::audit::undo::planning::target::UndoTarget;
use crate::engines::audit::undo::planning::write::{UndoWrite, by_table};
use crate::engines::audit::undo::reading::entries;
use crate::engines::audit::undo::reading::packed_row::PackedRow;
use crate::engines::audit::undo::writing::constraints::TargetForeignKey;
use crate::engines::audit::undo::writing::writer::UndoWriter;
use crate::error::{self, undo as errors};
use crate::pg::catalog::constraints::KeyAction;
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

/// A deleted row that no write inserts. An erased one has only its key.
struct DeletedRow {
    table: Oid,
    row: PackedRow,
    is_lost: bool,
}

/// Counts each row once, although several transactions of a request may have changed it.
#[derive(Default)]
pub struct RowCount {
    pub total: usize,
    seen: HashSet<(Oid, PackedRow)>,
}

impl RowCount {
    /// A row without a known key cannot be recognized, so it always counts.
    pub fn add(&mut self, target: &UndoTarget, row: &PackedRow) {
        let key = target.key_of(row);
        if key.is_empty() || self.seen.insert((target.table.oid, key)) {
            self.total += 1;
        }
    }
}

/// Removes and returns the writes that need a lost row. `erased` has, for each target, the keys of the rows whose entries were erased.
/// A key that was erased too is empty.
pub fn exclude_writes(
    writer: &mut UndoWriter,
    layout: &EntryLayout,
    tables: &[Rc<ListedTable>],
    erased: &[Vec<PackedRow>],
) -> Vec<UndoWrite> {
    let mut deleted = needed_deleted_rows(writer, layout, tables);
    for (index, keys) in erased.iter().enumerate() {
        deleted.extend(require_deleted(writer, index, keys));
    }
    let mut flags = propagate_loss(writer, &mut deleted).into_iter();
    let excluded = writer.writes.extract_if(.., |_| flags.next() == Some(true));
    excluded.collect()
}

/// Refuses an erased row that still exists, unless it has outlived its person through ON DELETE SET NULL. Returns the others.
fn require_deleted(writer: &UndoWriter, index: usize, keys: &[PackedRow]) -> Vec<DeletedRow> {
    let target = &writer.targets[index];
    let keys: Vec<_> = keys.iter().filter(|key| !key.is_empty()).collect();
    let resets = writer.keys.iter().filter(|key| {
        key.child_target == Some(index)
            && key.constraint.on_delete == KeyAction::Reset
            && guards::has_people(&writer.attachments, key.constraint.referenced)
    });
    let mut columns = target.key.clone();
    columns.extend(resets.flat_map(|key| key.child_columns.clone()));
    let mut deleted = Vec::new();
    for (key, live) in keys.iter().zip(target.rows(&keys, &columns, "")) {
        match live {
            None => deleted.push(DeletedRow {
                table: target.table.oid,
                row: (*key).clone(),
                is_lost: true,
            }),
            Some(row) if row.iter().any(|(_, value)| value == "null") => (),
            Some(_) => error::raise(errors::unrestorable_row(
                &target.action(key),
                "its values were erased from the log, and it still exists",
            )),
        }
    }
    deleted
}

/// Returns the parent's columns to which a child with these values refers.
fn parent_of<'a>(
    key: &TargetForeignKey,
    value: impl Fn(&str) -> Option<&'a str>,
) -> Option<PackedRow> {
    let known = |name: &str| value(name).filter(|value| *value != "null" && !has_pseudonym(value));
    let pairs = key.parent_columns.iter().zip(&key.child_columns);
    pairs
        .map(|(parent, child)| Some((parent, known(child)?)))
        .collect()
}

/// Returns the parent that a write gives to its row.
pub fn new_parent(key: &TargetForeignKey, write: &UndoWrite) -> Option<PackedRow> {
    if Some(write.table) != key.child_target || !write.changes(&key.child_columns) {
        return None;
    }
    parent_of(key, |name| write.after(name))
}

/// Finds the rows that the writes need and that are gone, and then those of their parents that are gone too.
fn needed_deleted_rows(
    writer: &UndoWriter,
    layout: &EntryLayout,
    tables: &[Rc<ListedTable>],
) -> Vec<DeletedRow> {
    let mut needed = Vec::<(Oid, HashSet<PackedRow>)>::new();
    for (index, own) in by_table(&writer.writes) {
        let target = &writer.targets[index];
        let missing = own
            .iter()
            .filter(|write| write.is_missing() && !contains_pseudonym(target, write));
        needed.push((
            target.table.oid,
            missing
                .map(|write| target.key_of(&write.expected))
                .collect(),
        ));
        for key in writer
            .keys
            .iter()
            .filter(|key| key.child_target == Some(index))
        {
            // The parent's key may not accept the logged value of a converted column.
            if key
                .child_columns
                .iter()
                .any(|name| target.is_converted(name))
            {
                continue;
            }
            let mut parents =
                HashSet::from_iter(own.iter().filter_map(|write| new_parent(key, write)));
            for write in writer
                .writes
                .iter()
                .filter(|write| Some(write.table) == key.parent_target)
            {
                parents.remove(&write.wanted.project(&key.parent_columns));
            }
            needed.push((key.constraint.referenced, parents));
        }
    }
    let mut seen = HashSet::new();
    let mut deleted = Vec::new();
    while let Some((table, mut keys)) = needed.pop() {
        keys.retain(|key| seen.insert((table, key.clone())));
        if keys.is_empty() {
            continue;
        }
        let found = read_deleted_rows(writer, layout, tables, table, &keys);
        for key in writer
            .keys
            .iter()
            .filter(|key| key.constraint.table == table)
        {
            let parents = found
                .iter()
                .filter_map(|one| parent_of(key, |name| one.row.get(name)));
            needed.push((key.constraint.referenced, parents.collect()));
        }
        deleted.extend(found);
    }
    deleted
}

/// Returns those of the rows that are gone, each as its last DELETE found it. A person who is gone without an entry is lost.
fn read_deleted_rows(
    writer: &UndoWriter,
    layout: &EntryLayout,
    tables: &[Rc<ListedTable>],
    table: Oid,
    keys: &HashSet<PackedRow>,
) -> Vec<DeletedRow> {
    let index = tables.iter().position(|one| one.oid == table);
    let has_people = guards::has_people(&writer.attachments, table);
    if index.is_none() && !has_people {
        return Vec::new();
    }
    let target = UndoTarget::of(table, &Default::default(), &[]);
    let is_key =
        |key: &&PackedRow| !target.key.is_empty() && target.key.iter().all(|name| key.has(name));
    let keys: Vec<_> = keys.iter().filter(is_key).collect();
    let mut deleted = HashMap::new();
    for (key, live) in keys.iter().zip(target.rows(&keys, &target.key, "")) {
        if live.is_none() {
            deleted.insert(
                target.key_text(key),
                DeletedRow {
                    table,
                    row: (*key).clone(),
                    is_lost: has_people,
                },
            );
        }
    }
    if let Some(index) = index
        && !deleted.is_empty()
    {
        for entry in entries::deletions(layout, deleted.keys().cloned().collect()) {
            if table_index_of_entry(tables, &entry.origin) == Some(index)
                && !tables[index].timeline().has_former_key(entry.moment)
                && let Some(one) = entry.key.and_then(|id| deleted.get_mut(&id))
            {
                one.is_lost = entry.old.is_none();
                let moment = tables[index].timeline().date(&layout.log, entry.moment);
                let old = tables[index].with_current_names(entry.old.unwrap_or_default(), moment);
                one.row = one.row.with(&old);
            }
        }
    }
    deleted.into_values().collect()
}

/// Checks whether an erasure has put a pseudonym in the place of a value that the write needs.
fn contains_pseudonym(target: &UndoTarget, write: &UndoWrite) -> bool {
    let mut values = write.wanted.iter().chain(write.expected.iter());
    values.any(|(name, value)| has_pseudonym(value) && !target.columns[name].is_computed())
}

/// Marks the gone rows that refer to lost ones. Returns for each write whether it is left out.
fn propagate_loss(writer: &UndoWriter, deleted: &mut [DeletedRow]) -> Vec<bool> {
    let UndoWriter {
        targets,
        writes,
        keys,
        ..
    } = writer;
    let mut is_excluded: Vec<_> = writes
        .iter()
        .map(|write| contains_pseudonym(&targets[write.table], write))
        .collect();
    let inserted = |write: &UndoWrite| {
        (write.operation == Operation::Insert)
            .then(|| (targets[write.table].table.oid, write.wanted.clone()))
    };
    let unwritten = writes
        .iter()
        .zip(&is_excluded)
        .filter(|(_, is_excluded)| **is_excluded);
    let mut lost: Vec<_> = unwritten.filter_map(|(write, _)| inserted(write)).collect();
    lost.extend(
        deleted
            .iter()
            .filter(|one| one.is_lost)
            .map(|one| (one.table, one.row.clone())),
    );
    while !lost.is_empty() {
        pgrx::check_for_interrupts!();
        let level = std::mem::take(&mut lost);
        let lost_of = |table: Oid, columns: &[String]| -> HashSet<PackedRow> {
            let own = level.iter().filter(|(other, _)| *other == table);
            own.map(|(_, row)| row.project(columns)).collect()
        };
        let lost_keys: Vec<_> = targets
            .iter()
            .map(|target| lost_of(target.table.oid, &target.key))
            .collect();
        for (write, is_excluded) in writes.iter().zip(&mut is_excluded) {
            *is_excluded |= write.is_missing()
                && lost_keys[write.table].contains(&targets[write.table].key_of(&write.expected));
        }
        for key in keys {
            let parents = lost_of(key.constraint.referenced, &key.parent_columns);
            if parents.is_empty() {
                continue;
            }
            let is_lost =
                |parent: Option<PackedRow>| parent.is_some_and(|parent| parents.contains(&parent));
            for (write, is_excluded) in writes.iter().zip(&mut is_excluded) {
                if !*is_excluded && is_lost(new_parent(key, write)) {
                    *is_excluded = true;
                    lost.extend(inserted(write));
                }
            }
            for one in deleted
                .iter_mut()
                .filter(|one| one.table == key.constraint.table)
            {
                if !one.is_lost && is_lost(parent_of(key, |name| one.row.get(name))) {
                    one.is_lost = true;
                    lost.push((one.table, one.row.clone()));
                }
            }
        }
    }
    is_excluded
}
