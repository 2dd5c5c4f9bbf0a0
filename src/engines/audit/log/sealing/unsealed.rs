//! Lists what this transaction has to seal before it commits: its new entries and its orders to erase.
//!
//! The list only grows until the transaction ends, and a long one moves to a temporary file. Each item knows the
//! subtransaction that added it. After a rollback to a savepoint, the items of that subtransaction no longer count, and
//! items that they replaced count again.

use crate::attachment::argument;
use crate::engines::audit::log::hash::Hash;
use crate::engines::audit::log::personal::Secret;
use crate::engines::audit::log::stored_secrets::SaltSeed;
use crate::error;
use crate::pg::rows::spool::{self, Extent, Spool};
use crate::pg::transaction;
use pgrx::pg_sys::{Oid, TransactionId};
use rustc_hash::{FxBuildHasher, FxHashMap};
use serde::{Deserialize, Serialize};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;
use std::rc::Rc;

#[derive(Clone, Serialize, Deserialize)]
pub struct Item {
    pub log: Oid,
    pub chain: String,
    /// An order goes into the lane of its entries. Other items go into any.
    pub lane: Option<u8>,
    /// The key of the entry. An order or a note has none.
    pub entry: Option<String>,
    pub digest: Hash,
    pub secrets: Vec<Secret>,
    /// The source of all salts in `secrets`, if the seal is to be compact.
    pub seed: Option<SaltSeed>,
    /// The text of an order or a note.
    pub order: Option<String>,
}

/// Chains, each with the lanes that its orders need, in their order.
pub type LanesByChain = BTreeMap<String, Vec<u8>>;

impl Item {
    pub fn add_to(&self, wanted: &mut LanesByChain) {
        let lanes = match wanted.get_mut(&self.chain) {
            Some(lanes) => lanes,
            None => wanted.entry(self.chain.clone()).or_default(),
        };
        if let Some(lane) = self.lane {
            insert_sorted(lanes, lane);
        }
    }

    fn hashes(&self) -> impl Iterator<Item = u32> {
        let secrets = self.secrets.iter();
        secrets.filter_map(|secret| secret.person.as_deref().map(short_hash))
    }
}

/// The number of items that are written, read and passed on together.
pub const BATCH_SIZE: usize = 1024;

/// `PORTION` items in the temporary file.
struct SpilledBatch {
    extent: Extent,
    /// Sorted hashes of the people whom the items name. They spare an erasure most of the reading.
    people: Box<[u32]>,
}

#[derive(Default)]
struct UnsealedItems {
    transaction: Option<TransactionId>,
    logs: Vec<u32>,
    spool: Option<Spool>,
    spilled: Vec<SpilledBatch>,
    /// The items that follow the spilled ones.
    items: Vec<(TransactionId, Rc<Item>)>,
    /// Later versions of entries, by log and key.
    replaced: FxHashMap<Oid, FxHashMap<String, Vec<(TransactionId, Rc<Item>)>>>,
    /// A log, and the length that the list had when the log's items were sealed ahead of the commit.
    sealed: Vec<(TransactionId, (Oid, usize))>,
    /// People who were erased from a log in this transaction. Entries that follow may still name them.
    erased: Vec<(TransactionId, (Oid, String))>,
    /// The chains of the spilled items, by log.
    chains: FxHashMap<Oid, LanesByChain>,
}

backend_state! {
    static BUFFER: RefCell<UnsealedItems> = RefCell::default();
}

/// Starts the list of the running transaction. Returns false if it has one.
pub fn begin() -> bool {
    transaction::current_subtransaction();
    BUFFER.with_borrow_mut(|buffer| {
        let is_first = buffer.transaction != transaction::id();
        if is_first {
            *buffer = UnsealedItems {
                transaction: transaction::id(),
                ..UnsealedItems::default()
            };
        }
        is_first
    })
}

/// Adds items to the list that `begin` has started.
pub fn add(items: impl IntoIterator<Item = Item>) {
    write(|buffer, by| {
        for item in items {
            insert_sorted(&mut buffer.logs, item.log.to_u32());
            buffer.items.push((by, item.into()));
        }
        if buffer.items.len() > (spool::work_mem() / 64).min(64 * BATCH_SIZE) {
            buffer.spill();
        }
    });
}

/// Replaces the item of the same entry.
pub fn replace(item: Item) {
    write(|buffer, by| {
        let entries = buffer.replaced.entry(item.log).or_default();
        entries
            .entry(item.entry.clone().unwrap_or_default())
            .or_default()
            .push((by, item.into()));
    });
}

pub fn record_erased_person(log: Oid, person: &str) {
    write(|buffer, by| buffer.erased.push((by, (log, person.to_owned()))));
}

/// Notes that the log's items so far have their seals.
pub fn mark_sealed(log: Oid) {
    write(|buffer, by| {
        let length = buffer.spilled.len() * BATCH_SIZE + buffer.items.len();
        buffer.sealed.push((by, (log, length)));
    });
}

impl UnsealedItems {
    fn spill(&mut self) {
        let spool = self.spool.get_or_insert_with(Spool::create);
        while let Some(batch) = self.items.get(..BATCH_SIZE) {
            let stored: Vec<_> = batch
                .iter()
                .map(|(by, item)| (by.into_inner(), &**item))
                .collect();
            let extent = spool.append(argument::write(&stored).as_bytes());
            let mut people = BTreeSet::new();
            for (_, item) in self.items.drain(..BATCH_SIZE) {
                item.add_to(self.chains.entry(item.log).or_default());
                people.extend(item.hashes());
            }
            self.spilled.push(SpilledBatch {
                extent,
                people: people.into_iter().collect(),
            });
        }
    }

