//! Remembers erased people in `community_state.erasure`, because applications delete the rest of their rows later.

use super::found::{FoundKeys, KeyOrigin};
use crate::attachment::argument;
use crate::engines::person::map::as_modules_owner;
use crate::engines::person::map::search::LinkValue;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::limited::MemoryGrowth;
use crate::pg::query::{self, Uncached};
use crate::pg::transaction;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Copy, PartialEq)]
pub enum PendingKind {
    Deleted,
    /// The person was deleted, and the first search waits for the end of a hold.
    Waiting,
    RowStays,
}

pub struct PendingErasure {
    pub people: Oid,
    pub id: String,
    pub row_stays: bool,
    /// The start of the transaction that wrote the note last.
    pub erased_at: TimestampWithTimeZone,
    pub parents: FoundKeys,
    /// Keys that belong to one of several people who shared a search.
    pub shared: FoundKeys,
    /// The time from which the next search reads entries. It is `-infinity` while the first search waits.
    pub since: TimestampWithTimeZone,
    /// The start of the last search, in microseconds.
    pub searched_at: i64,
    /// Releases up to 0.7.0 stored none.
    pub stamp: Option<ErasureStamp>,
}

/// Says where and when a person was last noted.
#[derive(Serialize, Deserialize)]
pub struct ErasureStamp {
    /// The name of the table of people, which outlasts a DROP TABLE.
    pub table: String,
    /// The clock after the deletion and its cascades, in microseconds.
    pub at: i64,
}

/// An element of column `keys`. Its table lies in `tables` as a `regclass`, which survives both a rename and a dump.
#[derive(Serialize, Deserialize)]
struct StoredKeys {
    origin: KeyOrigin,
    values: BTreeSet<LinkValue>,
    is_shared: bool,
    /// An element with a stamp has no values.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    stamp: Option<ErasureStamp>,
}

const READ: &str = "
SELECT people::oid, id, row_stays, coalesce(searched_at, erased_at) - interval '1 day', tables::oid[], keys::text, erased_at,
       coalesce(searched_at, erased_at)
FROM community_state.erasure WHERE $1::oid IS NULL OR (people::oid, id) = ($1, $2) ORDER BY 1, 4";

const WRITE: &str = "
INSERT INTO community_state.erasure AS e (people, id, tables, keys, row_stays, searched_at)
VALUES ($1::regclass, $2, $3::regclass[], $4::jsonb, $5, CASE WHEN $6 THEN timestamptz '-infinity' END)
ON CONFLICT (people, id) DO UPDATE
SET row_stays = $5, erased_at = now(), searched_at = excluded.searched_at,
    tables = e.tables || excluded.tables, keys = e.keys || excluded.keys";

const ADD: &str = "
UPDATE community_state.erasure SET tables = tables || $3::regclass[], keys = keys || $4::jsonb WHERE people::oid = $1 AND id = (
    SELECT id FROM community_state.erasure WHERE people::oid = $1 AND id = ANY ($2) ORDER BY erased_at DESC, id LIMIT 1)";

const IS_DUE: &str = "
SELECT true FROM community_state.erasure WHERE searched_at IS NULL OR searched_at < now() - interval '1 day' LIMIT 1";

const SEARCHED: &str = "
WITH ended AS (DELETE FROM community_state.erasure
               WHERE people::oid = $1 AND id = ANY ($2) AND erased_at < now() - interval '30 days' RETURNING id)
UPDATE community_state.erasure SET searched_at = now() WHERE people::oid = $1 AND id = ANY ($2) AND id NOT IN (TABLE ended)";

const MOVE: &str = "
UPDATE community_state.erasure SET people = $3::regclass WHERE (people, id) = ($1::regclass, $2)
AND NOT EXISTS (SELECT FROM community_state.erasure WHERE (people, id) = ($3::regclass, $2))";

/// The table is missing before ALTER EXTENSION UPDATE, and in a restored dump of an earlier release.
pub fn exists() -> bool {
    crate::state::has_table("erasure")
}

