//! Excludes from an undo the rows of erased people, and the rows that reference them.
//!
//! An *erasure* removes a person's values from the audit log's rows (*entries*), and replaces their
//! id with a pseudonym. A *write* is the INSERT, UPDATE or DELETE that reverts one row.
//!
//! A deleted row is *lost* if its entries were erased, or if it references a lost row. Suppose that
//! an undo would restore a row of `replies`, whose row of `posts` was later deleted with its
//! author. The author is lost, so the post is too, and the reply is excluded. Other transactions
//! may have deleted the rows on such a path, so their last DELETE entries are read too. The entries of
//! a deleted person whose erasure is still waiting count as erased.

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
use crate::undo::reading::waiting_entries::WaitingEntries;
use crate::undo::writing::constraints::TargetForeignKey;
use crate::undo::writing::writer::UndoWriter;
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

/// A deleted row that the undo does not restore. If it was erased, `row` has only its primary key.
struct DeletedRow {
    table: Oid,
    row: PackedRow,
    /// Why the row is lost, or `None` if it is not.
    loss: Option<StayReason>,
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
/// pseudonym, each with the reason. `erased` is parallel to `writer.targets`, and has the rows whose
/// entries were erased.
pub fn exclude_writes(
    writer: &mut UndoWriter,
    layout: &EntryLayout,
    tables: &[Rc<ListedTable>],
    erased: &[Vec<ErasedRow>],
    waiting: &WaitingEntries,
    conflicts: &mut Conflicts,
) -> (Vec<UndoWrite>, Vec<StayReason>) {
    let mut deleted = needed_deleted_rows(writer, layout, tables, waiting);
    for (index, rows) in erased.iter().enumerate() {
        deleted.extend(require_deleted(writer, index, rows, conflicts));
    }
    let losses = propagate_loss(writer, &mut deleted);
    let mut is_lost = losses.iter().map(Option::is_some);
    let excluded = writer
        .writes
        .extract_if(.., |_| is_lost.next() == Some(true));
    (excluded.collect(), losses.into_iter().flatten().collect())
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
    let rows: Vec<_> = rows.iter().filter(|row| !row.key.is_empty()).collect();
    let keys: Vec<_> = rows.iter().map(|row| &row.key).collect();
    let resets = writer.keys.iter().filter(|key| {
        key.child_target == Some(index)
            && key.constraint.on_delete == KeyAction::Reset
            && guards::has_people(&writer.attachments, key.constraint.referenced)
    });
    let mut columns = target.key.clone();
    columns.extend(resets.flat_map(|key| key.child_columns.clone()));

    let mut deleted = Vec::new();
    for (ErasedRow { key, reason, .. }, live) in rows.iter().zip(target.rows(&keys, &columns, "")) {
        match live {
            None => deleted.push(DeletedRow {
                table: target.table.oid,
                row: key.clone(),
                loss: Some(*reason),
            }),
            Some(row) if row.iter().any(|(_, value)| value == "null") => (),
            Some(_) if conflicts.accept(target, key, *reason, None) => (),
            Some(_) => conflicts.add(
                errors::unrestorable_row,
                target,
                key,
                if *reason == StayReason::Erased {
                    "its values were erased from the log, and it still exists"
                } else {
                    "its logged values belong to a person whose erasure is waiting"
                },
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
    if let Some(assumed) = &key.assumed {
        return assumed.parent_of(value);
    }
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
    waiting: &WaitingEntries,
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

        let found = read_deleted_rows(writer, layout, tables, waiting, table, &keys);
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
    waiting: &WaitingEntries,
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
                    loss: has_people.then_some(StayReason::Erased),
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
                one.loss = match entry.old {
                    None => Some(StayReason::Erased),
                    Some(_) => waiting
                        .contains(&entry.id)
                        .then_some(StayReason::ErasureWaiting),
                };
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
/// writer's writes why it must be excluded, if it must. A row whose INSERT is excluded is lost too.
fn propagate_loss(writer: &UndoWriter, deleted: &mut [DeletedRow]) -> Vec<Option<StayReason>> {
    let UndoWriter {
        targets,
        writes,
        keys,
        ..
    } = writer;
    let mut losses: Vec<_> = writes
        .iter()
        .map(|write| contains_pseudonym(&targets[write.table], write).then_some(StayReason::Erased))
        .collect();

    let inserted = |write: &UndoWrite, loss: Option<StayReason>| {
        let reason = loss.filter(|_| write.operation == Operation::Insert)?;
        Some((targets[write.table].table.oid, write.wanted.clone(), reason))
    };
    let with_losses = writes.iter().zip(&losses);
    let mut lost: Vec<_> = with_losses
        .filter_map(|(write, loss)| inserted(write, *loss))
        .collect();
    for one in deleted.iter() {
        lost.extend(one.loss.map(|reason| (one.table, one.row.clone(), reason)));
    }

    // Each round finds the children of the rows that the previous round found to be lost.
    while !lost.is_empty() {
        pgrx::check_for_interrupts!();
        let level = std::mem::take(&mut lost);
        let lost_of = |table: Oid, columns: &[String]| -> HashMap<PackedRow, StayReason> {
            let own = level.iter().filter(|(other, ..)| *other == table);
            own.map(|(_, row, reason)| (row.project(columns), *reason))
                .collect()
        };

        let lost_keys: Vec<_> = targets
            .iter()
            .map(|target| lost_of(target.table.oid, &target.key))
            .collect();
        for (write, loss) in writes.iter().zip(&mut losses) {
            if loss.is_none() && write.is_missing() {
                let key = targets[write.table].key_of(&write.expected);
                *loss = lost_keys[write.table].get(&key).copied();
            }
        }

        for key in keys {
            let parents = lost_of(key.constraint.referenced, &key.parent_columns);
            if parents.is_empty() {
                continue;
            }

            let loss_of = |parent: Option<PackedRow>| parents.get(&parent?).copied();
            for (write, loss) in writes.iter().zip(&mut losses) {
                if loss.is_none() {
                    *loss = loss_of(new_parent(key, write));
                    lost.extend(inserted(write, *loss));
                }
            }
            for one in deleted.iter_mut() {
                if one.table == key.constraint.table && one.loss.is_none() {
                    one.loss = loss_of(parent_of(key, |name| one.row.get(name)));
                    lost.extend(one.loss.map(|reason| (one.table, one.row.clone(), reason)));
                }
            }
        }
    }
    losses
}
