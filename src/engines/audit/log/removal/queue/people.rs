//! Reads and writes `community_state.erasure`, which has one row for each person whose erasure is
//! queued. Each function does nothing if an older database lacks that table.
//!
//! The column `keys` is a JSON array whose format belongs to the engine `person`. Its first element
//! also has the fields `attempt`, `unfinished` and `row_hash`, which describe the erasure itself.

use super::state::{ErasureState, fill};
use super::waiting;
use crate::attachment::argument;
use crate::attachment::table::Table;
use crate::pg::catalog::{self, lookup};
use crate::pg::query::{self, Record, Uncached};
use crate::pg::transaction;
use crate::state;
use pgrx::datum::{DatumWithOid, TimestampWithTimeZone};
use pgrx::pg_sys::Oid;
use serde::Serialize;
use serde_json::json;

pub const TABLE: &str = "erasure";

#[derive(Clone, Copy, PartialEq)]
pub enum PersonRow {
    /// The erasure is cancelled if the id returns.
    Deleted,
    /// The person was marked, or `erase_person` was called while their row existed.
    Stays,
}

pub struct StoredErasure {
    pub people: Oid,
    pub id: String,
    pub state: ErasureState,
    pub row_stays: bool,
    pub since: TimestampWithTimeZone,
    pub erased_at: TimestampWithTimeZone,
    pub searched_at: TimestampWithTimeZone,
    /// The table of each element of `keys`. It is the invalid OID if that table was dropped.
    pub tables: Vec<Oid>,
    pub keys: String,
    pub unfinished: Option<String>,
    pub row_hash: Option<String>,
}

/// Identifies a queued erasure, without the keys that it stores.
pub struct ListedErasure {
    pub people: Oid,
    pub id: String,
    pub state: ErasureState,
    /// The next search may read the whole log.
    pub is_expensive: bool,
    /// Set after an attempt that did not succeed: the most people in the next batch with this one.
    pub batch_limit: Option<usize>,
}

const READ: &str = "
SELECT people::oid, id, row_stays, coalesce(searched_at, erased_at) - interval '1 day', tables::oid[], keys::text, erased_at,
       coalesce(searched_at, erased_at), keys -> 0 ->> 'unfinished', keys -> 0 ->> 'row_hash', searched_at
FROM community_state.erasure
WHERE searched_at IS DISTINCT FROM <done>";

/// Lists the first searches before the repetitions, and those that have waited longest first. A run
/// of `maintain()` that reaches its time limit therefore leaves the right ones to the next run.
/// Those whose last attempt did not succeed come last.
const LIST: &str = "
SELECT people::oid, id, searched_at, searched_at IS NULL AND keys -> 0 ? 'unfinished',
       (keys -> 0 -> 'attempt' ->> 'limit')::bigint
FROM community_state.erasure WHERE searched_at IS DISTINCT FROM <done>
ORDER BY (keys -> 0 -> 'attempt' ->> 'at')::bigint NULLS FIRST,
         searched_at IS DISTINCT FROM <waiting>, 1, searched_at NULLS FIRST, erased_at, id";

/// Sets the field $3 of the first element of `keys` to $4, or removes it if that is NULL.
const SET_FIELD: &str = "
UPDATE community_state.erasure SET keys = jsonb_set_lax(keys, ARRAY['0', $3], $4::jsonb, true, 'delete_key')
WHERE people = $1::regclass AND id = ANY ($2) AND keys -> 0 -> $3 IS DISTINCT FROM $4::jsonb";

const WAKE_UNFINISHED: &str = "
UPDATE community_state.erasure SET searched_at = NULL WHERE isfinite(searched_at) AND keys -> 0 ? 'unfinished'";

const IS_AMONG: &str = "people = $1::regclass AND id = ANY ($2)";

