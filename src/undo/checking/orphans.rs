//! Finds *orphans*: rows that an undo would make reference a deleted row, where a revert or the
//! argument `keep_later` can avoid that.
//!
//! For example, the logged `posts.editor_id` is that of a user who has since been deleted. With
//! that column in `keep_later`, the undo's UPDATE leaves it unchanged, and its INSERT sets it to
//! NULL.

use super::conflicts::{Conflicts, Resolution};
use super::erased::new_parent;
use crate::engines::audit::{self, Log, Operation, has_pseudonym, postponed, table_name, waiting};
use crate::error::undo as errors;
use crate::pg::catalog::constraints::KeyAction;
use crate::undo::planning::stay::{Stay, StayCause, StayReason};
use crate::undo::planning::target::UndoTarget;
use crate::undo::planning::write::UndoWrite;
use crate::undo::reading::packed_row::PackedRow;
use crate::undo::writing::constraints::TargetForeignKey;
use crate::undo::writing::writer::UndoWriter;
use pgrx::pg_sys::Oid;
use std::cell::LazyCell;
use std::collections::HashSet;

pub struct Orphan {
    /// The orphan's index in the `writes` that were passed to [`find`].
    pub write: usize,
    /// The columns of the foreign key that an UPDATE can leave unchanged, or that an INSERT can set
    /// to NULL.
    pub columns: Vec<String>,
    pub parent: Oid,
    /// Explains why the `columns` do not get their logged values.
    pub stay: Stay,
}

impl Orphan {
    pub fn add_conflict(&self, target: &UndoTarget, write: &UndoWrite, conflicts: &mut Conflicts) {
        let columns = self.columns.join(", ");
        let parent = table_name(self.parent);
        conflicts.add(
            errors::missing_parent,
            target,
            write.row(),
            &format!("foreign key ({columns}) would reference a deleted row of {parent}"),
            Resolution::KeepLater(self.columns.clone()),
        );
    }
}

/// Returns the orphans among `writes`, the planned row changes. These are either `writer.writes`,
/// or those that the undo omits because they concern an erased person. A deleted parent row counts
/// as existing if `writes` or `writer.writes` restores it.
pub fn find(writer: &UndoWriter, writes: &[UndoWrite], log: Oid) -> Vec<Orphan> {
    let needs_references = LazyCell::new(|| has_deferred_erasures(log));
    let mut orphans = Vec::new();
    for (key, target) in checked_keys(writer) {
        let candidates = writes.iter().enumerate().filter(|(_, write)| {
            Some(write.table) == key.child_target
                && !write.is_deleted_since
                && !optional_columns(key, target, write).is_empty()
        });
        let children = candidates.clone().map(|(_, write)| write);
        let gone = missing_parents(key, children, writer.writes.iter().chain(writes));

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
pub fn checked_keys(writer: &UndoWriter) -> impl Iterator<Item = (&TargetForeignKey, &UndoTarget)> {
    writer.all_keys().filter_map(|key| {
        let target = &writer.targets[key.child_target?];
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
    planned: impl Iterator<Item = &'a UndoWrite>,
) -> HashSet<PackedRow> {
    let mut needed: HashSet<_> = children
        .filter_map(|write| new_parent(key, write))
        .collect();
    if let Some(assumed) = &key.assumed {
        needed.retain(|parent| assumed.is_parent_deleted(parent));
    }
    if needed.is_empty() {
        return needed;
    }
    for write in planned {
        if Some(write.table) == key.parent_target && !write.is_deleted_since {
            needed.remove(&write.live.with(&write.wanted).project(&key.parent_columns));
        }
    }
    &needed - &UndoTarget::existing_values(key.constraint.referenced, &key.parent_columns, &needed)
}

/// Adds a conflict for each orphan among the writes, which suggests its columns for `keep_later`.
pub fn add_conflicts(
    writer: &UndoWriter,
    writes: &[UndoWrite],
    log: Oid,
    conflicts: &mut Conflicts,
) {
    for orphan in find(writer, writes, log) {
        let write = &writes[orphan.write];
        orphan.add_conflict(&writer.targets[write.table], write, conflicts);
    }
}

fn optional_columns(key: &TargetForeignKey, target: &UndoTarget, write: &UndoWrite) -> Vec<String> {
    let written = key
        .child_columns
        .iter()
        .filter(|name| write.columns.contains(name));
    let is_optional = |name: &&String| {
        if write.operation == Operation::Insert && target.is_reverted() {
            // A revert is not told which columns may be NULL, so it follows the foreign key.
            target.columns[*name].is_nullable && key.nulled_columns.contains(name)
        } else if write.operation == Operation::Insert {
            // Do not offer NULL under ON DELETE CASCADE: had the row still existed, it would have
            // been deleted with its parent.
            target.columns[*name].is_nullable && key.constraint.on_delete != KeyAction::Cascade
        } else {
            !write.is_missing() && !target.key.contains(name)
        }
    };
    written.filter(is_optional).cloned().collect()
}
