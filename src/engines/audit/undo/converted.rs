//! Lets an undo delete an inserted row although a migration has converted some of its columns since.
//!
//! Their live values cannot be compared with the logged ones. So the other entries of the row tell whether they have changed.

use super::entries::{self, TransactionName};
use super::target::UndoTarget;
use super::write::UndoWrite;
use crate::engines::audit::reading::layout::EntryLayout;
use crate::engines::audit::reading::scope::ListedTable;
use crate::engines::audit::recording::operation::Operation;
use std::collections::{HashMap, HashSet};

pub struct ConvertedTable<'a> {
    pub layout: &'a EntryLayout,
    pub table: &'a ListedTable,
    pub target: &'a UndoTarget,
    pub transaction: &'a TransactionName,
    /// The time of the transaction's first entry about the table.
    pub first: i64,
}

impl ConvertedTable<'_> {
    /// Exempts the unchanged values of the rows to delete from the comparison. `keys` are those of the transaction's entries.
    pub fn exempt_unchanged(&self, writes: &mut [UndoWrite], keys: Vec<String>) {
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
        let changed = self.changed_values(deletes.keys().cloned().chain(keys).collect());
        for (key, write) in deletes {
            write.expected = write.expected.filter(|name, _| {
                !target.is_converted(name) || changed.contains(&(key.clone(), name.to_owned()))
            });
        }
    }

    /// Returns the key and the column of each converted value that other transactions have changed, and not changed back.
    fn changed_values(&self, keys: HashSet<String>) -> HashSet<(String, String)> {
        let target = self.target;
        let mut counts = HashMap::<_, i64>::new();
        entries::each_of_rows(self.layout, self.table, &keys, &mut |entry| {
            let moment = entry.moment.unwrap_or(self.first);
            let is_own = TransactionName::of(&entry.origin).as_ref() == Some(self.transaction);
            if is_own || self.layout.has_exact_times() && moment < self.first {
                return;
            }
            let [old, new] = self
                .table
                .change_as_of_today([entry.old, entry.new], moment);
            for (image, sign) in [(old, 1), (new, -1)] {
                let image = image.unwrap_or_default();
                let key = match &entry.key {
                    Some(key) if target.key_of(&image).is_empty() => key.clone(),
                    _ => target.key_text(&image),
                };
                for (name, value) in image.iter() {
                    if target.is_converted(name) && keys.contains(&key) {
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
