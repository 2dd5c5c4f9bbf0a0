//! Seals entries. Each gets the next number of its chain, and a hash that covers it and the entry before it.
//!
//! Sealing is the last work of a transaction. It first locks the heads of its chains in a fixed order. So chains have
//! no gaps and no forks, and transactions that write to several chains do not deadlock.

use super::hash::{self, Hash};
use super::log::{Log, Row};
use super::personal::{digest, secrets};
use super::unsealed::{self, Item};
use crate::error;
use crate::pg::context::with_settings;
use crate::pg::transaction;
use pgrx::datum::{DatumWithOid, datetime_support};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use pgrx::spi::SpiClient;
use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap};
use std::ffi::CStr;
use std::panic::AssertUnwindSafe;
use std::rc::Rc;

thread_local! {
    /// The tables that the engine itself is changing.
    static CHANGING: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Checks whether the engine itself is changing this table.
pub fn is_changing(table: &str) -> bool {
    CHANGING.with_borrow(|tables| tables.iter().any(|changing| changing == table))
}

/// Runs `work` with the rights of the log's owner. It may change what the triggers of the log protect.
pub fn changing<T>(log: &Log, work: impl FnOnce() -> T) -> T {
    struct Restore(Vec<String>);
    impl Drop for Restore {
        fn drop(&mut self) {
            CHANGING.set(std::mem::take(&mut self.0));
        }
    }
    if !log.is_attached.replace(true) {
        log.attach_side_tables();
    }
    let tables = vec![log.name(), log.seal.clone(), log.head.clone()];
    let _restore = Restore(CHANGING.replace(tables));
    log.as_owner(work)
}

/// Makes an item of a row of the log.
pub fn item(log: &Log, row: Row, erasable: &[String]) -> Item {
    let secrets = secrets(&log.columns, &row.values, erasable);
    Item {
        log: log.table,
        chain: row.chain,
        entry: Some(row.key),
        digest: digest(&log.columns, &row.values, &secrets, &[]),
        secrets,
        order: None,
    }
}

/// Has the items sealed right before the transaction commits.
pub fn later(items: impl IntoIterator<Item = Item>) {
    if unsealed::note(items, None) {
        transaction::before_commit(seal_noted);
    }
}

/// Remembers a person who is erased, for entries that the transaction writes later.
pub fn note_erased(person: &str) {
    if unsealed::note([], Some(person)) {
        transaction::before_commit(seal_noted);
    }
}

fn seal_noted() {
    for table in unsealed::logs() {
        let table = Oid::from(table);
        // A log that the transaction has dropped has nothing to seal.
        if let Ok(log) = Log::look_up(table) {
            seal(&log, &unsealed::of(table), Some(datetime_support::now()));
        }
    }
    unsealed::clear();
}

/// Seals the items now. `written_at` is None for entries that no transaction of now wrote.
pub fn seal(log: &Log, items: &[Rc<Item>], written_at: Option<TimestampWithTimeZone>) {
    let work = || {
        Spi::connect_mut(|client| {
            if let ([item], Some(time)) = (items, written_at)
                && seal_one(log, client, item, time)
            {
                return;
            }
            seal_many(log, client, items, written_at);
        })
    };
    let name = log.name();
    changing(log, || {
        with_settings(&PLANNING, || {
            PgTryBuilder::new(AssertUnwindSafe(work))
                .catch_when(PgSqlErrorCode::ERRCODE_T_R_SERIALIZATION_FAILURE, |_| {
                    error::raise(error::audit::conflict(&name))
                })
                .execute();
        });
    });
}

/// The planner takes the table of heads for small and would read it from end to end, with the dead row of each commit.
const PLANNING: [(&CStr, &str); 1] = [(c"enable_seqscan", "off")];

/// Seals an item with one statement, in which PostgreSQL computes the hash. Returns false if the chain has no head yet.
fn seal_one(log: &Log, client: &mut SpiClient, item: &Item, time: TimestampWithTimeZone) -> bool {
    let arguments = [
        item.chain.as_str().into(),
        time.into(),
        item.entry.as_deref().into(),
        item.digest.to_vec().into(),
        item.secrets_text().into(),
        item.order.as_deref().into(),
    ];
    log.seal_one.execute(client, &arguments) == 1
}

fn seal_many(
    log: &Log,
    client: &mut SpiClient,
    items: &[Rc<Item>],
    written_at: Option<TimestampWithTimeZone>,
) {
    /// Seals are stored in portions, which bounds the memory for them.
    const PORTION: usize = 10_000;
    let mut chains: BTreeMap<&str, Vec<&Item>> = BTreeMap::new();
    for item in items {
        chains.entry(&item.chain).or_default().push(item);
    }
    let names: Vec<&str> = chains.keys().copied().collect();
    let mut heads = heads(log, client, &names);
    for (chain, items) in &chains {
        let mut head = heads.remove(*chain).unwrap_or_default();
        for portion in items.chunks(PORTION) {
            head = store(log, client, chain, head, portion, written_at);
        }
    }
}

/// The end of a chain: its size, and the hash of its last entry.
type Head = (i64, Hash);

/// Locks the heads of the chains, whose names are sorted.
fn heads(log: &Log, client: &mut SpiClient, chains: &[&str]) -> HashMap<String, Head> {
    // New heads come first, or two transactions that lock the others could wait for each other.
    if chains.len() > 1 {
        log.new_heads.execute(client, &[chains.to_vec().into()]);
    }
    let heads = lock(log, client, chains);
    if heads.len() == chains.len() {
        return heads;
    }
    log.new_heads.execute(client, &[chains.to_vec().into()]);
    lock(log, client, chains)
}

fn lock(log: &Log, client: &mut SpiClient, chains: &[&str]) -> HashMap<String, Head> {
    let mut heads = HashMap::new();
    log.heads.each(client, &[chains.to_vec().into()], |row| {
        heads.insert(row.value(1), (row.value(2), hash::from_bytes(row.bytes(3))));
    });
    heads
}

/// Stores the next seals of a chain. Returns its new head.
fn store(
    log: &Log,
    client: &mut SpiClient,
    chain: &str,
    before: Head,
    items: &[&Item],
    written_at: Option<TimestampWithTimeZone>,
) -> Head {
    let microseconds = written_at.map(|time| time.into_inner());
    let (mut size, mut hash) = before;
    let hashes = items.iter().map(|item| {
        size += 1;
        hash = hash::link(&hash, chain, size, microseconds, &item.digest);
        hash
    });
    let hashes: Vec<u8> = hashes.flatten().collect();
    let digests: Vec<u8> = items.iter().flat_map(|item| item.digest).collect();
    let texts = |text: fn(&Item) -> Option<String>| -> Vec<Option<String>> {
        items.iter().map(|item| text(item)).collect()
    };
    let arguments: [DatumWithOid; 9] = [
        chain.into(),
        before.0.into(),
        written_at.into(),
        Vec::from_iter(items.iter().map(|item| item.entry.as_deref())).into(),
        digests.into(),
        hashes.into(),
        texts(Item::secrets_text).into(),
        texts(|item| item.order.clone()).into(),
        hash.to_vec().into(),
    ];
    log.seals.execute(client, &arguments);
    (size, hash)
}
