//! Stores the deadlines of the *waiting erasures*, until which the deletion of a person can be
//! undone. The engine `person` adds and runs them, and an undo cancels them.
//!
//! Each deletion is a row of `community_state.waiting_erasure`. It references the person's row of
//! `community_state.erasure`, which has the keys of their other rows. An id has several deletions
//! if it was given to a new person, who was then deleted too.
//!
//! An UPDATE that makes the option `deleted_if` true *marks* a person, and gets such a row too. If
//! that person is then deleted, the deletion gets a second row with the same deadline.

use super::state::fill;
use crate::pg::catalog::{self, columns};
use crate::pg::query::{self, Record, Uncached};
use crate::state;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;

pub const TABLE: &str = "waiting_erasure";

const ADD: &str = "
INSERT INTO community_state.waiting_erasure (people, id, deleted_at, due_at)
SELECT DISTINCT $1::regclass, id, at, at + $3 * interval '1 microsecond'
FROM unnest($2) AS id, (SELECT clock_timestamp() AS at OFFSET 0) AS now";

const ADD_MARKS: &str = "
INSERT INTO community_state.waiting_erasure (people, id, deleted_at, due_at, is_mark)
SELECT $1::regclass, id, at, at + $3 * interval '1 microsecond', true
FROM unnest($2) AS id, (SELECT clock_timestamp() AS at OFFSET 0) AS now";

const ADD_WITH_LAST_DEADLINE: &str = "
INSERT INTO community_state.waiting_erasure (people, id, deleted_at, due_at)
SELECT DISTINCT ON (id) people, id, at, due_at
FROM community_state.waiting_erasure, (SELECT clock_timestamp() AS at OFFSET 0) AS now
WHERE people = $1::regclass AND id = ANY ($2) ORDER BY id, deleted_at DESC";

const OF_TABLE: &str = "
SELECT id, deleted_at, <is_mark> FROM community_state.waiting_erasure
WHERE people = $1::regclass AND ($2 IS NULL OR id = ANY ($2)) ORDER BY deleted_at";

const READ: &str = "
SELECT people::oid, id, min(due_at), min(due_at) <= now(), max(deleted_at)
FROM community_state.waiting_erasure GROUP BY 1, 2 ORDER BY 1, 3";

const READ_UNFINISHED: &str = "
SELECT people::oid, id, erased_at, true, erased_at FROM community_state.erasure e
WHERE keys -> 0 ? 'unfinished' AND NOT EXISTS (
    SELECT FROM community_state.waiting_erasure w WHERE (w.people, w.id) = (e.people, e.id))
ORDER BY 1, 3";

/// Skips the deletions that a running undo has cancelled. `searched_at` makes the next search read
/// the whole log.
const TAKE_DUE: &str = "
WITH due AS (
    DELETE FROM community_state.waiting_erasure WHERE (people, id, deleted_at) IN (
        SELECT people, id, deleted_at FROM community_state.waiting_erasure
        WHERE people = $1::regclass AND id = ANY ($2) AND due_at <= now() FOR UPDATE SKIP LOCKED)
    RETURNING *
), resumed AS (
    UPDATE community_state.erasure SET searched_at = <waiting>
    WHERE people = $1::regclass AND id = ANY (ARRAY(SELECT id FROM due)))
SELECT id, deleted_at, <is_mark> FROM due ORDER BY deleted_at";

const REMOVE: &str =
    "DELETE FROM community_state.waiting_erasure WHERE people = $1::regclass AND id = $2";

/// Cancels the last wait of each id, if it is a mark or a deletion as $3 says. The person's row of
/// `erasure` remains for an earlier one.
const CANCEL: &str = "
WITH cancelled AS (
    DELETE FROM community_state.waiting_erasure WHERE (people, id, deleted_at) IN (
        SELECT people, id, max(deleted_at) FROM community_state.waiting_erasure
        WHERE people = ANY ($1::regclass[]) AND id = ANY ($2) GROUP BY 1, 2) AND <is_mark> = $3
    RETURNING people, id, deleted_at)
DELETE FROM community_state.erasure e USING cancelled c
WHERE (e.people, e.id) = (c.people, c.id) AND NOT EXISTS (
    SELECT FROM community_state.waiting_erasure w WHERE (w.people, w.id) = (c.people, c.id) AND w.deleted_at < c.deleted_at)";

const IS_ANY_WAITING: &str =
    "SELECT true FROM community_state.erasure WHERE searched_at = <waiting> LIMIT 1";