const WRITE: &str = "
INSERT INTO community_state.erasure AS e (people, id, tables, keys, row_stays, searched_at)
SELECT $1::regclass, id, $3::regclass[], $4::jsonb, $5, <state> FROM unnest($2) AS id
ON CONFLICT (people, id) DO UPDATE
SET row_stays = $5, erased_at = now(), searched_at = excluded.searched_at,
    tables = e.tables || excluded.tables, keys = e.keys || excluded.keys";

const ADD: &str = "
UPDATE community_state.erasure SET tables = tables || $3::regclass[], keys = keys || $4::jsonb WHERE people::oid = $1 AND id = (
    SELECT id FROM community_state.erasure WHERE people::oid = $1 AND id = ANY ($2) ORDER BY erased_at DESC, id LIMIT 1)";

const IS_DUE: &str = "
SELECT true FROM community_state.erasure WHERE searched_at IS NULL OR searched_at < now() - interval '1 day' LIMIT 1";

/// Like [`IS_DUE`], but a person whose erasure is waiting counts only after the deadline.
const IS_DUE_OR_HAS_WAITED: &str = "
SELECT true FROM community_state.erasure e LEFT JOIN community_state.waiting_erasure w USING (people, id)
WHERE coalesce(w.due_at <= now(), e.searched_at < now() - interval '1 day', true) LIMIT 1";

const SEARCHED: &str = "
WITH ended AS (DELETE FROM community_state.erasure
               WHERE people::oid = $1 AND id = ANY ($2) AND erased_at < now() - interval '30 days' AND NOT $3
                 AND keys -> 0 -> 'unfinished' IS NULL RETURNING id)
UPDATE community_state.erasure SET searched_at = now() WHERE people::oid = $1 AND id = ANY ($2) AND id NOT IN (TABLE ended)";

const MOVE: &str = "
UPDATE community_state.erasure SET people = $3::regclass WHERE (people, id) = ($1::regclass, $2)
AND NOT EXISTS (SELECT FROM community_state.erasure WHERE (people, id) = ($3::regclass, $2))";

const REMEMBER_AS_ERASED: &str = "
INSERT INTO community_state.erasure (people, id, tables, keys, row_stays, searched_at)
SELECT $1::regclass, id, '{}', '[]', true, <done> FROM unnest($2) AS id ON CONFLICT DO NOTHING";

const CHANGE_ID: &str = "
UPDATE community_state.erasure SET id = $3 WHERE (people, id) = ($1::regclass, $2)
AND NOT EXISTS (SELECT FROM community_state.erasure WHERE (people, id) = ($1::regclass, $3))";

const IS_ERASED_AND_STAYS: &str = "AND row_stays AND searched_at IS DISTINCT FROM <waiting>";

fn execute(sql: &str, arguments: &[DatumWithOid]) {
    state::as_owner_of(TABLE, || query::execute(Uncached(&fill(sql)), arguments));
}

fn rows<T>(sql: &str, arguments: &[DatumWithOid], read: impl FnMut(&Record) -> T) -> Vec<T> {
    state::as_owner_of(TABLE, || query::rows(&fill(sql), arguments, read)).unwrap_or_default()
}

pub fn is_due() -> bool {
    let sql = if state::has_table(waiting::TABLE) {
        IS_DUE_OR_HAS_WAITED
    } else {
        IS_DUE
    };
    !rows(sql, &[], |_| ()).is_empty()
}

pub fn write(
    people: Oid,
    ids: Vec<String>,
    tables: Vec<Oid>,
    keys: String,
    state: ErasureState,
    row: PersonRow,
) {
    let stays = row == PersonRow::Stays;
    let arguments = [
        people.into(),
        ids.into(),
        tables.into(),
        keys.into(),
        stays.into(),
    ];
    execute(&WRITE.replace("<state>", state.stored()), &arguments);
}

/// Appends `keys` to those of the most recent erasure among `ids`.
pub fn add_keys(people: Oid, ids: Vec<String>, tables: Vec<Oid>, keys: String) {
    execute(
        ADD,
        &[people.into(), ids.into(), tables.into(), keys.into()],
    );
}

