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

use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::scope::{ListedTable, table_index_of_entry};
use crate::engines::audit::{Operation, has_pseudonym};
use crate::undo::guards;
use crate::undo::model::foreign_key::{new_parent, parent_of};
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::StayReason;
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::{UndoWrite, by_table};
use crate::undo::planning::writes::ErasedRow;
use crate::undo::reading::entries;
use crate::undo::reading::waiting_entries::WaitingEntries;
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

/// Removes and returns the writes that would change or reference a lost row, or that contain a
/// pseudonym, each with the reason. `erased` is parallel to `plan.targets`, and has the rows whose
/// entries were erased.
pub fn exclude_writes(
    plan: &mut UndoPlan,
    layout: &EntryLayout,
    tables: &[Rc<ListedTable>],
    erased: &[Vec<ErasedRow>],
    waiting: &WaitingEntries,
) -> (Vec<UndoWrite>, Vec<StayReason>) {
    let mut deleted = needed_deleted_rows(plan, layout, tables, waiting);
    for (index, rows) in erased.iter().enumerate() {
        deleted.extend(deleted_among(&plan.targets[index], rows));
    }
    let losses = propagate_loss(plan, &mut deleted);
    let mut is_lost = losses.iter().map(Option::is_some);
    let excluded = plan.writes.extract_if(.., |_| is_lost.next() == Some(true));
    (excluded.collect(), losses.into_iter().flatten().collect())
}

/// Takes the `rows` with erased entries, and returns the deleted ones as lost.
fn deleted_among(target: &UndoTarget, rows: &[ErasedRow]) -> Vec<DeletedRow> {
    let rows: Vec<_> = rows.iter().filter(|row| !row.key.is_empty()).collect();
    let keys: Vec<_> = rows.iter().map(|row| &row.key).collect();
    let mut deleted = Vec::new();
    for (erased, live) in rows.iter().zip(target.rows(&keys, &target.key, "")) {
        if live.is_none() {
            deleted.push(DeletedRow {
                table: target.table.oid,
                row: erased.key.clone(),
                loss: Some(erased.reason),
            });
        }
    }
    deleted
}

/// Returns the deleted rows that the writes would change or reference, and their deleted ancestors.
fn needed_deleted_rows(
    plan: &UndoPlan,
    layout: &EntryLayout,
    tables: &[Rc<ListedTable>],
    waiting: &WaitingEntries,
) -> Vec<DeletedRow> {
    let mut needed = Vec::<(Oid, HashSet<PackedRow>)>::new();
    for (index, own) in by_table(&plan.writes) {
        let target = &plan.targets[index];
        let missing = own
            .iter()
            .filter(|write| write.is_missing() && !contains_pseudonym(target, write));
        needed.push((
            target.table.oid,
            missing
                .map(|write| target.key_of(&write.expected))
                .collect(),
        ));

        for key in plan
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
            for write in plan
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

        let found = read_deleted_rows(plan, layout, tables, waiting, table, &keys);
        for key in plan
            .catalog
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
    plan: &UndoPlan,
    layout: &EntryLayout,
    tables: &[Rc<ListedTable>],
    waiting: &WaitingEntries,
    table: Oid,
    keys: &HashSet<PackedRow>,
) -> Vec<DeletedRow> {
    let index = tables.iter().position(|one| one.oid == table);
    let has_people = guards::has_people(&plan.catalog.attachments, table);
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
/// plan's writes why it must be excluded, if it must. A row whose INSERT is excluded is lost too.
fn propagate_loss(plan: &UndoPlan, deleted: &mut [DeletedRow]) -> Vec<Option<StayReason>> {
    let UndoPlan {
        targets,
        writes,
        keys,
        ..
    } = plan;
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
        pgrx::check_for_interrupts();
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

        // Only the plan's own keys know their targets, and only the catalog has those of other tables.
        for key in keys.iter().chain(&plan.catalog.keys) {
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
