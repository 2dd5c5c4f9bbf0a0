//! Finds the rows that were deleted after the undone transaction. They stay deleted.
//!
//! A logged DELETE with the key of a missing row is not proof enough. Product `b` may have become
//! `z`, before another product `b` was inserted and deleted. So the search follows all later key
//! changes, and a row counts as deleted only if they lead to a DELETE and to no existing row. It
//! ignores the order of the audit entries, which nested statements and swapped keys make
//! unreliable.

use super::live_rows;
use crate::engines::audit::Operation;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::write::UndoWrite;
use crate::undo::reading::entries::{self, LoggedTransaction};
use crate::undo::reading::later_entries::LaterEntries;
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};

/// The rows that stay deleted, carried from one undone transaction of a request to the next older
/// one, each under its key of that time. Suppose that an import deleted a voucher and reinserted it
/// in a second transaction, and redeeming it then deleted it. Without this set, undoing the first
/// transaction would restore the voucher.
#[derive(Default)]
pub struct DeletedRows(HashSet<(Oid, String)>);

impl DeletedRows {
    /// Sets `is_deleted_since` in each planned write whose row was deleted after the undone
    /// transaction. `writes` belong to one table, and locking must already have shown which rows
    /// are missing.
    pub fn mark(&mut self, later: &LaterEntries, writes: &mut [UndoWrite]) {
        let target = later.target;
        let missing: HashSet<_> = writes
            .iter()
            .filter(|write| write.is_missing())
            .filter(|write| !live_rows::only_touches_missing_row(target, write))
            .map(|write| target.key_text(&write.expected))
            .collect();
        if missing.is_empty() && self.0.is_empty() {
            return;
        }

        let deleted = deleted_keys(later, missing);
        let row = |image: &PackedRow| (target.table.oid, target.key_text(image));
        for write in writes.iter_mut() {
            pgrx::check_for_interrupts();
            let key = match write.operation {
                Operation::Insert => row(&write.wanted),
                _ => row(&write.expected),
            };
            let is_known = self.0.remove(&key);
            if write.is_missing() {
                write.is_deleted_since = deleted.contains(&key.1);
            } else if is_known {
                write.is_deleted_since = true;
                // This call has already undone a newer transaction, and left this row deleted. A
                // row that has its key now is a different one, so discard the values read from it.
                write.live = PackedRow::default();
            }
        }

        // Remember each row that stays deleted under the key that it had before this transaction,
        // since the next transaction to undo is older. This needs its own loop: if two rows swapped
        // keys, the key stored for one would be mistaken for that of the other.
        for write in writes {
            if write.is_deleted_since {
                self.0.insert(row(write.row()));
            } else {
                self.0.remove(&row(write.row()));
            }
        }
    }
}

/// Returns a set that contains each of the `missing` keys whose row the log shows as deleted.
fn deleted_keys(later: &LaterEntries, missing: HashSet<String>) -> HashSet<String> {
    let LaterEntries { target, table, .. } = *later;
    let mut deleted = Vec::new();
    let mut new_keys = Vec::new();
    let mut former_keys = HashMap::<String, Vec<String>>::new();

    let mut seen = missing.clone();
    let mut pending = missing;
    while !pending.is_empty() {
        let keys = std::mem::take(&mut pending);
        let since = Some(later.first);
        entries::each_of_rows(later.layout, table, &keys, since, &mut |entry| {
            let moment = entry.moment.unwrap_or(later.first);
            let images = table.change_with_current_names([entry.old, entry.new], moment);
            let [old, new] = images.map(|image| target.key_of(&image.unwrap_or_default()));
            let key = target.key_text(&old);
            let is_own = LoggedTransaction::of(&entry.origin).as_ref() == Some(later.transaction);
            if is_own || old.is_empty() || !keys.contains(&key) {
                return;
            }

            if entry.operation == Operation::Delete {
                deleted.push(key);
            } else if !new.is_empty() && new != old {
                let new = old.with(&new);
                let new_key = target.key_text(&new);
                former_keys.entry(new_key.clone()).or_default().push(key);
                if seen.insert(new_key.clone()) {
                    pending.insert(new_key);
                    new_keys.push(new);
                }
            }
        });
    }

    let new_keys: Vec<_> = new_keys.iter().collect();
    let mut live = Vec::new();
    target.each_image(&new_keys, &target.key, "", &mut |index, _| {
        live.push(target.key_text(new_keys[index]))
    });
    &with_former_keys(deleted, &former_keys) - &with_former_keys(live, &former_keys)
}

/// Returns the keys, and every key from which a chain of key changes leads to one of them.
fn with_former_keys(
    mut keys: Vec<String>,
    former_keys: &HashMap<String, Vec<String>>,
) -> HashSet<String> {
    let mut all = HashSet::new();
    while let Some(key) = keys.pop() {
        if all.insert(key.clone()) {
            keys.extend(former_keys.get(&key).into_iter().flatten().cloned());
        }
    }
    all
}
