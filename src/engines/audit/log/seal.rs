//! Seals entries. Each gets the next number of its chain, and a hash that covers it and the entry before it.
//!
//! Sealing is the last work of a transaction. It first locks the heads of its chains in a fixed order. So chains have
//! no gaps and no forks, and transactions that write to several chains do not deadlock.

use super::chain::order_digest;
use super::hash::{self, Hash};
use super::note::{self, Event, Note};
use super::personal::{Erasable, secrets};
use super::unsealed::{self, Item};
use super::{Log, Row};
use crate::attachment::argument;
use crate::error;
use crate::pg::catalog;
use crate::pg::context::with_settings;
use crate::pg::transaction;
use pgrx::PgRelation;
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
pub fn item(log: &Log, row: Row, erasable: &Erasable) -> Item {
    let secrets = secrets(&log.columns, &row.values, erasable);
    Item {
        log: log.table,
        chain: row.chain,
        entry: Some(row.key),
        digest: log.digest(&row.values, &secrets),
        secrets,
        order: None,
    }
}

/// Makes an item of an order or a note.
pub fn text_item(log: &Log, chain: String, text: String) -> Item {
    Item {
        log: log.table,
        chain,
        entry: None,
        digest: order_digest(&text),
        secrets: Vec::new(),
        order: Some(text),
    }
}

/// Seals a note now. A logical replica seals none: it receives those of its publisher.
pub fn note(log: &Log, event: Event) {
    let subscribed = "SELECT true FROM pg_subscription_rel WHERE srrelid = $1";
    if catalog::values::<bool>(subscribed, &[log.table.into()]).is_empty() {
        let item = text_item(
            log,
            note::CHAIN.to_owned(),
            argument::write(&Note::new(log, event)),
        );
        seal(log, &[item.into()], Some(datetime_support::now()));
    }
}

/// Seals a note about a recorded table, if the table's owner may write to the log.
pub fn note_of(table: &PgRelation, log: &Log, event: Event) {
    let arguments = [catalog::owner(table).into(), log.table.into()];
    if catalog::values::<bool>(
        "SELECT has_any_column_privilege($1, $2, 'INSERT')",
        &arguments,
    ) == [true]
    {
        note(log, event);
    }
}

/// Has the items sealed right before the transaction commits.
pub fn later(items: impl IntoIterator<Item = Item>) {
    begin();
    unsealed::add(items);
}

/// Remembers a person who is erased, for entries that the transaction writes later.
pub fn note_erased(log: Oid, person: &str) {
    begin();
    unsealed::note_erased(log, person);
}

fn begin() {
    if unsealed::begin() {
        transaction::before_commit(seal_noted);
    }
}

/// Seals what the transaction has written to the log so far.
pub fn seal_waiting(log: &Log) {
    begin();
    if let Some(chains) = unsealed::chains_of_portions(log.table) {
        let chains = Vec::from_iter(chains.iter().map(String::as_str));
        sealing(log, |client| drop(heads(log, client, &chains)));
    }
    for items in unsealed::portions(log.table, None) {
        seal(log, &items, Some(datetime_support::now()));
    }
    unsealed::note_sealed(log.table);
}

fn seal_noted() {
    for table in unsealed::logs() {
        let table = Oid::from(table);
        // A log that the transaction has dropped has nothing to seal.
        if let Ok(log) = Log::look_up(table) {
            seal_waiting(&log);
        }
    }
    unsealed::clear();
}

/// Seals the items now. `written_at` is None for entries that no transaction of now wrote.
pub fn seal(log: &Log, items: &[Rc<Item>], written_at: Option<TimestampWithTimeZone>) {
    sealing(log, |client| {
        if let ([item], Some(time)) = (items, written_at)
            && seal_one(log, client, item, time)
        {
            return;
        }
        seal_many(log, client, items, written_at);
    });
}

fn sealing(log: &Log, work: impl FnOnce(&mut SpiClient)) {
    let work = || Spi::connect_mut(work);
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