    /// Returns the length of the list up to which the log's items have their seals.
    fn sealed_length(&self, log: Oid) -> usize {
        let own = not_rolled_back(&self.sealed).filter(|(table, _)| *table == log);
        own.map(|(_, length)| *length).max().unwrap_or(0)
    }

    /// Returns the log's items in a spilled portion, or behind the last one. `wanted` keeps those that name a subject with
    /// one of these sorted hashes.
    fn batch(&self, number: usize, log: Oid, wanted: Option<&[u32]>) -> Vec<Rc<Item>> {
        let items = match self.spilled.get(number).zip(self.spool.as_ref()) {
            None => &self.items,
            Some((spilled, _))
                if wanted.is_some_and(|wanted| !overlap(wanted, &spilled.people)) =>
            {
                return Vec::new();
            }
            Some((spilled, spool)) => {
                let stored: Vec<(u32, Item)> = serde_json::from_slice(&spool.read(spilled.extent))
                    .unwrap_or_else(|_| error::raise(error::audit::unreadable_spool()));
                &stored
                    .into_iter()
                    .map(|(by, item)| (TransactionId::from_inner(by), Rc::new(item)))
                    .collect::<Vec<_>>()
            }
        };
        let start = self.sealed_length(log).saturating_sub(number * BATCH_SIZE);
        let replaced = self.replaced.get(&log);
        let latest = |item: &Item| not_rolled_back(replaced?.get(item.entry.as_ref()?)?).last();
        not_rolled_back(items.get(start..).unwrap_or_default())
            .filter(|item| item.log == log)
            .map(|item| latest(item).unwrap_or(item))
            .filter(|item| {
                wanted.is_none_or(|wanted| item.hashes().any(|hash| overlap(&[hash], wanted)))
            })
            .cloned()
            .collect()
    }
}

fn insert_sorted<T: Ord>(set: &mut Vec<T>, value: T) {
    if let Err(index) = set.binary_search(&value) {
        set.insert(index, value);
    }
}

/// Checks whether two sorted lists share a value.
fn overlap(one: &[u32], other: &[u32]) -> bool {
    if one.len() > other.len() {
        return overlap(other, one);
    }
    one.iter().any(|hash| other.binary_search(hash).is_ok())
}

fn short_hash(person: &str) -> u32 {
    FxBuildHasher.hash_one(person) as u32
}

/// Returns the logs that have items, in their order.
pub fn logs() -> Vec<u32> {
    read(|buffer| buffer.logs.clone())
}

/// Returns the items of a log that still have to be sealed, in their order.
pub fn batches(log: Oid) -> impl Iterator<Item = Vec<Rc<Item>>> {
    let numbers = 0..=read(|buffer| buffer.spilled.len());
    numbers.map(move |number| read(|buffer| buffer.batch(number, log, None)))
}

/// As [`batches`], with the items that name one of the subjects. Rarely, another item is among them.
pub fn batches_with_owners(log: Oid, subjects: &[&str]) -> impl Iterator<Item = Vec<Rc<Item>>> {
    let sorted: BTreeSet<_> = subjects.iter().copied().map(short_hash).collect();
    let hashes: Vec<_> = sorted.into_iter().collect();
    let numbers = 0..=read(|buffer| buffer.spilled.len());
    numbers.map(move |number| read(|buffer| buffer.batch(number, log, Some(&hashes))))
}

/// Returns the chains of the log's items.
pub fn wanted(log: Oid) -> LanesByChain {
    read(|buffer| {
        let mut chains = match buffer.chains.get(&log) {
            Some(chains) if buffer.sealed_length(log) < buffer.spilled.len() * BATCH_SIZE => {
                chains.clone()
            }
            _ => LanesByChain::new(),
        };
        for item in buffer.batch(buffer.spilled.len(), log, None) {
            item.add_to(&mut chains);
        }
        chains
    })
}

/// Returns the log's entries that wait for their seals, by key.
pub fn entries(log: Oid) -> FxHashMap<String, Rc<Item>> {
    batches(log)
        .flatten()
        .filter_map(|item| Some((item.entry.clone()?, item)))
        .collect()
}

pub fn erased(log: Oid) -> BTreeSet<String> {
    read(|buffer| {
        not_rolled_back(&buffer.erased)
            .filter(|(table, _)| *table == log)
            .map(|(_, person)| person.clone())
            .collect()
    })
}

/// Forgets everything: it is sealed.
pub fn clear() {
    if let Some(spool) = BUFFER.take().spool {
        spool.close();
    }
}

/// Leaves out what was rolled back.
fn not_rolled_back<T>(all: &[(TransactionId, T)]) -> impl Iterator<Item = &T> {
    let by_subtransaction = all.chunk_by(|a, b| a.0 == b.0);
    by_subtransaction
        .filter(|notes| !transaction::is_rolled_back(notes[0].0))
        .flatten()
        .map(|(_, buffer)| buffer)
}

fn write(write: impl FnOnce(&mut UnsealedItems, TransactionId)) {
    let by = transaction::current_subtransaction();
    BUFFER.with_borrow_mut(|buffer| write(buffer, by));
}

/// Reads the notes of the running transaction; one that was rolled back may have left others.
fn read<T: Default>(read: impl FnOnce(&UnsealedItems) -> T) -> T {
    BUFFER.with_borrow(|buffer| {
        let is_current = buffer.transaction.is_some() && buffer.transaction == transaction::id();
        if is_current {
            read(buffer)
        } else {
            T::default()
        }
    })
}
