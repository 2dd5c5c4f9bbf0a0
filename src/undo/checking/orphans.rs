//! Finds *orphans*: rows that an undo would make reference a deleted row, where it can avoid that.
//!
//! For example, the logged `posts.editor_id` is that of a user who has since been deleted. The
//! undo's UPDATE leaves that column unchanged. Its INSERT sets it to NULL, if the foreign key has
//! ON DELETE SET NULL. A parent whose key another row has taken counts as deleted too.

use crate::engines::audit::{self, Log, Operation, has_pseudonym, postponed, waiting};
use crate::undo::model::foreign_key::{TargetForeignKey, new_parent};
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::{Stay, StayCause, StayReason};
use crate::undo::model::target::{ParentKey, UndoTarget};
use crate::undo::model::write::UndoWrite;
use pgrx::pg_sys::Oid;
use std::cell::LazyCell;
use std::collections::HashSet;

pub struct Orphan {
    /// The orphan's index in `UndoPlan::writes`.
    pub write: usize,
    /// The columns of the foreign key that an UPDATE can leave unchanged, or that an INSERT can set
    /// to NULL.
    pub columns: Vec<String>,
    pub parent: Oid,
    /// Explains why the `columns` do not get their logged values.
    pub stay: Stay,
}

/// `replaced` has the referenced keys that belong to other rows now.
pub fn find(plan: &UndoPlan, log: Oid, replaced: &HashSet<ParentKey>) -> Vec<Orphan> {
    let needs_references = LazyCell::new(|| has_deferred_erasures(log));
    let mut orphans = Vec::new();
    for (key, target) in checked_keys(plan) {
        let candidates = plan.writes.iter().enumerate().filter(|(_, write)| {
            Some(write.table) == key.child_target
                && !write.is_deleted_since
                && !optional_columns(key, target, write).is_empty()
        });
        let children = candidates.clone().map(|(_, write)| write);
        let gone = missing_parents(key, children, &plan.writes, replaced);

        for (index, write) in candidates {
            let is_erased = |name: &String| write.wanted.get(name).is_some_and(has_pseudonym);
            let is_gone = key.child_columns.iter().any(is_erased)
                || new_parent(key, write).is_some_and(|parent| gone.contains(&parent));
            if !is_gone {
                continue;
            }

            let columns = optional_columns(key, target, write);
            if write.operation == Operation::Update || !*needs_references {
                orphans.push(Orphan {
                    write: index,
                    stay: missing_parent(key, write).of_columns(columns.clone()),
                    columns,
                    parent: key.constraint.referenced,
                });
            }
        }
    }
    orphans
}

/// Checks whether the log is under a legal hold, or an erasure is due and has not run yet. If an undo
/// then reinserted a deleted person's post with NULL in `posts.author_id`, the erasure would no
/// longer recognize the post as theirs, and its text would remain for good.
fn has_deferred_erasures(log: Oid) -> bool {
    audit::is_on_hold(&Log::open(log))
        || waiting::is_any_overdue()
        || postponed::due().contains(&log)
}

/// Explains that the row which `write` would reference through `key` does not exist.
pub fn missing_parent(key: &TargetForeignKey, write: &UndoWrite) -> Stay {
    let Some(row) = new_parent(key, write) else {
        return Stay::new(StayReason::Erased);
    };
    let cause = StayCause {
        table: key.constraint.referenced,
        row,
        columns: key.parent_columns.clone(),
    };
    Stay::caused_by(StayReason::ParentMissing, cause).through(key.assumed.as_ref())
}

/// Returns each foreign key of a written table, with that table, if a lookup of the logged values
/// can tell whether it will hold.
pub fn checked_keys(plan: &UndoPlan) -> impl Iterator<Item = (&TargetForeignKey, &UndoTarget)> {
    plan.all_keys().filter_map(|key| {
        let target = &plan.targets[key.child_target?];
        let is_converted = key
            .child_columns
            .iter()
            .any(|name| target.is_converted(name));
        let is_plain =
            key.assumed.is_some() || key.constraint.is_enforced && !key.constraint.is_temporal;
        (is_plain && !is_converted).then_some((key, target))
    })
}

/// Returns the values that `children` will reference through `key`, and that neither exist nor are
/// restored by one of the `planned` writes. For an assumed key, the log must show their deletion.
pub fn missing_parents<'a>(
    key: &TargetForeignKey,
    children: impl Iterator<Item = &'a UndoWrite>,
    planned: &[UndoWrite],
    replaced: &HashSet<ParentKey>,
) -> HashSet<PackedRow> {
    let mut needed: HashSet<_> = children
        .filter_map(|write| new_parent(key, write))
        .collect();
    let is_replaced = |parent: &PackedRow| {
        !replaced.is_empty() && replaced.contains(&(key.constraint.referenced, parent.clone()))
    };
    if let Some(assumed) = &key.assumed {
        needed.retain(|parent| assumed.is_parent_deleted(parent) || is_replaced(parent));
    }
    if needed.is_empty() {
        return needed;
    }
    for write in planned {
        if Some(write.table) == key.parent_target && !write.is_deleted_since {
            needed.remove(&write.live.with(&write.wanted).project(&key.parent_columns));
        }
    }
    let existing =
        UndoTarget::existing_values(key.constraint.referenced, &key.parent_columns, &needed);
    needed.retain(|parent| !existing.contains(parent) || is_replaced(parent));
    needed
}

fn optional_columns(key: &TargetForeignKey, target: &UndoTarget, write: &UndoWrite) -> Vec<String> {
    let written = key
        .child_columns
        .iter()
        .filter(|name| write.columns.contains(name));
    let is_optional = |name: &&String| {
        if write.operation == Operation::Insert {
            target.columns[*name].is_nullable && key.nulled_columns.contains(name)
        } else {
            !write.is_missing() && !target.key.contains(name)
        }
    };
    written.filter(is_optional).cloned().collect()
}
