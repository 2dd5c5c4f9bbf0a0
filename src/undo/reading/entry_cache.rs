//! Keeps the *entries* (rows of the audit log) of small transactions during a revert, which needs
//! each transaction once for its overview, and again in each attempt.
//!
//! If an erasure rewrites an entry that is kept here, `used_entries.rs` fails the call.

use super::entries::{self, UndoEntry};
use crate::engines::audit::layout::EntryLayout;
use crate::pg::limited::MB;
use std::cell::{Cell, RefCell};
use std::collections::HashMap;

const MOST_BYTES: usize = 32 * MB;
/// For a larger transaction, the queries are cheap beside the work on its rows.
const MOST_ENTRIES: usize = 100;
/// The estimated size of an entry without its values.
const ENTRY_BYTES: usize = 512;

pub struct EntryCache {
    /// An entry and all entries of its transaction, by the id of that entry.
    transactions: RefCell<HashMap<String, (UndoEntry, Vec<UndoEntry>)>>,
    free_bytes: Cell<usize>,
}

impl EntryCache {
    pub fn new() -> EntryCache {
        EntryCache {
            free_bytes: Cell::new(MOST_BYTES),
            transactions: RefCell::default(),
        }
    }

    /// Works like [`entries::by_id`].
    pub fn by_id(&self, layout: &EntryLayout, id: &str) -> Option<UndoEntry> {
        let kept = self.transactions.borrow().get(id).map(|one| one.0.clone());
        kept.or_else(|| entries::by_id(layout, id))
    }

    /// Works like [`entries::of_transaction`].
    pub fn of_transaction(&self, layout: &EntryLayout, named: &UndoEntry) -> Vec<UndoEntry> {
        if let Some((_, kept)) = self.transactions.borrow().get(&named.id) {
            return kept.clone();
        }

        let all = entries::of_transaction(layout, &named.id);
        if all.len() <= MOST_ENTRIES {
            let bytes = ENTRY_BYTES + all.iter().map(bytes_of).sum::<usize>();
            if let Some(left) = self.free_bytes.get().checked_sub(bytes) {
                self.free_bytes.set(left);
                let kept = (named.clone(), all.clone());
                self.transactions
                    .borrow_mut()
                    .insert(named.id.clone(), kept);
            }
        }
        all
    }
}

fn bytes_of(entry: &UndoEntry) -> usize {
    let images = entry.old.iter().chain(&entry.new);
    let values = images.flat_map(|image| image.iter());
    let text: usize = values.map(|(name, value)| name.len() + value.len()).sum();
    ENTRY_BYTES + text
}
