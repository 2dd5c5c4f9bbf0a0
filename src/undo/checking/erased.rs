//! Excludes from an undo the rows of erased people, and the rows that reference them.
//!
//! An *erasure* removes a person's values from the audit log's rows (*entries*), and replaces their
//! id with a pseudonym. A *write* is the INSERT, UPDATE or DELETE that reverts one row.
//!
//! A deleted row is *lost* if its entries were erased, or if it references a lost row. Suppose that
//! an undo would restore a row of `replies`, whose row of `posts` was later deleted with its
//! author. The author is lost, so the post is too, and the reply is excluded. Other transactions
//! may have deleted the rows on such a path, so their last DELETE entries are read too.

use super::conflicts::{Conflicts, Resolution};
use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::scope::{ListedTable, table_index_of_entry};
use crate::engines::audit::{Operation, has_pseudonym};
use crate::error::undo as errors;
use crate::pg::catalog::constraints::KeyAction;
use crate::undo::guards;
use crate::undo::planning::plan::ErasedRow;
use crate::undo::planning::stay::StayReason;
use crate::undo::planning::target::UndoTarget;
use crate::undo::planning::write::{UndoWrite, by_table};
use crate::undo::reading::entries;
use crate::undo::reading::packed_row::PackedRow;
use crate::undo::writing::constraints::TargetForeignKey;
use crate::undo::writing::writer::UndoWriter;
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

/// A deleted row that the undo does not restore. If it was erased, `row` has only its primary key.
struct DeletedRow {
    table: Oid,
    row: PackedRow,
    is_lost: bool,
}

/// Counts the excluded rows for the final warning. A row counts once, even if several undone
/// transactions changed it.
#[derive(Default)]
pub struct RowCount {
    pub total: usize,
    seen: HashSet<(Oid, PackedRow)>,
}

impl RowCount {
    /// Counts the row unless it was counted before. A row whose key is unknown is counted every
    /// time.
    pub fn add(&mut self, target: &UndoTarget, row: &PackedRow) {
        let key = target.key_of(row);
        if key.is_empty() || self.seen.insert((target.table.oid, key)) {
            self.total += 1;
        }
    }
}

/// Removes and returns the writes that would change or reference a lost row, or that contain a
/// pseudonym. `erased` is parallel to `writer.targets`, and has the rows whose entries were erased.
pub fn exclude_writes(
    writer: &mut UndoWriter,
    layout: &EntryLayout,
    tables: &[Rc<ListedTable>],
    erased: &[Vec<ErasedRow>],
    conflicts: &mut Conflicts,
) -> Vec<UndoWrite> {
    let mut deleted = needed_deleted_rows(writer, layout, tables);
    for (index, rows) in erased.iter().enumerate() {
        deleted.extend(require_deleted(writer, index, rows, conflicts));
    }
    let mut flags = propagate_loss(writer, &mut deleted).into_iter();
    let excluded = writer.writes.extract_if(.., |_| flags.next() == Some(true));
    excluded.collect()
}

/// Takes the `rows` with erased entries, and returns the deleted ones as lost. Adds a
/// conflict if one still exists, unless it has NULL in a foreign key to people with ON DELETE SET
/// NULL or SET DEFAULT, like a post that was kept when its author was deleted.
fn require_deleted(
    writer: &UndoWriter,
    index: usize,
    rows: &[ErasedRow],
    conflicts: &mut Conflicts,
) -> Vec<DeletedRow> {
    let target = &writer.targets[index];
    let keys: Vec<_> = rows
        .iter()
        .map(|row| &row.key)
        .filter(|key| !key.is_empty())
        .collect();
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
            Some(_) if conflicts.accept(target, key, StayReason::Erased, None) => (),
            Some(_) => conflicts.add(
                errors::unrestorable_row,
                target,
                key,
                "its values were erased from the log, and it still exists",
                Resolution::KeepRow,
            ),
        }
    }
    deleted
}

/// Returns the key that a child row references, such as `{id: 7}` for `post_id` = 7. `value` reads
/// the child's columns. Returns `None` if one is unknown, NULL or a pseudonym.
pub fn parent_of<'a>(
    key: &TargetForeignKey,
    value: impl Fn(&str) -> Option<&'a str>,
) -> Option<PackedRow> {
    let known = |name: &str| value(name).filter(|value| *value != "null" && !has_pseudonym(value));
    let pairs = key.parent_columns.iter().zip(&key.child_columns);
    pairs
        .map(|(parent, child)| Some((parent, known(child)?)))
        .collect()
}

/// Returns the key that the row will reference through the foreign `key` after the write. Returns
/// `None` if the write does not set that foreign key, or sets it to NULL or a pseudonym.
pub fn new_parent(key: &TargetForeignKey, write: &UndoWrite) -> Option<PackedRow> {
    if Some(write.table) != key.child_target || !write.changes(&key.child_columns) {
        return None;
    }
    parent_of(key, |name| write.after(name))
}

/// Returns the deleted rows that the writes would change or reference, and their deleted ancestors.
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
            // Skip a foreign key whose column a migration has converted to another type. The logged
            // value may be invalid for the parent's type, so that the lookup would fail.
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

/// Returns the rows with these primary `keys` that no longer exist, with the values of their last
/// DELETE entry. A deleted person without such an entry counts as lost. Returns nothing for a table
/// that is neither audited in this log nor a table of people.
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
        let ids = entries::record_ids(table, &deleted.keys().cloned().collect());
        for entry in entries::deletions(layout, ids.keys().cloned().collect()) {
            if table_index_of_entry(tables, &entry.origin) == Some(index)
                && !tables[index].timeline().has_former_key(entry.moment)
                && let Some(one) = entry.key.and_then(|id| deleted.get_mut(ids.get(&id)?))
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

/// Checks whether an old or new value of the write contains a pseudonym, outside generated and
/// rollup columns.
fn contains_pseudonym(target: &UndoTarget, write: &UndoWrite) -> bool {
    let mut values = write.wanted.iter().chain(write.expected.iter());
    values.any(|(name, value)| has_pseudonym(value) && !target.columns[name].is_computed())
}

/// Marks the `deleted` rows that reference lost rows as lost, transitively. Returns for each of the
/// writer's writes whether it must be excluded. A row whose INSERT is excluded is lost too.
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

    // Each round finds the children of the rows that the previous round found to be lost.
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
