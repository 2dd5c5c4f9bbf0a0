//! Converts what an erasure has found to and from the JSON that the queue stores with each person.
//!
//! An application may delete a user today and their orders' items next week, which writes new audit
//! log entries. So the user's id and the keys of their parent rows (the order ids) are kept for 30
//! days, during which `maintain()` searches the logs again daily.

use super::fingerprints::TransactionStamp;
use super::found::{FoundKeys, KeyOrigin};
use crate::attachment::argument;
use crate::engines::audit::log_copies::queue::people::{self, PersonRow, StoredErasure};
use crate::engines::audit::log_copies::queue::state::ErasureState;
use crate::engines::person::map::search::LinkValue;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::limited::MemoryGrowth;
use crate::pg::transaction;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

pub struct QueuedErasure {
    pub people: Oid,
    pub id: String,
    pub state: ErasureState,
    pub row_stays: bool,
    /// The start of the last transaction that deleted the person or called `erase_person`, or
    /// that ended the wait of a marked person. The 30 days count from here.
    pub erased_at: TimestampWithTimeZone,
    pub parents: FoundKeys,
    /// Parent keys that were found in one search for several people. Each may belong to any of
    /// them.
    pub shared: FoundKeys,
    /// The next search reads the log entries from this time on, which is one day before the last
    /// search.
    pub since: TimestampWithTimeZone,
    /// The start of the transaction that last searched the logs for this person, in microseconds.
    pub searched_at: i64,
    /// The table name and exact time of the erasure. `None` in rows written by releases up to
    /// 0.7.0.
    pub stamp: Option<ErasureStamp>,
    /// The transactions that have deleted, marked or erased the person.
    pub transactions: Vec<TransactionStamp>,
    pub unfinished: Option<Unfinished>,
    /// The hash of the deleted row, while the erasure waits, if the table of people is not audited.
    pub row_hash: Option<String>,
}

/// Shows that a search has skipped something, and must be repeated in full.
#[derive(Serialize, Deserialize)]
pub struct Unfinished {
    /// The time of that search in microseconds. The repetition retains later entries.
    pub until: i64,
    /// The hash of the questions that were open. The repetition runs once it has changed, or every
    /// day for `None`, which means that an error has occurred.
    pub questions: Option<String>,
}

/// The name of the person's table, and the clock time, at their last deletion or `erase_person`
/// call. It is stored within the JSON column `keys`.
#[derive(Serialize, Deserialize)]
pub struct ErasureStamp {
    /// The qualified name of the table of people. If that table is dropped and created again, the
    /// queued erasure finds the new one by this name.
    pub table: String,
    /// The clock time in microseconds after the deletion and its cascades, and hence after their
    /// log entries were written.
    pub at: i64,
    /// `None` in rows written by releases up to 0.11.0.
    #[serde(default)]
    transaction: Option<TransactionStamp>,
}

/// An element of the JSON array in the column `keys`, with key values of one table. That table is
/// at the same position in the column `tables`, as a `regclass`, which survives a rename and a
/// dump.
#[derive(Serialize, Deserialize)]
struct StoredKeys {
    origin: KeyOrigin,
    values: BTreeSet<LinkValue>,
    is_shared: bool,
    /// The table name and time of the erasure. [`write`] appends an extra element for this, whose
    /// `values` are empty. It is `None` in the elements that contain keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    stamp: Option<ErasureStamp>,
}

/// Queues the erasures of `ids`. If a person has one already, adds `parents` to its keys and restarts
/// its 30 days.
pub fn write(
    people: Oid,
    ids: Vec<String>,
    parents: FoundKeys,
    state: ErasureState,
    row: PersonRow,
) {
    let (mut tables, mut keys) = stored(parents, false);
    tables.push(people);
    keys.push(StoredKeys {
        origin: KeyOrigin::Outliving,
        values: BTreeSet::new(),
        is_shared: false,
        stamp: RelationName::of(people).map(|name| ErasureStamp {
            table: name.to_string(),
            at: transaction::clock(),
            transaction: Some(TransactionStamp::current()),
        }),
    });
    people::write(people, ids, tables, argument::write(&keys), state, row);
}

/// Stores the parent keys that one search for the people `ids` has found. The search does not show
/// whose each key is, so all are added to the most recent of their erasures, which expires last.
pub fn add(people: Oid, ids: Vec<String>, found: FoundKeys) {
    if !found.0.is_empty() {
        let (tables, keys) = stored(found, ids.len() > 1);
        people::add_keys(people, ids, tables, argument::write(&keys));
    }
}

fn stored(found: FoundKeys, is_shared: bool) -> (Vec<Oid>, Vec<StoredKeys>) {
    let split = |((table, origin), values)| {
        let keys = StoredKeys {
            origin,
            values,
            is_shared,
            stamp: None,
        };
        (table, keys)
    };
    found.0.into_iter().map(split).unzip()
}

pub fn set_unfinished(people: Oid, ids: Vec<String>, unfinished: Option<Unfinished>) {
    people::set_field(people, ids, "unfinished", unfinished);
}

pub fn set_row_hash(people: Oid, ids: Vec<String>, hash: Option<String>) {
    people::set_field(people, ids, "row_hash", hash);
}

/// Returns all queued erasures, ordered by table and then by the time of their last search.
pub fn all() -> Vec<QueuedErasure> {
    read(None)
}

/// Returns the queued erasures of the people `ids`, ordered by the time of their last search.
pub fn of_people(people: Oid, ids: Vec<String>) -> Vec<QueuedErasure> {
    read(Some((people, ids)))
}

pub fn of_person(people: Oid, id: &str) -> Option<QueuedErasure> {
    of_people(people, vec![id.to_owned()]).pop()
}

fn read(among: Option<(Oid, Vec<String>)>) -> Vec<QueuedErasure> {
    let mut growth = MemoryGrowth::default();
    people::read(among, |row: StoredErasure| {
        growth.add(20 * row.keys.len());
        let mut keys: Vec<StoredKeys> = serde_json::from_str(&row.keys).unwrap_or_default();
        let stamps = keys.iter().filter_map(|keys| keys.stamp.as_ref());
        let transactions = stamps.filter_map(|stamp| stamp.transaction).collect();
        let stamp = keys.iter_mut().rev().find_map(|keys| keys.stamp.take());

        let mut parents = FoundKeys::default();
        let mut shared = FoundKeys::default();
        for (table, keys) in row.tables.into_iter().zip(keys) {
            let found = if keys.is_shared {
                &mut shared
            } else {
                &mut parents
            };
            found.add((table, keys.origin), keys.values);
        }

        QueuedErasure {
            people: row.people,
            id: row.id,
            state: row.state,
            row_stays: row.row_stays,
            since: row.since,
            searched_at: row.searched_at.into_inner(),
            erased_at: row.erased_at,
            parents,
            shared,
            stamp,
            transactions,
            unfinished: (row.unfinished).and_then(|json| serde_json::from_str(&json).ok()),
            row_hash: row.row_hash,
        }
    })
}
