//! Applies `table.*` in the argument `keep_later`: a conflicting row of that table *stays* as it
//! is, and so do the rows that depend on it. A *write* is the statement that would revert one row.
//!
//! An import inserts `orders`, and their `items` in a second transaction. Order 7 is then shipped.
//! The undo begins with the newer transaction, so it has deleted the items when it finds that order
//! 7 stays. The call therefore rolls back and starts again with what it has learned, until no
//! further row stays. The sets in [`StayingRows`] only grow, so that this ends.

use super::erased::{new_parent, parent_of};
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::undo::planning::target::{UndoRowId, UndoTarget};
use crate::engines::audit::undo::planning::write::UndoWrite;
use crate::engines::audit::undo::reading::later_entries::LaterEntries;
use crate::engines::audit::undo::reading::packed_row::PackedRow;
use crate::engines::audit::undo::writing::writer::UndoWriter;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

#[derive(Default)]
pub struct StayingRows {
    rows: HashSet<UndoRowId>,
    /// The parent keys, each with its table, whose DELETE does not run, such as `{id: 7}` in
    /// `orders`. The rows that reference them are not deleted either.
    undeleted: HashSet<(Oid, PackedRow)>,
    /// The parent keys, each with its table, that the undo does not restore. References to them are
    /// not restored either: if a new order has taken the id 7, it must not receive the items of the
    /// deleted order 7.
    unrestored: HashSet<(Oid, PackedRow)>,
    /// The matches that must not return, because one of their two choices stays.
    matches: HashSet<(Oid, PackedRow)>,
    /// The columns that identify the `matches` of each table.
    match_columns: HashSet<(Oid, Vec<String>)>,
    /// Something was added that the writes which have already run did not respect.
    pub needs_repeat: bool,
}

impl StayingRows {
    pub fn add(&mut self, rows: impl IntoIterator<Item = UndoRowId>) {
        for row in rows {
            self.needs_repeat |= self.rows.insert(row);
        }
    }

    pub fn has_row_of(&self, table: Oid) -> bool {
        self.rows.iter().any(|row| row.table == table)
    }

    /// Removes and returns the writes of the rows that stay, and of their descendants.
    pub fn take_writes(&mut self, writer: &mut UndoWriter) -> Vec<UndoWrite> {
        let mut taken = Vec::new();
        if self.rows.is_empty() && self.matches.is_empty() {
            return taken;
        }
        loop {
            pgrx::check_for_interrupts!();
            let mut writes = std::mem::take(&mut writer.writes);
            let level: Vec<_> = writes
                .extract_if(.., |write| self.includes(writer, write))
                .collect();
            writer.writes = writes;
            if level.is_empty() {
                return taken;
            }

            for write in level {
                self.add_write(writer, &write);
                taken.push(write);
            }
        }
    }

    fn includes(&self, writer: &UndoWriter, write: &UndoWrite) -> bool {
        let target = &writer.targets[write.table];
        let is_listed = ids(target, write).any(|id| self.rows.contains(&id));
        let is_ended_match = self.match_columns.iter().any(|(table, columns)| {
            write.operation == Operation::Insert
                && target.relatives.contains(table)
                && self
                    .matches
                    .contains(&(*table, write.wanted.project(columns)))
        });

        let mut keys = writer
            .keys
            .iter()
            .filter(|key| key.child_target == Some(write.table));
        let follows_parent = keys.any(|key| {
            let (parents, parent) = if write.operation == Operation::Delete {
                (
                    &self.undeleted,
                    parent_of(key, |name| write.expected.get(name)),
                )
            } else {
                (&self.unrestored, new_parent(key, write))
            };
            parent.is_some_and(|parent| parents.contains(&(key.constraint.referenced, parent)))
        });
        is_listed || is_ended_match || follows_parent
    }

    /// Records that `write` does not run, so that the writes which depend on it do not run either.
    pub fn add_write(&mut self, writer: &UndoWriter, write: &UndoWrite) {
        let target = &writer.targets[write.table];
        self.add(ids(target, write));
        self.add_choice(writer, write, &write.live);

        let parents = match write.operation {
            Operation::Delete => &mut self.undeleted,
            _ => &mut self.unrestored,
        };
        for key in &writer.keys {
            if key.parent_target == Some(write.table) && write.changes(&key.parent_columns) {
                let values = write.live.with(write.row()).project(&key.parent_columns);
                let parent = (key.constraint.referenced, target.stable_values(&values));
                self.needs_repeat |= parents.insert(parent);
            }
        }
    }

    /// Finds the choices among one table's `writes` that `keep_later` leaves deleted, or with their
    /// later answer, and keeps their matches from returning.
    pub fn add_kept_choices(
        &mut self,
        writer: &UndoWriter,
        later: &LaterEntries,
        writes: &[UndoWrite],
    ) {
        let mut sources = writer.consent_sources_of(&writes[0]);
        let Some(source) = sources.find(|one| one.rule.matches.is_some()) else {
            return;
        };
        let target = later.target;
        let deleted = later.deleted_rows(writes);
        for write in writes {
            let stays_deleted =
                write.is_deleted_since && (target.keeps_deletions || target.keeps_rows);
            if stays_deleted
                || write
                    .kept
                    .iter()
                    .any(|name| source.rule.inputs.contains(name))
            {
                let row = deleted.get(&target.key_text(&write.expected));
                self.add_choice(writer, write, row.unwrap_or(&write.live));
            }
        }
    }

    /// If `write` belongs to the choices table of a mutual choice, such as `swipes`, prevents the
    /// undo from reinserting the match of the two people. `row` supplies their ids, which the write
    /// of an UPDATE may lack.
    fn add_choice(&mut self, writer: &UndoWriter, write: &UndoWrite, row: &PackedRow) {
        for source in writer.consent_sources_of(write) {
            let Some((table, columns)) = &source.rule.matches else {
                continue;
            };
            self.match_columns.insert((*table, columns.clone()));
            for pair in source.match_keys(&row.with(write.row())) {
                self.needs_repeat |= self.matches.insert((*table, pair));
            }
        }
    }
}

/// Returns the row's identity before and after the write. If the write reverts a change of the
/// primary key, newer transactions know the row by the first, and older ones by the second.
fn ids(target: &UndoTarget, write: &UndoWrite) -> impl Iterator<Item = UndoRowId> {
    let images = [&write.expected, &write.wanted].into_iter();
    images
        .filter(|image| !image.is_empty())
        .map(|image| target.id_of(image))
}
