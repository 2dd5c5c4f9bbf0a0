//! Seals entries. Each gets the next number of its chain, and a hash that covers it and the entry before it.
//!
//! Sealing is the last work of a transaction, so the heads of its chains are locked for a short time only. It runs in the
//! pre-commit callback, unless the owner has put code on a side table: then it is the last stage of the deferred trigger.

use super::heads::Heads;
use super::lane;
use super::unsealed::{self, Item, LanesByChain};
use crate::attachment::argument;
use crate::engines::audit::log::note::{self, Note, NoteEvent};
use crate::engines::audit::log::personal::{ErasableColumns, Salt, secrets};
use crate::engines::audit::log::proof::chain::text_digest;
use crate::engines::audit::log::{Log, LogRow, statements, stored_secrets};
use crate::pg::catalog::invalidation;
use crate::pg::direct::direct_table;
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot, snapshot};
use crate::pg::random;
use crate::pg::role_switch::RoleSwitch;
use crate::pg::transaction::deferred::{self, Stage};
use crate::pg::transaction::{self, rewrite};
use pgrx::pg_sys::{Oid, TimestampTz};
use std::cell::RefCell;

backend_state! {
    /// The tables that the engine itself is changing.
    static CHANGING: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Checks whether the engine itself is changing this table.
pub fn is_changing(table: &str) -> bool {
    CHANGING.with_borrow(|tables| tables.iter().any(|changing| changing == table))
}

/// Runs `work` with the rights of the log's owner. It may change what the triggers of the log protect.
pub fn with_changes_allowed<T>(log: &Log, work: impl FnOnce() -> T) -> T {
    // Under READ COMMITTED, each statement that writes takes its snapshot after its locks.
    if snapshot::is_repeatable_read() {
        rewrite::require_not_rewritten(&log.tables());
    }
    attach_side_tables_once(log);
    let tables = vec![log.name(), log.seal.clone(), log.head.clone()];
    let _restore = scopeguard::guard(CHANGING.replace(tables), |before| CHANGING.set(before));
    log.owner_switch().run(work)
}

fn attach_side_tables_once(log: &Log) {
    if !log.is_attached.replace(true) {
        log.attach_side_tables();
    }
}

/// Makes an item of a row of the log.
pub fn item(log: &Log, row: LogRow, erasable: &ErasableColumns) -> Item {
    let mut secrets = secrets(&log.columns, &row.values, erasable);
    let seed = (log.has_compact_seals && !secrets.is_empty()).then(random::bytes);
    if let Some(seed) = &seed {
        stored_secrets::derive_salts(seed, &mut secrets);
    } else {
        for secret in &mut secrets {
            secret.salt = Some(Salt(random::bytes()));
        }
    }
    Item {
        log: log.table,
        chain: row.chain,
        lane: None,
        entry: Some(row.key),
        digest: log.digest(&row.values, &secrets),
        secrets,
        seed,
        order: None,
    }
}

/// Makes an item of an order or a note, for the chain or lane with this name.
pub fn text_item(log: &Log, name: &str, text: String) -> Item {
    let (chain, lane) = lane::split(name);
    Item {
        log: log.table,
        chain: chain.to_owned(),
        lane: Some(lane),
        entry: None,
        digest: text_digest(&text),
        secrets: Vec::new(),
        seed: None,
        order: Some(text),
    }
}

/// Checks whether the log is a logical replica, which receives its seals from its publisher.
pub fn is_replica(log: &Log) -> bool {
    let subscribed = "SELECT true FROM pg_subscription_rel WHERE srrelid = $1";
    query::is_true(subscribed, &[log.table.into()])
}

/// Checks whether the log has seals. One without any can still take a dump's data, unless it gets a note.
pub fn is_in_use(log: &Log) -> bool {
    let sql = log.sql(statements::IS_IN_USE);
    Snapshot::Latest.run(|| log.owner_switch().run(|| query::values::<bool>(&sql, &[]))) == [true]
}

/// Seals a note now, unless the log is a replica.
pub fn write_note(log: &Log, event: NoteEvent) {
    if !is_replica(log) {
        let item = text_item(log, note::CHAIN, argument::write(&Note::new(log, event)));
        seal(log, &[item], Some(transaction::start()));
        // Readers of the past keep the notes in their caches.
        invalidation::invalidate_table(log.table);
    }
}

/// Keeps other transactions from sealing notes until this one ends.
pub fn lock_notes(log: &Log) {
    let wanted = LanesByChain::from([(note::CHAIN.to_owned(), [1].into())]);
    if is_in_use(log) && !is_replica(log) {
        with_locked_heads(log, wanted, |_| ());
    }
}

/// Has the items sealed right before the transaction commits.
pub fn at_commit(log: &Log, items: impl IntoIterator<Item = Item>) {
    begin();
    unsealed::add(items);
    defer_owners_code(log);
}

/// Follows a change of the side tables that comes after the transaction's entries.
pub fn follow_side_tables(table: Oid) {
    if unsealed::logs().contains(&table.to_u32())
        && let Ok(log) = Log::look_up(table)
    {
        defer_owners_code(&log);
    }
}

/// Keeps the owner's triggers, defaults and constraints out of the pre-commit callback. Locks the side tables, so that no other
/// transaction adds any.
fn defer_owners_code(log: &Log) {
    if !log.sides.into_iter().flatten().all(direct_table::is_plain) {
        deferred::at_commit(Stage::Seals, seal_all_buffered);
    }
}

/// Remembers a person who is erased, for entries that the transaction writes later.
pub fn record_erased_person(log: Oid, person: &str) {
    begin();
    unsealed::record_erased_person(log, person);
}

fn begin() {
    if unsealed::begin() {
        transaction::before_commit(|| {
            seal_all_buffered();
            unsealed::clear();
        });
    }
}

/// Seals what the transaction has written to the log so far.
pub fn seal_buffered(log: &Log) {
    begin();
    with_locked_heads(log, unsealed::wanted(log.table), |heads| {
        for item in unsealed::batches(log.table).flatten() {
            heads.append(&item, Some(transaction::start()));
        }
    });
    unsealed::mark_sealed(log.table);
}

fn seal_all_buffered() {
    for table in unsealed::logs() {
        let table = Oid::from(table);
        // A log that the transaction has dropped has nothing to seal.
        if let Ok(log) = Log::look_up(table) {
            seal_buffered(&log);
        }
    }
}

/// Seals the items now. `written_at` is None for entries that no transaction of now wrote.
pub fn seal(log: &Log, items: &[Item], written_at: Option<TimestampTz>) {
    let mut wanted = LanesByChain::new();
    for item in items {
        item.add_to(&mut wanted);
    }
    with_locked_heads(log, wanted, |heads| {
        for item in items {
            heads.append(item, written_at);
        }
    });
}

fn with_locked_heads(log: &Log, wanted: LanesByChain, work: impl FnOnce(&mut Heads)) {
    if wanted.is_empty() {
        return;
    }
    attach_side_tables_once(log);
    let mut heads = Heads::open(log);
    let is_plain = heads.is_plain();
    let write = || {
        heads.lock(log, wanted);
        work(&mut heads);
        heads.store();
    };
    if is_plain {
        RoleSwitch::unrestricted(log.owner).run(write)
    } else {
        as_owner(log.owner, write)
    }
}
