//! Lets the undo of a request pass through a state that references a deleted row.
//!
//! An import in autocommit mode inserts posts 1, 2 and 3, and sets `forums.last_post_id` after
//! each. Somebody then deletes post 2. Undoing the newest transaction would set the column back to
//! 2, which the foreign key forbids, although undoing the older ones replaces that value anyway.
//! So the undo writes NULL instead, and expects NULL when it reaches the transaction that wrote 2.

use super::orphans::{self, Orphan};
use super::staying::StayingRows;
use crate::engines::audit::entry::EntryOrigin;
use crate::engines::audit::{Operation, key};
use crate::pg::catalog::triggers;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::Stay;
use crate::undo::model::target::{ParentKey, UndoRowId};
use crate::undo::model::write::UndoWrite;
use crate::undo::planning::transaction::Undo;
use crate::undo::reading::entries;
use pgrx::pg_sys::TRIGGER_TYPE_UPDATE;
use std::collections::{HashMap, HashSet};

/// A foreign key column that is NULL in place of its logged value.
struct ClearedColumn {
    name: String,
    logged: String,
    /// The column stays for this reason if no older transaction replaces the NULL.
    stay: Stay,
    /// The transaction that wrote the logged value has been reached.
    is_expected: bool,
}

/// The cleared columns, by the table and primary key of their row.
#[derive(Default)]
pub struct InterimReferences(HashMap<UndoRowId, Vec<ClearedColumn>>);

impl InterimReferences {
    /// Makes each planned UPDATE write NULL instead of a reference to a row that the request
    /// inserted, and that was deleted since, if [`can_clear`] allows it. The INSERT must be logged
    /// with its key, which a bulk entry (one log row for many rows) lacks.
    pub fn clear(
        &mut self,
        undo: &Undo,
        plan: &mut UndoPlan,
        replaced: &HashSet<ParentKey>,
        is_of_request: &dyn Fn(&EntryOrigin) -> bool,
    ) {
        for orphan in orphans::find(plan, undo.layout.log.table, replaced) {
            let write = &plan.writes[orphan.write];
            let target = &plan.targets[write.table];
            let [name] = &orphan.columns[..] else {
                continue;
            };
            if !can_clear(plan, write, name)
                || !is_parent_inserted_by(is_of_request, undo, write, &orphan)
            {
                continue;
            }

            let cleared = ClearedColumn {
                name: name.clone(),
                logged: write.wanted.get(name).unwrap_or("null").to_owned(),
                stay: orphan.stay.clone(),
                is_expected: false,
            };
            let row = target.id_of(&write.wanted);
            self.0.entry(row).or_default().push(cleared);
            plan.writes[orphan.write].wanted.set(name, "null");
        }
    }

    /// Makes the planned writes of an older transaction expect NULL where [`Self::clear`] has
    /// replaced the value that this transaction wrote. The NULL would otherwise be a conflict.
    pub fn expect_nulls(&mut self, plan: &mut UndoPlan) {
        if self.0.is_empty() {
            return;
        }
        for write in &mut plan.writes {
            let target = &plan.targets[write.table];
            for column in self
                .0
                .get_mut(&target.id_of(&write.expected))
                .into_iter()
                .flatten()
            {
                if write.expected.get(&column.name) == Some(&column.logged) {
                    write.expected.set(&column.name, "null");
                    column.is_expected = true;
                }
            }
        }
    }

    /// Forgets the NULLs that the writes replace. Call it once it is certain that they will run.
    pub fn forget_replaced(&mut self, plan: &UndoPlan) {
        if self.0.is_empty() {
            return;
        }
        for write in &plan.writes {
            let row = plan.targets[write.table].id_of(&write.expected);
            if let Some(columns) = self.0.get_mut(&row) {
                columns.retain(|one| !(one.is_expected && write.expected.has(&one.name)));
            }
        }
    }

    /// Makes the next attempt of a revert keep each column that is still NULL in place of its
    /// logged value.
    pub fn keep_unreplaced(self, staying: &mut StayingRows) {
        for (row, columns) in self.0 {
            for column in columns {
                staying.add_values(row.clone(), column.stay);
            }
        }
    }
}

/// Checks whether an UPDATE may set `column` to NULL for a while. An application's trigger or a
/// foreign key to that column could give the NULL a lasting effect, such as archiving the forum.
fn can_clear(plan: &UndoPlan, write: &UndoWrite, column: &String) -> bool {
    let target = &plan.targets[write.table];
    let is_referenced = plan
        .keys
        .iter()
        .any(|key| key.parent_target == Some(write.table) && key.parent_columns.contains(column));
    write.operation == Operation::Update
        && target.columns[column].is_nullable
        && !is_referenced
        && !triggers::has_application_trigger(&target.relatives, TRIGGER_TYPE_UPDATE)
}

fn is_parent_inserted_by(
    is_of_request: &dyn Fn(&EntryOrigin) -> bool,
    undo: &Undo,
    write: &UndoWrite,
    orphan: &Orphan,
) -> bool {
    let parent = undo.tables.iter().find(|one| one.includes(orphan.parent));
    let (Some(parent), Some(value)) = (parent, write.wanted.get(&orphan.columns[0])) else {
        return false;
    };

    let key = key::text_of(&[value]);
    let mut is_inserted = false;
    entries::each_of_rows(
        undo.layout,
        parent,
        &HashSet::from([key.clone()]),
        None,
        &mut |entry| {
            is_inserted |= entry.operation == Operation::Insert
                && entry.key.as_ref() == Some(&key)
                && is_of_request(&entry.origin);
        },
    );
    is_inserted
}
