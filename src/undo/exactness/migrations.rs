//! Finds the migrations since the undone change that its logged values have missed.
//!
//! A private album is deleted. A migration then adds `visibility DEFAULT 'public'`, and fills it from
//! `is_private`, so the album would return as public. Such a *backfill* is recognized as an UPDATE
//! without an actor. The log cannot show which columns it has read, so it also concerns each undone
//! UPDATE: `is_private` would return, and `visibility` would stay public. For a row to restore or to
//! remove, an UPDATE with an actor counts too, because an application may fill the column on demand.
//!
//! Another migration makes `tasks.owner_id` reference `members` instead of `users`, so a restored
//! task would belong to whichever member has the user's id. The log does not record foreign keys,
//! but the catalog shows which transaction created each one.

use crate::engines::audit::scope::ListedTable;
use crate::engines::audit::{OpenLog, Operation, table_name};
use crate::error::undo as errors;
use crate::pg::catalog::quote_ident;
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot};
use crate::undo::model::findings::Findings;
use crate::undo::model::foreign_key::{TargetForeignKey, new_parent};
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::target::{UndoTarget, WritePurpose};
use crate::undo::model::write::UndoWrite;
use crate::undo::reading::entries::{self, LoggedTransaction, Writers};
use pgrx::pg_sys::{Oid, TransactionId};
use std::collections::HashMap;

/// Returns the transactions that created foreign key $1, its table and its parent table. It reads
/// catalog rows that no later rename or validation rewrites.
const CREATORS: &str = "
SELECT d.xmin, child.xmin, parent.xmin FROM pg_constraint c
JOIN pg_depend d ON (d.classid, d.objid, d.refobjid) = ('pg_constraint'::regclass, c.oid, c.conrelid)
JOIN pg_attribute child ON (child.attrelid, child.attnum) = (c.conrelid, -1)
JOIN pg_attribute parent ON (parent.attrelid, parent.attnum) = (c.confrelid, -1)
WHERE c.oid = $1 LIMIT 1";

/// Caches its searches for a call that undoes several transactions.
#[derive(Default)]
pub struct Migrations {
    backfills: HashMap<(Oid, String, Writers), bool>,
    creators: HashMap<Oid, Option<[TransactionId; 3]>>,
    has_other_parent: HashMap<Oid, bool>,
}

/// The writes that undo one transaction's changes to one table.
pub struct TableWrites<'a> {
    pub log: &'a OpenLog,
    pub table: &'a ListedTable,
    pub target: &'a UndoTarget,
    pub writes: &'a [UndoWrite],
    pub transaction: Option<&'a LoggedTransaction>,
}

impl TableWrites<'_> {
    fn has_update(&self, column: &str, unchanged: &[String], writers: Writers) -> bool {
        let since = self.target.first_change;
        entries::has_update(self.log, self.table, column, unchanged, writers, since)
    }
}

impl Migrations {
    /// Call this before the writes run.
    pub fn review(&mut self, plan: &UndoPlan, own: &TableWrites, findings: &mut Findings) {
        let TableWrites {
            table,
            target,
            writes,
            ..
        } = *own;
        for name in target
            .added
            .iter()
            .filter(|name| target.is_restored_exactly(name))
        {
            let is_outdated = |write: &&UndoWrite| match write.operation {
                Operation::Update => {
                    !write.only_touches(target)
                        && self.is_filled(own, name, Writers::WithoutActor)
                        && (target.purpose == WritePurpose::Revert || was_filled_alone(own, name))
                }
                // The log has the initial value, so the row itself shows whether it was edited.
                _ if write.expected.has(name) => write.changed.contains(name),
                _ => self.is_filled(own, name, Writers::Anyone),
            };
            let outdated = writes.iter().filter(is_outdated);
            let (removed, others): (Vec<_>, _) =
                outdated.partition(|write| write.operation == Operation::Delete);
            let inexact = findings.inexact(table.oid, errors::later_column(&target.name, name));
            inexact.also_if_removed().add_writes(target, removed);
            findings.in_writes(
                target,
                name,
                others,
                errors::migrated(&target.name, name, "added"),
            );
        }

        // An undo is refused after any other gap, and `restore_row` has its own rules.
        if target.purpose == WritePurpose::Revert
            && let Some(reason) = table.gap_since(Some(target.first_change))
        {
            let inexact = findings.inexact(table.oid, errors::paused(&target.name, &reason));
            inexact.also_if_removed().add_writes(target, writes);
        }

        for key in &plan.keys {
            let referencing = writes
                .iter()
                .filter(|write| new_parent(key, write).is_some());
            if referencing.clone().next().is_some() && self.may_have_other_parent(key, own) {
                let columns = &key.child_columns;
                let parent = table_name(key.constraint.referenced);
                let report = errors::other_parent_table(&target.name, &columns.join(", "), &parent);
                findings.in_writes(target, &columns[0], referencing, report);
            }
        }
    }

