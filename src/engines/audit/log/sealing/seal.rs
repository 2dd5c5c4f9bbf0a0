//! Seals the rows (entries) of an audit log. Each gets a row in `<log>_seal` with the next number
//! of its chain, and a hash that covers the entry and the previous seal. An [`Item`] is an entry,
//! note or erasure record that is hashed but not yet sealed.
//!
//! Sealing entries is normally the last work of a transaction, so its chains are locked only
//! briefly. It runs in the pre-commit callback, where no user-defined code may run. If a side table
//! has such code, as in a trigger, sealing is instead the last stage of the extension's deferred
//! trigger.
//!
//! Terms:
//! - side tables: `<log>_seal` and `<log>_head`, which store the hash chains
//! - note: metadata in the log's hash chain `~notes`, such as a rename
//! - erasure record: a sealed list of the personal values that an erasure removed
//! - lane: one of a chain's parallel subchains, which let transactions commit concurrently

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
use std::mem::DropGuard;

backend_state! {
    /// The qualified names of the log and side tables that the extension is currently erasing from
    /// or pruning. Their triggers allow UPDATE and DELETE meanwhile.
    static CHANGING: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Checks whether [`with_changes_allowed`] is running for this log or side table, so that its
/// trigger must allow UPDATE and DELETE.
pub fn is_changing(table: &str) -> bool {
    CHANGING.with_borrow(|tables| tables.iter().any(|changing| changing == table))
}

/// Runs `work` as the log's owner, and lets it update and delete rows of the log and its side
/// tables, which their triggers otherwise reject.
pub fn with_changes_allowed<T>(log: &Log, work: impl FnOnce() -> T) -> T {
    // A table that was rewritten after the transaction's snapshot looks empty, so an erasure would
    // miss its rows. Raise an error then. READ COMMITTED needs no check, because each writing
    // statement takes its snapshot after its locks.
    if snapshot::is_repeatable_read() {
        rewrite::require_not_rewritten(&log.tables());
    }

    attach_side_tables_once(log);
    let tables = vec![log.name(), log.seal.clone(), log.head.clone()];
    let _restore = DropGuard::new(CHANGING.replace(tables), |before| CHANGING.set(before));
    log.owner_switch().run(work)
}

fn attach_side_tables_once(log: &Log) {
    if !log.is_attached.replace(true) {
        log.attach_side_tables();
    }
}

/// Generates random salts for an entry's personal values, and hashes the entry.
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

/// Hashes the JSON text of an erasure record or note, to be sealed in the chain or lane `name`.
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

/// Checks whether both side tables have rows. If not, a dump's data may still be restored into
/// them, and would conflict with a note that is written now.
pub fn is_in_use(log: &Log) -> bool {
    let sql = log.sql(statements::IS_IN_USE);
    Snapshot::Latest.run(|| log.owner_switch().run(|| query::values::<bool>(&sql, &[]))) == [true]
}

/// Seals a note immediately, which locks `~notes` until the transaction ends. Does nothing on a
/// logical replica.
pub fn write_note(log: &Log, event: NoteEvent) {
    if !is_replica(log) {
        let item = text_item(log, note::CHAIN, argument::write(&Note::new(log, event)));
        seal(log, &[item], Some(transaction::start()));
        // Functions such as `audit_history()` cache the notes, so make all sessions reload them.
        invalidation::invalidate_table(log.table);
    }
}

/// Blocks other transactions from writing notes until this one ends. Does nothing if the log has no
/// seals yet, or is a logical replica.
pub fn lock_notes(log: &Log) {
    let wanted = LanesByChain::from([(note::CHAIN.to_owned(), [1].into())]);
    if is_in_use(log) && !is_replica(log) {
        with_locked_heads(log, wanted, |_| ());
    }
}

/// Buffers the items, to be sealed just before the transaction commits.
pub fn at_commit(log: &Log, items: impl IntoIterator<Item = Item>) {
    begin();
    unsealed::add(items);
    defer_owners_code(log);
}

/// Called after DDL. If the transaction has written entries to the log `table` and then added a
/// trigger or other user-defined code to a side table, moves sealing to the deferred trigger.
pub fn follow_side_tables(table: Oid) {
    if unsealed::logs().contains(&table.to_u32())
        && let Ok(log) = Log::look_up(table)
    {
        defer_owners_code(&log);
    }
}

/// Schedules sealing in the deferred trigger if a side table has user-defined code in a trigger,
/// default or constraint. The check locks the side tables, so no other transaction can add any.
fn defer_owners_code(log: &Log) {
    if !log.sides.into_iter().flatten().all(direct_table::is_plain) {
        deferred::at_commit(Stage::Seals, seal_all_buffered);
    }
}

/// Stores that this transaction has erased `person`, so that they are also erased from the entries
/// that it writes later.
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

/// Immediately seals the items that this transaction has buffered for the log.
pub fn seal_buffered(log: &Log) {
    begin();
    with_locked_heads(log, unsealed::needed_lanes(log.table), |heads| {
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

/// Seals the items immediately. `written_at` is `None` if the time of the entries is unknown, as
/// for rows that existed before their table became a log.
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
