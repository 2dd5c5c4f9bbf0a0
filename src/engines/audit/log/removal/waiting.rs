//! Stores the *waiting erasures*, which the log option `erase_after` delays so that the deletion of
//! a person can be undone. The engine `person` adds and runs them, and an undo cancels them.
//!
//! Each deletion is a row of `community_state.waiting_erasure`. It references the person's row of
//! `community_state.erasure`, which has the keys of their other rows. An id has several deletions
//! if it was given to a new person, who was then deleted too.

use crate::pg::query::{self, Uncached};
use crate::state;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;

pub const TABLE: &str = "waiting_erasure";

const ADD: &str = "
INSERT INTO community_state.waiting_erasure (people, id, deleted_at, due_at)
SELECT DISTINCT $1::regclass, id, at, at + $3 * interval '1 microsecond'
FROM unnest($2) AS id, (SELECT clock_timestamp() AS at OFFSET 0) AS now";

const READ: &str = "
SELECT people::oid, id, min(due_at), min(due_at) <= now(), max(deleted_at)
FROM community_state.waiting_erasure GROUP BY 1, 2 ORDER BY 1, 3";

/// Skips the deletions that a running undo has cancelled. `searched_at` makes the next search read
/// the whole log.
const TAKE_DUE: &str = "
WITH due AS (
    DELETE FROM community_state.waiting_erasure WHERE (people, id, deleted_at) IN (
        SELECT people, id, deleted_at FROM community_state.waiting_erasure
        WHERE people = $1::regclass AND due_at <= now() FOR UPDATE SKIP LOCKED)
    RETURNING id, deleted_at
), resumed AS (
    UPDATE community_state.erasure SET searched_at = '-infinity' WHERE people = $1::regclass AND id IN (SELECT id FROM due))
SELECT id, max(deleted_at) FROM due GROUP BY id";

const REMOVE: &str =
    "DELETE FROM community_state.waiting_erasure WHERE people = $1::regclass AND id = $2";

/// Cancels the last deletion of each id. The person's row of `erasure` remains for an earlier one.
const CANCEL: &str = "
WITH cancelled AS (
    DELETE FROM community_state.waiting_erasure WHERE (people, id, deleted_at) IN (
        SELECT people, id, max(deleted_at) FROM community_state.waiting_erasure
        WHERE people::oid = ANY ($1) AND id = ANY ($2) GROUP BY 1, 2)
    RETURNING people, id, deleted_at)
DELETE FROM community_state.erasure e USING cancelled c
WHERE (e.people, e.id) = (c.people, c.id) AND NOT EXISTS (
    SELECT FROM community_state.waiting_erasure w WHERE (w.people, w.id) = (c.people, c.id) AND w.deleted_at < c.deleted_at)";

const IS_ANY_DEFERRED: &str =
    "SELECT true FROM community_state.erasure WHERE searched_at = '-infinity' LIMIT 1";

const IS_ANY_DEFERRED_WITHOUT_DELAY: &str = "
SELECT true FROM community_state.erasure e
WHERE searched_at = '-infinity' AND NOT EXISTS (
    SELECT FROM community_state.waiting_erasure w WHERE (w.people, w.id) = (e.people, e.id))
LIMIT 1";

#[derive(Clone)]
pub struct WaitingPerson {
    pub people: Oid,
    pub id: String,
    pub due_at: TimestampWithTimeZone,
    pub is_due: bool,
    /// The time of the last deletion of this id, in microseconds.
    pub deleted_at: i64,
}

/// Stores that the people `ids` were deleted just now, and must be erased after `microseconds`.
pub fn add(people: Oid, ids: Vec<String>, microseconds: i64) {
    let arguments = [people.into(), ids.into(), microseconds.into()];
    state::as_owner_of(TABLE, || query::execute(Uncached(ADD), &arguments));
}

/// Returns the people whose erasure is waiting, ordered by table and then by deadline.
pub fn all() -> Vec<WaitingPerson> {
    let read = || {
        query::rows(Uncached(READ), &[], |row| WaitingPerson {
            people: row.required(1),
            id: row.required(2),
            due_at: row.required(3),
            is_due: row.required(4),
            deleted_at: row.required::<TimestampWithTimeZone>(5).into_inner(),
        })
    };
    state::as_owner_of(TABLE, read).unwrap_or_default()
}

/// Removes the deletions whose deadline has passed, and returns each id with the time of its
/// deletion in microseconds.
pub fn take_due(people: Oid) -> Vec<(String, i64)> {
    let take = || {
        query::rows(Uncached(TAKE_DUE), &[people.into()], |row| {
            let deleted_at = row.required::<TimestampWithTimeZone>(2);
            (row.required(1), deleted_at.into_inner())
        })
    };
    state::as_owner_of(TABLE, take).unwrap_or_default()
}

/// Removes the deletions of a person who is being erased by request.
pub fn remove(people: Oid, id: &str) {
    let arguments = [people.into(), id.into()];
    state::as_owner_of(TABLE, || query::execute(Uncached(REMOVE), &arguments));
}

/// Cancels the erasures of the people `ids`, whom an undo has inserted again. `tables` has the
/// written table and its relatives, since the rows may be in a partition of the table of people.
pub fn cancel(tables: &[Oid], ids: Vec<String>) {
    if !ids.is_empty() {
        let arguments = [tables.to_vec().into(), ids.into()];
        state::as_owner_of(TABLE, || query::execute(Uncached(CANCEL), &arguments));
    }
}

/// Checks whether a person's erasure has not run yet although `erase_after` does not delay it.
/// Either the person was deleted under a legal hold, or [`take_due`] has ended the delay and
/// `maintain()` has not yet erased the person.
pub fn is_any_overdue() -> bool {
    let read = || {
        if state::has_table(TABLE) {
            query::is_true(Uncached(IS_ANY_DEFERRED_WITHOUT_DELAY), &[])
        } else {
            query::is_true(IS_ANY_DEFERRED, &[])
        }
    };
    state::as_owner_of("erasure", read) == Some(true)
}
