//! Applies the argument `keep_later` of `undo_changes`. It specifies columns that keep their
//! current values if they have changed since the undone transaction.
//!
//! The specified columns of a row belong together, like `last_topic_id` and `last_topic_title` in
//! `boards`. So the undo's UPDATE reverts either all of them or none.

use super::orphans::Orphan;
use crate::engines::audit::Operation;
use crate::error::undo as errors;
use crate::undo::planning::target::UndoTarget;
use crate::undo::planning::write::UndoWrite;
use crate::undo::reading::later_entries::LaterEntries;
use crate::undo::reading::packed_row::PackedRow;
use crate::undo::warnings::SentWarnings;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// The table and key of each row that keeps its later values. It also keeps them while the older
/// transactions of the request are undone, whose logged values could match the row by chance.
#[derive(Default)]
pub struct KeptRows(HashSet<(Oid, PackedRow)>);

impl KeptRows {
    /// Avoids restoring a reference to a deleted row, if its column is in `keep_later`. An INSERT
    /// sets the column to NULL. For an UPDATE, the row is marked to keep its current values.
    pub fn avoid_parent(&mut self, target: &UndoTarget, write: &mut UndoWrite, orphan: Orphan) {
        for name in orphan.columns {
            if !target.keep_later.contains(&name) {
                continue;
            }
            if write.operation == Operation::Update {
                self.0
                    .insert((target.table.oid, target.key_of(&write.expected)));
            } else if !write.kept.contains(&name) {
                write.wanted.set(&name, "null");
                write.kept.push(name);
            }
        }
    }

    /// Removes all `keep_later` columns from a row's UPDATE if one of them has changed since, or if
    /// the row is already marked to keep its values. `writes` belong to one table.
    pub fn keep_changed(
        &mut self,
        later: &LaterEntries,
        writes: &mut [UndoWrite],
        sent: &SentWarnings,
    ) {
        let target = later.target;
        let is_named = |name: &str| target.keep_later.iter().any(|one| one == name);
        let row = |image: &PackedRow| (target.table.oid, target.key_of(image));

        let mut undecided = Vec::new();
        let mut kept = Vec::new();
        for write in writes {
            pgrx::check_for_interrupts!();
            if write.operation != Operation::Update || write.is_missing() {
                continue;
            }
            let own: Vec<_> = write.columns.iter().filter(|name| is_named(name)).collect();
            if self.0.contains(&row(&write.expected)) || own.iter().any(|name| differs(write, name))
            {
                kept.push(write);
            } else if !own.is_empty() && own.len() < target.keep_later.len() {
                undecided.push(write);
            }
        }

        // An `undecided` write reverts only some `keep_later` columns, say `last_topic_title`. It
        // has no logged `last_topic_id` to compare with the row, so search the audit log for later
        // changes of that column.
        if !undecided.is_empty() {
            let keys = undecided
                .iter()
                .map(|write| target.key_text(&write.expected));
            let changed = later.changed_values(keys.collect(), Some(later.first), &is_named);
            kept.extend(undecided.into_iter().filter(|write| {
                let mut others = target
                    .keep_later
                    .iter()
                    .filter(|name| !write.expected.has(name));
                others
                    .any(|name| changed.contains(&(target.key_text(&write.expected), name.clone())))
            }));
        }

        for write in kept {
            self.0.insert(row(&write.wanted));
            let mut written = write.columns.iter();
            if let Some(name) = written.find(|name| is_named(name) && !differs(write, name)) {
                sent.warn_once(errors::unchanged_column_kept(&target.name, name));
            }
            write.kept = write.omit(&target.keep_later);
        }
    }
}

/// Checks whether column `name` has changed since the undone transaction, or whether its logged old
/// or new value is the pseudonym of an erased person.
fn differs(write: &UndoWrite, name: &String) -> bool {
    write.changed.contains(name) || write.has_erased_value(name)
}
