//! Searches the audit log for changes after the undone transaction, where comparing the current row
//! with the logged values cannot reveal them.
//!
//! That concerns *converted* columns, which a migration has given another type or replaced. It also
//! concerns the columns that the undone transaction left unchanged, but that stay together with
//! one that it changed.

use super::entries::{self, EntryPosition, LoggedTransaction, UndoEntry};
use crate::engines::audit::Operation;
use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::scope::ListedTable;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::UndoWrite;
use std::collections::{HashMap, HashSet};

pub struct LaterEntries<'a> {
    pub layout: &'a EntryLayout,
    pub table: &'a ListedTable,
    pub target: &'a UndoTarget,
    pub transaction: &'a LoggedTransaction,
    /// The time of the undone transaction's first audit entry for the table, in microseconds.
    pub first: i64,
}

impl LaterEntries<'_> {
    /// Allows an INSERT to be undone after a column such as `price` was converted. The logged price
    /// cannot be compared with the current one, so it is removed from `expected`, the values that a
    /// row to delete must have. If the log shows a later edit of the price, it stays and causes a
    /// conflict. `ids` are the row keys as the undone transaction's audit entries spell them.
    pub fn exempt_unchanged(&self, writes: &mut [UndoWrite], ids: Vec<String>) {
        let target = self.target;
        let mut deletes = HashMap::new();
        for write in writes
            .iter_mut()
            .filter(|one| one.operation == Operation::Delete)
        {
            deletes.insert(target.key_text(&write.expected), write);
        }
        if deletes.is_empty() {
            return;
        }

        // Add the log's spelling of a key only if it cannot be derived, as for an array key.
        let mut keys: HashSet<_> = deletes.keys().cloned().collect();
        let derived = entries::record_ids(self.table.oid, &keys);
        keys.extend(ids.into_iter().filter(|id| !derived.contains_key(id)));

        let since = self.layout.has_exact_times().then_some(self.first);
        let changed = self.changed_values(keys, since, &|name| target.is_converted(name));
        for (key, write) in deletes {
            write.expected = write.expected.filter(|name, _| {
                !target.is_converted(name) || changed.contains(&(key.clone(), name.to_owned()))
            });
        }
    }

    /// Returns the values with which later transactions last inserted or deleted the rows with these
    /// `keys`, by key as text.
    pub fn last_rows(
        &self,
        operation: Operation,
        keys: &HashSet<String>,
    ) -> HashMap<String, PackedRow> {
        let mut found = Vec::new();
        let mut add = |entry: UndoEntry| {
            let position = EntryPosition::of(&entry);
            let is_own = LoggedTransaction::of(&entry.origin).as_ref() == Some(self.transaction);
            if !is_own
                && entry.operation == operation
                && let Some(row) = entry.new.or(entry.old)
            {
                let row = self
                    .table
                    .with_current_names(row, entry.moment.unwrap_or(self.first));
                let key = self.target.key_text(&row);
                if keys.contains(&key) {
                    found.push((position, key, row));
                }
            }
        };
        if !keys.is_empty() {
            entries::each_of_rows(self.layout, self.table, keys, Some(self.first), &mut add);
        }

        found.sort();
        found.into_iter().map(|(_, key, row)| (key, row)).collect()
    }

    /// Returns the row key and the column name of each value that other transactions have changed
    /// from `since` on, and not changed back. `keys` selects the rows, and `is_wanted` the columns.
    pub fn changed_values(
        &self,
        keys: HashSet<String>,
        since: Option<i64>,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> HashSet<(String, String)> {
        let target = self.target;
        let mut counts = HashMap::<_, i64>::new();
        entries::each_of_rows(self.layout, self.table, &keys, since, &mut |entry| {
            let moment = entry.moment.unwrap_or(self.first);
            if LoggedTransaction::of(&entry.origin).as_ref() == Some(self.transaction) {
                return;
            }

            let [old, new] = self
                .table
                .change_with_current_names([entry.old, entry.new], moment);
            for (image, sign) in [(old, 1), (new, -1)] {
                let image = image.unwrap_or_default();
                let key = match &entry.key {
                    Some(key) if target.key_of(&image).is_empty() => key.clone(),
                    _ => target.key_text(&image),
                };
                for (name, value) in image.iter() {
                    if is_wanted(name) && keys.contains(&key) {
                        let cell = (key.clone(), name.to_owned());
                        *counts.entry((cell, value.to_owned())).or_default() += sign;
                    }
                }
            }
        });

        counts.retain(|_, count| *count != 0);
        counts.into_keys().map(|(cell, _)| cell).collect()
    }
}