pub fn is_due() -> bool {
    exists() && !as_modules_owner(|| query::values::<bool>(IS_DUE, &[])).is_empty()
}

/// Notes a person with the keys of their parent rows. An earlier note keeps its keys, and its 30 days begin anew.
pub fn write(people: Oid, id: &str, parents: FoundKeys, kind: PendingKind) {
    if exists() {
        let (mut tables, mut keys) = stored(parents, false);
        tables.push(people);
        keys.push(StoredKeys {
            origin: KeyOrigin::Outliving,
            values: BTreeSet::new(),
            is_shared: false,
            stamp: RelationName::of(people).map(|name| ErasureStamp {
                table: name.to_string(),
                at: transaction::clock(),
            }),
        });
        let arguments = [
            people.into(),
            id.into(),
            tables.into(),
            argument::write(&keys).into(),
            (kind == PendingKind::RowStays).into(),
            (kind == PendingKind::Waiting).into(),
        ];
        as_modules_owner(|| query::execute(Uncached(WRITE), &arguments));
    }
}

/// Adds the keys that a search for these people has found. It cannot tell them apart, so the youngest note gets all.
pub fn add(people: Oid, ids: Vec<String>, found: FoundKeys) {
    if exists() && !found.0.is_empty() {
        let (tables, keys) = stored(found, ids.len() > 1);
        let keys = argument::write(&keys);
        let arguments = [people.into(), ids.into(), tables.into(), keys.into()];
        as_modules_owner(|| query::execute(Uncached(ADD), &arguments));
    }
}

fn stored(found: FoundKeys, is_shared: bool) -> (Vec<Oid>, Vec<StoredKeys>) {
    let split = |((table, origin), values)| {
        (
            table,
            StoredKeys {
                origin,
                values,
                is_shared,
                stamp: None,
            },
        )
    };
    found.0.into_iter().map(split).unzip()
}

/// Returns the note of one person, or all notes by table, the earliest first.
pub fn read(person: Option<(Oid, &str)>) -> Vec<PendingErasure> {
    if !exists() {
        return Vec::new();
    }
    let (people, id) = person.unzip();
    let mut growth = MemoryGrowth::default();
    as_modules_owner(|| {
        query::rows(READ, &[people.into(), id.into()], |row| {
            let mut parents = FoundKeys::default();
            let mut shared = FoundKeys::default();
            let text = row.required::<String>(6);
            growth.add(20 * text.len());
            let mut keys: Vec<StoredKeys> = serde_json::from_str(&text).unwrap_or_default();
            let stamp = keys.iter_mut().rev().find_map(|keys| keys.stamp.take());
            // A table that was dropped before the erasure is NULL.
            let tables = row.required::<Vec<Option<Oid>>>(5);
            for (table, keys) in tables.into_iter().map(Option::unwrap_or_default).zip(keys) {
                let found = if keys.is_shared {
                    &mut shared
                } else {
                    &mut parents
                };
                found.add((table, keys.origin), keys.values);
            }
            PendingErasure {
                people: row.required(1),
                id: row.required(2),
                row_stays: row.required(3),
                since: row.required(4),
                searched_at: row.required::<TimestampWithTimeZone>(8).into_inner(),
                erased_at: row.required(7),
                parents,
                shared,
                stamp,
            }
        })
    })
}

/// Records a finished search, which ends the notes that are older than 30 days.
pub fn finish(people: Oid, ids: Vec<String>) {
    as_modules_owner(|| query::execute(Uncached(SEARCHED), &[people.into(), ids.into()]));
}

/// Moves a note to another table of people, unless that has a note with the same id.
pub fn move_to(erasure: &PendingErasure, people: Oid) {
    let arguments = [
        erasure.people.into(),
        erasure.id.as_str().into(),
        people.into(),
    ];
    as_modules_owner(|| query::execute(Uncached(MOVE), &arguments));
}

pub fn forget(people: Oid, ids: Vec<String>) {
    let delete = "DELETE FROM community_state.erasure WHERE people::oid = $1 AND id = ANY ($2)";
    as_modules_owner(|| query::execute(Uncached(delete), &[people.into(), ids.into()]));
}
