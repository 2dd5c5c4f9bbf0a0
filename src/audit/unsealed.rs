//! Lists what this transaction has to seal before it commits: its new entries and its orders to erase.
//!
//! The list only grows until the transaction ends. Each item knows the subtransaction that added it. After a rollback
//! to a savepoint, the items of that subtransaction no longer count, and items that they replaced count again.

use super::hash::Hash;
use super::personal::Secret;
use crate::pg::transaction;
use crate::spec;
use pgrx::pg_sys::{Oid, TransactionId};
use rustc_hash::FxHashMap;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

#[derive(Clone)]
pub struct Item {
    pub log: Oid,
    pub chain: String,
    /// The key of the entry. An order to erase has none.
    pub entry: Option<String>,
    pub digest: Hash,
    pub secrets: Vec<Secret>,
    /// The text of an order to erase.
    pub order: Option<String>,
}

impl Item {
    pub fn names(&self, person: &str) -> bool {
        self.secrets.iter().any(|secret| secret.is_of(person))
    }

    /// Returns the secrets as the table of seals has them.
    pub fn secrets_text(&self) -> Option<String> {
        (!self.secrets.is_empty()).then(|| spec::write(&self.secrets))
    }
}

#[derive(Default)]
struct Noted {
    transaction: Option<TransactionId>,
    items: Vec<(TransactionId, Rc<Item>)>,
    /// People who were erased in this transaction. Entries that follow may still name them.
    erased: Vec<(TransactionId, String)>,
}

thread_local! {
    static NOTED: RefCell<Noted> = RefCell::default();
}

/// Notes items to be sealed. An item about the same entry replaces the one before. Returns whether it is the first note
/// of the transaction.
pub fn note(items: impl IntoIterator<Item = Item>, erased: Option<&str>) -> bool {
    let by = transaction::current();
    NOTED.with_borrow_mut(|noted| {
        let is_first = noted.transaction != transaction::id();
        if is_first {
            *noted = Noted {
                transaction: transaction::id(),
                ..Noted::default()
            };
        }
        noted
            .items
            .extend(items.into_iter().map(|item| (by, item.into())));
        noted
            .erased
            .extend(erased.map(|person| (by, person.to_owned())));
        is_first
    })
}

/// Returns the logs that have items.
pub fn logs() -> BTreeSet<u32> {
    read(|noted| {
        noted
            .items
            .iter()
            .map(|(_, item)| item.log.to_u32())
            .collect()
    })
}

/// Returns the items of a log that still have to be sealed, in their order.
pub fn of(log: Oid) -> Vec<Rc<Item>> {
    read(|noted| {
        let mut items: Vec<Rc<Item>> = Vec::new();
        let mut places: FxHashMap<&str, usize> = FxHashMap::default();
        for (_, item) in standing(&noted.items).filter(|(_, item)| item.log == log) {
            let place = item
                .entry
                .as_deref()
                .map(|entry| *places.entry(entry).or_insert(items.len()));
            match place {
                Some(place) if place < items.len() => items[place] = item.clone(),
                _ => items.push(item.clone()),
            }
        }
        items
    })
}

/// Returns the keys of the log's entries that wait for their seals.
pub fn entries(log: Oid) -> BTreeSet<String> {
    of(log)
        .iter()
        .filter_map(|item| item.entry.clone())
        .collect()
}

pub fn erased() -> BTreeSet<String> {
    read(|noted| {
        standing(&noted.erased)
            .map(|(_, person)| person.clone())
            .collect()
    })
}

/// Forgets everything: it is sealed.
pub fn clear() {
    NOTED.take();
}

/// Leaves out what was rolled back.
fn standing<T>(all: &[(TransactionId, T)]) -> impl Iterator<Item = &(TransactionId, T)> {
    let by_subtransaction = all.chunk_by(|a, b| a.0 == b.0);
    by_subtransaction
        .filter(|notes| !transaction::is_rolled_back(notes[0].0))
        .flatten()
}

/// Reads the notes of the running transaction; one that was rolled back may have left others.
fn read<T: Default>(read: impl FnOnce(&Noted) -> T) -> T {
    NOTED.with_borrow(|noted| {
        let is_current = noted.transaction.is_some() && noted.transaction == transaction::id();
        if is_current {
            read(noted)
        } else {
            T::default()
        }
    })
}