    /// Checks whether an UPDATE by `writers` has changed the added column `name` in any row.
    pub fn is_filled(&mut self, own: &TableWrites, name: &str, writers: Writers) -> bool {
        let search = || own.has_update(name, &[], writers);
        let known = self
            .backfills
            .entry((own.table.oid, name.to_owned(), writers));
        *known.or_insert_with(search)
    }

    /// Checks whether the key was created after the undone transaction, unless it was evidently only
    /// created again: its parent table is older, and other rows have kept their references.
    fn may_have_other_parent(&mut self, key: &TargetForeignKey, own: &TableWrites) -> bool {
        let oid = key.constraint.oid;
        let read = || {
            let all = || {
                query::rows(CREATORS, &[oid.into()], |row| {
                    [1, 2, 3].map(|place| row.required(place))
                })
            };
            Snapshot::Latest.run(all).pop()
        };
        let creators = *self.creators.entry(oid).or_insert_with(read);
        let undone = own.transaction.and_then(|one| one.id.parse::<u64>().ok());
        let (Some(creators), Some(undone)) = (creators, undone) else {
            return false;
        };

        // Transaction ids wrap around, so the sign of their difference tells which is newer.
        let [is_key_newer, is_table_newer, is_parent_newer] =
            creators.map(|creator| creator.into_inner().wrapping_sub(undone as u32) as i32 > 0);
        // A table that is newer than its own entries was loaded from a dump, and so were its keys.
        if !is_key_newer || is_table_newer {
            return false;
        }

        let target = own.target;
        let columns = &own.table.timeline().columns;
        if !key
            .child_columns
            .iter()
            .all(|name| columns.existed(name, target.first_change))
        {
            return false;
        }
        let search = || {
            let is_rewritten = |name: &String| own.has_update(name, &[], Writers::WithoutActor);
            !has_reference(target, key) || key.child_columns.iter().any(is_rewritten)
        };
        is_parent_newer || *self.has_other_parent.entry(oid).or_insert_with(search)
    }
}

/// Checks whether an UPDATE that filled the added column `name` changed none of the older columns.
/// Any other is an edit by a program that sets no actor, and `restore_row` keeps such a value.
fn was_filled_alone(own: &TableWrites, name: &str) -> bool {
    let target = own.target;
    let mut older = target.audited();
    older.retain(|one| {
        target.is_restored_exactly(one)
            && target.columns[one].bookkeeping.is_none()
            && !target.added.contains(one)
    });
    own.has_update(name, &older, Writers::WithoutActor)
}

fn has_reference(target: &UndoTarget, key: &TargetForeignKey) -> bool {
    let column = quote_ident(&key.child_columns[0]);
    let sql = format!(
        "SELECT true FROM {} WHERE {column} IS NOT NULL LIMIT 1",
        target.name
    );
    as_owner(target.table.owner, || query::is_true(&sql, &[]))
}