pub fn set_field(people: Oid, ids: Vec<String>, field: &str, value: Option<impl Serialize>) {
    if !ids.is_empty() {
        let json = value.map(|value| argument::write(&value));
        execute(
            SET_FIELD,
            &[people.into(), ids.into(), field.into(), json.into()],
        );
    }
}

/// Moves these erasures to the end of the queue, where their next batch has at most `batch_limit`
/// people. `None` ends that. Skips those that another transaction has locked.
pub fn set_attempt(people: Oid, ids: Vec<String>, batch_limit: Option<usize>) {
    let attempt = batch_limit.map(|limit| json!({"at": transaction::clock(), "limit": limit}));
    set_field(people, lock_unless_busy(people, ids), "attempt", attempt);
}

/// Makes the next `maintain()` examine the unfinished erasures, because a question has an answer.
pub fn wake_unfinished() {
    execute(WAKE_UNFINISHED, &[]);
}

pub fn list() -> Vec<ListedErasure> {
    rows(LIST, &[], |row| {
        let state = ErasureState::of(row.get(3));
        ListedErasure {
            people: row.required(1),
            id: row.required(2),
            state,
            is_expensive: state == ErasureState::Waiting || row.value(4),
            batch_limit: row.get::<i64>(5).map(|limit| limit as usize),
        }
    })
}

/// Reads the erasures that are not done, ordered by table and then by the time of their last search.
/// `among` limits them to some ids of one table.
pub fn read<T>(
    among: Option<(Oid, Vec<String>)>,
    mut convert: impl FnMut(StoredErasure) -> T,
) -> Vec<T> {
    let (condition, arguments) = match among {
        Some((people, ids)) => (IS_AMONG, vec![people.into(), ids.into()]),
        None => ("true", Vec::new()),
    };
    rows(
        &format!("{READ} AND {condition} ORDER BY 1, 4"),
        &arguments,
        |row| {
            let tables = row.required::<Vec<Option<Oid>>>(5).into_iter();
            convert(StoredErasure {
                people: row.required(1),
                id: row.required(2),
                row_stays: row.required(3),
                since: row.required(4),
                tables: tables.map(Option::unwrap_or_default).collect(),
                keys: row.required(6),
                erased_at: row.required(7),
                searched_at: row.required(8),
                unfinished: row.get(9),
                row_hash: row.get(10),
                state: ErasureState::of(row.get(11)),
            })
        },
    )
}

/// Returns the ids of the erased people whose rows remained in the table `people`. `among` limits
/// the result to these ids.
pub fn remaining_ids(people: Oid, among: Option<Vec<String>>) -> Vec<String> {
    select_ids(people, among, IS_ERASED_AND_STAYS)
}

/// Locks and returns the result of [`remaining_ids`]. Removing a mark waits for this lock.
pub fn lock_remaining(people: Oid, ids: Vec<String>) -> Vec<String> {
    let clauses = format!("{IS_ERASED_AND_STAYS} ORDER BY id FOR NO KEY UPDATE");
    select_ids(people, Some(ids), &clauses)
}

pub fn has_remaining(people: Oid) -> bool {
    !select_ids(people, None, &format!("{IS_ERASED_AND_STAYS} LIMIT 1")).is_empty()
}

/// Returns those of `ids` that have an erasure in any state.
pub fn stored_ids(people: Oid, ids: Vec<String>) -> Vec<String> {
    select_ids(people, Some(ids), "")
}

/// Returns SQL that is true if the person with the text `id` has no erasure in any state. Returns
/// `None` if the owner of `people` cannot read `community_state.erasure`.
pub fn is_unknown_sql(people: &Table, id: &str) -> Option<String> {
    let state_owner = lookup::owner(catalog::find("community_state", TABLE)?)?;
    // OFFSET 0 keeps this a lookup in the primary key, even if the table has no statistics.
    catalog::has_privileges_of(people.owner, state_owner).then(|| {
        format!(
            "NOT EXISTS (SELECT FROM community_state.erasure e WHERE e.people = {}::regclass AND e.id = {id} COLLATE \"default\" OFFSET 0)",
            people.literal()
        )
    })
}

