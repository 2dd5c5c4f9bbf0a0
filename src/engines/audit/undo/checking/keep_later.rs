//! Applies the argument `keep_later` to the locked rows.
//!
//! The specified columns of a row belong together, like the id and the title of a board's last topic. So an UPDATE writes
//! either all of them or none.

use super::orphans::Orphan;
use crate::engines::audit::history::order::has_pseudonym;
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::undo::planning::target::UndoTarget;
use crate::engines::audit::undo::planning::write::UndoWrite;
use crate::engines::audit::undo::reading::later_entries::LaterEntries;
use crate::engines::audit::undo::reading::packed_row::PackedRow;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// The rows that keep their later values. A row stays here for the older transactions of a context, whose logged values
/// could equal the live ones by chance.
#[derive(Default)]
pub struct KeptRows(HashSet<(Oid, PackedRow)>);

impl KeptRows {
    /// Avoids the reference to a parent that is gone, if the caller has specified its column.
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

    /// Removes the specified columns from the UPDATE of each row of one table in which one of them has changed since.
    pub fn keep_changed(&mut self, later: &LaterEntries, writes: &mut [UndoWrite]) {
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
            if self.0.contains(&row(&write.expected))
                || own.iter().any(|name| differs(target, write, name))
            {
                kept.push(write);
            } else if !own.is_empty() && own.len() < target.keep_later.len() {
                undecided.push(write);
            }
        }
        // A write has no logged value for the columns that its transaction left unchanged.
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
            let (named, others): (Vec<_>, Vec<_>) = write
                .columns
                .iter()
                .cloned()
                .partition(|name| is_named(name));
            write.kept = named;
            write.columns = others.into();
            write.expected = write.expected.filter(|name, _| !is_named(name));
            write.wanted = write.wanted.filter(|name, _| !is_named(name));
        }
    }
}

/// Checks whether a written column has changed since, or one of its logged values is the id of an erased person.
fn differs(target: &UndoTarget, write: &UndoWrite, name: &str) -> bool {
    write.wanted.get(name).is_some_and(has_pseudonym)
        || write.expected.get(name).is_some_and(|value| {
            has_pseudonym(value)
                || !target.is_converted(name) && !target.has_value(&write.live, name, value)
        })
}
