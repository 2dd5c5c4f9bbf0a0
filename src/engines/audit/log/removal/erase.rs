//! Erases the logged values of subjects from an audit log. A subject is a person, or a row of an
//! audited table.
//!
//! The values and their salts are deleted. Their salted hashes (commitments) are retained, so every
//! hash still verifies, and without the salts they reveal nothing. An erasure record, which lists
//! those commitments, is appended to each affected hash chain. Entries are processed in batches,
//! and only their own seals are locked.
//!
//! Terms:
//! - entry: a row of an audit log
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - secret: an entry's erasable personal value, with its owner and salt

use super::subjects::{ErasureSubjects, FoundSeal};
use crate::attachment::argument;
use crate::engines::audit::log::personal::{self, ColumnBytes, Secret};
use crate::engines::audit::log::proof::chain::ErasureRecord;
use crate::engines::audit::log::sealing::seal;
use crate::engines::audit::log::sealing::unsealed::{self, BATCH_SIZE, Item};
use crate::engines::audit::log::{Log, note, statements, stored_secrets};
use crate::error;
use crate::pg::catalog::{quote_ident, quote_literal};
use crate::pg::context::{message_start, with_settings};
use crate::pg::library;
use crate::pg::limited::{MemoryGrowth, in_scratch_memory};
use crate::pg::query::{self, snapshot};
use crate::pg::transaction::{self};
use pgrx::pg_sys::{Oid, TimestampTz};
use pgrx::prelude::*;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::ffi::CStr;
use std::rc::Rc;

/// Planner settings that force index lookups. Otherwise each batch could scan the whole log or all
/// seals.
const BY_INDEX: [(&CStr, &str); 3] = [
    (c"enable_seqscan", "off"),
    (c"enable_hashjoin", "off"),
    (c"enable_mergejoin", "off"),
];

/// The estimated memory for one entry in an erasure record, and in the copies of its JSON text.
const BYTES_PER_ERASED_ENTRY: usize = 1024;

/// An entry from which a subject is to be erased.
struct ErasedEntry {
    id: String,
    subject: String,
    secrets: Vec<Secret>,
}

impl ErasedEntry {
    fn of(subjects: &ErasureSubjects, id: &str, secrets: &[Secret]) -> Option<ErasedEntry> {
        Some(ErasedEntry {
            subject: subjects.of_entry(id, secrets)?,
            id: id.to_owned(),
            secrets: secrets.to_vec(),
        })
    }
}

/// Erases the subjects from the log, including entries that the current transaction has not sealed
/// yet. Returns the number of affected entries.
pub fn erase_subjects(log: &Log, subjects: &ErasureSubjects) -> i64 {
    erase_readable(log, subjects).0
}

/// Like [`erase_subjects`], but also returns the number of entries that it skipped because their
/// seals are unreadable.
pub fn erase_readable(log: &Log, subjects: &ErasureSubjects) -> (i64, usize) {
    transaction::require_writable(c"an erasure");
    seal::with_changes_allowed(log, || {
        with_settings(&BY_INDEX, || {
            let (sealed, unreadable) = erase_sealed(log, subjects);
            (sealed + erase_unsealed(log, subjects), unreadable)
        })
    })
}

/// Erases the subjects from the entries that already have seals, and returns the numbers of erased
/// and of unreadable ones. The erasure records are appended at the commit.
fn erase_sealed(log: &Log, subjects: &ErasureSubjects) -> (i64, usize) {
    let visible = subjects.seals(log);
    let mut chosen: Vec<_> = visible.iter().collect();
    chosen.retain(|seal| subjects.includes(&seal.subject, &seal.entry));
    chosen.dedup_by(|one, other| one.chain == other.chain && one.sequence == other.sequence);

    let mut records = BTreeMap::new();
    let mut unreadable = 0;
    let mut growth = MemoryGrowth::default();
    for batch in chosen.chunks(BATCH_SIZE) {
        growth.add(batch.len() * BYTES_PER_ERASED_ENTRY);
        in_scratch_memory(|| unreadable += erase_batch(log, subjects, batch, &mut records));
    }

    // An entry that was committed after the transaction's snapshot would keep its values. Raise an
    // error, so that the client retries.
    if snapshot::is_repeatable_read() && subjects.has_newer_entry(log, &visible) {
        error::raise(error::audit::conflict(&log.name()));
    }

    drop(visible);
    let mut count = 0;
    for (lane, record) in records {
        warn_of_hold(log);
        count += record.erased.len() as i64;
        seal::at_commit(log, [seal::text_item(log, &lane, argument::write(&record))]);
    }
    (count, unreadable)
}