/// Returns those of `ids` for which this transaction has called `erase_person`.
pub fn erased_in_this_transaction(people: Oid, ids: Vec<String>) -> Vec<String> {
    let filter = "AND row_stays AND erased_at = now() AND searched_at IS NULL";
    select_ids(people, Some(ids), filter)
}

/// Locks a person's erasure, if there is one. Every transaction locks it before the person's log
/// entries, so that it cannot deadlock with `maintain()`.
pub fn lock(people: Oid, id: &str) {
    select_ids(people, Some(vec![id.to_owned()]), "FOR NO KEY UPDATE");
}

/// Locks the erasures of `ids`, and returns their ids. Omits those that no longer exist, and those
/// that another transaction is cancelling or restarting.
pub fn lock_unless_busy(people: Oid, ids: Vec<String>) -> Vec<String> {
    select_ids(people, Some(ids), "FOR NO KEY UPDATE SKIP LOCKED")
}

/// `clauses` is SQL that continues the WHERE clause.
fn select_ids(people: Oid, among: Option<Vec<String>>, clauses: &str) -> Vec<String> {
    let condition = match among {
        Some(_) => IS_AMONG,
        None => "people = $1::regclass",
    };
    let sql = format!("SELECT id FROM community_state.erasure WHERE {condition} {clauses}");
    rows(&sql, &[people.into(), among.into()], |row| row.required(1))
}

/// Sets `searched_at` after a search for these people. Those whose erasure is more than 30 days old
/// are deleted instead, unless it is unfinished or `needs_another_search`.
pub fn finish(people: Oid, ids: Vec<String>, needs_another_search: bool) {
    execute(
        SEARCHED,
        &[people.into(), ids.into(), needs_another_search.into()],
    );
}

/// Assigns an erasure to the table `new`, for example after `users` was recreated. Does nothing if
/// that table already has one for the same id.
pub fn move_to(old: Oid, id: &str, new: Oid) {
    execute(MOVE, &[old.into(), id.into(), new.into()]);
}

/// Stores for good that these marked people were erased, if [`finish`] has deleted their rows.
pub fn remember_as_erased(people: Oid, ids: Vec<String>) {
    execute(REMEMBER_AS_ERASED, &[people.into(), ids.into()]);
}

/// Deletes the rows of [`remember_as_erased`], except those for the tables `kept`.
pub fn forget_erased_except(kept: Vec<Oid>) {
    let delete = "DELETE FROM community_state.erasure WHERE searched_at = <done> AND people::oid <> ALL ($1)";
    execute(delete, &[kept.into()]);
}

/// Follows a marked person to their new primary key. Does nothing if that id is stored already.
pub fn change_id(people: Oid, old: &str, new: &str) {
    execute(CHANGE_ID, &[people.into(), old.into(), new.into()]);
}

/// Sets `row_stays` for the people `ids`: it becomes true for those in `staying`. Their 30 days
/// begin now, because applications often keep the rows of a marked person for a month.
pub fn set_row_stays(people: Oid, ids: Vec<String>, staying: Vec<String>) {
    let update = "
    UPDATE community_state.erasure SET row_stays = id = ANY ($3), erased_at = CASE WHEN id = ANY ($3) THEN now() ELSE erased_at END
    WHERE people = $1::regclass AND id = ANY ($2)";
    execute(update, &[people.into(), ids.into(), staying.into()]);
}

/// Ends the later searches for erased people whose row has remained, and is in use again.
pub fn forget_remaining(people: Oid, ids: Vec<String>) {
    let delete =
        format!("DELETE FROM community_state.erasure WHERE {IS_AMONG} {IS_ERASED_AND_STAYS}");
    execute(&delete, &[people.into(), ids.into()]);
}

pub fn forget(people: Oid, ids: Vec<String>) {
    let delete = "DELETE FROM community_state.erasure WHERE people::oid = $1 AND id = ANY ($2)";
    execute(delete, &[people.into(), ids.into()]);
}