const IS_ANY_WITHOUT_DEADLINE: &str = "
SELECT true FROM community_state.erasure e
WHERE searched_at = <waiting> AND NOT EXISTS (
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

#[derive(Clone, Copy, PartialEq)]
pub enum WaitCause {
    Deletion,
    Mark,
}

/// One deletion or mark of a person, at the time `at` in microseconds.
pub struct Wait {
    pub id: String,
    pub cause: WaitCause,
    pub at: i64,
}

impl Wait {
    fn read(row: &Record) -> Wait {
        Wait {
            id: row.required(1),
            at: row.required::<TimestampWithTimeZone>(2).into_inner(),
            cause: if row.required(3) {
                WaitCause::Mark
            } else {
                WaitCause::Deletion
            },
        }
    }
}

/// Checks for the column `is_mark`, which the table of release 0.11.0 lacks until it is upgraded.
pub fn stores_marks() -> bool {
    let table = catalog::find("community_state", TABLE);
    table.is_some_and(|table| columns::named(table, "is_mark").is_some())
}

fn filled(sql: &str) -> String {
    fill(sql).replace(
        "<is_mark>",
        if stores_marks() { "is_mark" } else { "false" },
    )
}

/// Stores that the people `ids` were marked just now, and must be erased after `microseconds`.
pub fn add_marks(people: Oid, ids: Vec<String>, microseconds: i64) {
    let arguments = [people.into(), ids.into(), microseconds.into()];
    state::as_owner_of(TABLE, || query::execute(Uncached(ADD_MARKS), &arguments));
}

/// Stores that the marked people `ids` were deleted just now. They keep the deadline of their mark.
pub fn add_with_last_deadline(people: Oid, ids: Vec<String>) {
    if !ids.is_empty() {
        let arguments = [people.into(), ids.into()];
        state::as_owner_of(TABLE, || {
            query::execute(Uncached(ADD_WITH_LAST_DEADLINE), &arguments)
        });
    }
}

/// Returns the waits of the people `ids`, or for `None` of all people of the table, oldest first.
pub fn of_table(people: Oid, ids: Option<Vec<String>>) -> Vec<Wait> {
    let arguments = [people.into(), ids.into()];
    let read = || query::rows(&filled(OF_TABLE), &arguments, Wait::read);
    state::as_owner_of(TABLE, read).unwrap_or_default()
}

/// Stores that the people `ids` were deleted just now, and must be erased after `microseconds`.
pub fn add(people: Oid, ids: Vec<String>, microseconds: i64) {
    let arguments = [people.into(), ids.into(), microseconds.into()];
    state::as_owner_of(TABLE, || query::execute(Uncached(ADD), &arguments));
}

/// Returns the people whose erasure is waiting, ordered by table and then by deadline.
pub fn all() -> Vec<WaitingPerson> {
    read_people(READ)
}

/// Returns the people whose erasure has run, but still waits for the answer to a question.
pub fn unfinished() -> Vec<WaitingPerson> {
    read_people(READ_UNFINISHED)
}

fn read_people(sql: &str) -> Vec<WaitingPerson> {
    let read = || {
        query::rows(Uncached(sql), &[], |row| WaitingPerson {
            people: row.required(1),
            id: row.required(2),
            due_at: row.required(3),
            is_due: row.required(4),
            deleted_at: row.required::<TimestampWithTimeZone>(5).into_inner(),
        })
    };
    state::as_owner_of(TABLE, read).unwrap_or_default()
}

/// Removes the waits of the people `ids` whose deadline has passed, and returns them, oldest first.
pub fn take_due(people: Oid, ids: Vec<String>) -> Vec<Wait> {
    let arguments = [people.into(), ids.into()];
    let take = || query::rows(&filled(TAKE_DUE), &arguments, Wait::read);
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
    cancel_last(tables, ids, WaitCause::Deletion);
}

/// Cancels the last wait of each id, if it has this cause. An earlier one may be that of a previous
/// holder of the id.
pub fn cancel_last(tables: &[Oid], ids: Vec<String>, cause: WaitCause) {
    if !ids.is_empty() {
        let is_mark = cause == WaitCause::Mark;
        let arguments = [tables.to_vec().into(), ids.into(), is_mark.into()];
        state::as_owner_of(TABLE, || query::execute(&filled(CANCEL), &arguments));
    }
}

/// Checks whether a person's erasure has not run yet although `erase_after` does not delay it.
/// Either the person was deleted under a legal hold, or [`take_due`] has ended the delay and
/// `maintain()` has not yet erased the person.
pub fn is_any_overdue() -> bool {
    let read = || {
        if state::has_table(TABLE) {
            query::is_true(&fill(IS_ANY_WITHOUT_DEADLINE), &[])
        } else {
            query::is_true(&fill(IS_ANY_WAITING), &[])
        }
    };
    state::as_owner_of("erasure", read) == Some(true)
}