/// Locks `seals`, erases the subjects' values and salts, and adds their commitments to `records`,
/// which has one erasure record per chain. Returns the number of unreadable seals.
fn erase_batch(
    log: &Log,
    subjects: &ErasureSubjects,
    seals: &[&FoundSeal],
    records: &mut BTreeMap<String, ErasureRecord>,
) -> usize {
    let chains: Vec<_> = seals.iter().map(|seal| seal.chain.as_str()).collect();
    let sequences: Vec<_> = seals.iter().map(|seal| seal.sequence).collect();
    let mut arguments = vec![chains.into(), sequences.into()];

    let mut locked = Vec::new();
    let mut unreadable = Vec::new();
    let mut entries = Vec::new();
    query::for_each(&log.sql(statements::LOCK_PERSONAL), &arguments, |row| {
        let index = row.required::<i64>(1) as usize;
        let Some(secrets) = stored_secrets::read(row.get(2)) else {
            return unreadable.push(&seals[index].entry);
        };
        // Check again that the entry has a subject's values, and skip it if not. The lock may have
        // waited for a transaction that erased them.
        if let Some(entry) = ErasedEntry::of(subjects, &seals[index].entry, &secrets) {
            entries.push(entry);
            locked.push((index, secrets));
        }
    });
    if let Some(first) = unreadable.first() {
        let warning = error::audit::unreadable_seals(&log.name(), unreadable.len(), first);
        library::with_version_hint(warning).report(PgLogLevel::WARNING);
    }

    erase_values(log, &mut entries);

    let mut texts = vec![None; seals.len()];
    for ((index, before), entry) in locked.into_iter().zip(entries) {
        // Store each remaining salt explicitly, even with the option `compact_seals`. A compact
        // seal stores one seed, from which the erased salts could be derived again.
        texts[index] = Some(argument::write(&entry.secrets));
        let pairs = entry.secrets.into_iter().zip(before);
        let changed = pairs.filter(|(after, before)| after != before);
        let mut gone: Vec<_> = changed.filter_map(|(after, _)| after.commitment).collect();
        gone.shrink_to_fit();
        let record = records
            .entry(seals[index].chain.clone())
            .or_insert_with(|| ErasureRecord {
                by: note::role(),
                erased: BTreeMap::new(),
            });
        record.erased.insert(seals[index].sequence, gone);
    }
    arguments.push(texts.into());
    query::execute(&log.sql(statements::STORE_PERSONAL), &arguments);
    unreadable.len()
}

/// Warns if the log is under a legal hold. Consecutive calls for one log during the same client
/// message warn only once.
fn warn_of_hold(log: &Log) {
    backend_state! {
        static CHECKED: Cell<Option<(TimestampTz, Oid)>> = const { Cell::new(None) };
    }
    let now = Some((message_start(), log.table));
    if CHECKED.replace(now) != now && note::is_on_hold(log) {
        error::audit::erased_on_hold(&log.name()).report(PgLogLevel::WARNING);
    }
}

/// Erases the subjects from the current transaction's entries that have no seal yet, and returns
/// their number. They are simply hashed again, so they need no erasure record.
pub fn erase_unsealed(log: &Log, subjects: &ErasureSubjects) -> i64 {
    let mut count = 0;
    for items in unsealed::batches_with_owners(log.table, &subjects.names()) {
        for batch in items.chunks(BATCH_SIZE) {
            count += erase_items(log, subjects, batch);
        }
    }
    count
}

fn erase_items(log: &Log, subjects: &ErasureSubjects, candidates: &[Rc<Item>]) -> i64 {
    let mut items = Vec::new();
    let mut entries = Vec::new();
    for item in candidates {
        if let Some(id) = &item.entry
            && let Some(entry) = ErasedEntry::of(subjects, id, &item.secrets)
        {
            items.push(Item::clone(item));
            entries.push(entry);
        }
    }

    erase_values(log, &mut entries);
    each_entry(log, &mut entries, |index, entry, values| {
        let item = &mut items[index];
        item.secrets = std::mem::take(&mut entry.secrets);
        item.secrets.retain(|secret| secret.salt.is_some());
        item.seed = None;
        item.digest = log.digest(values, &item.secrets);
    });
    items.into_iter().for_each(unsealed::replace);
    entries.len() as i64
}

/// Removes each subject's values from its log row, and their salts from `entry.secrets`, which the
/// caller must store. Entries that get identical new values share one UPDATE.
fn erase_values(log: &Log, entries: &mut [ErasedEntry]) {
    let mut groups = BTreeMap::<_, Vec<String>>::new();
    each_entry(log, entries, |_, entry, values| {
        let changes = personal::erase(&log.columns, values, &mut entry.secrets, &entry.subject);
        if !changes.is_empty() {
            groups.entry(changes).or_default().push(entry.id.clone());
        }
    });

    for (changes, ids) in groups {
        let set = changes.iter().map(|(column, value)| {
            let value = value.as_deref().map_or("NULL".to_owned(), quote_literal);
            format!("{} = {value}", quote_ident(column))
        });
        let update = format!(
            "UPDATE ONLY {} l SET {} WHERE {} = ANY ($1::{}[])",
            log.name(),
            set.collect::<Vec<_>>().join(", "),
            log.key(),
            log.key_type().sql(),
        );
        query::execute(&update, &[ids.into()]);
    }
}

/// Calls `read` with each entry's index in `entries` and its current values in the log. All values
/// are NULL if the log row was deleted.
fn each_entry(
    log: &Log,
    entries: &mut [ErasedEntry],
    mut read: impl FnMut(usize, &mut ErasedEntry, &ColumnBytes),
) {
    let ids: Vec<_> = entries.iter().map(|entry| entry.id.clone()).collect();
    query::for_each(&log.by_keys, &[ids.into()], |row| {
        let index = row.required::<i64>(1) as usize;
        read(index, &mut entries[index], &log.values(row, 2));
    });
}
