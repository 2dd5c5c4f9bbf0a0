//! Defers erasures from an audit log that is under a legal hold and has the option
//! `on_hold = wait`. They are stored in `community_state.postponed_erasure`, and `maintain()` runs
//! them after the hold is lifted. The subject of an erasure is a person, or a row of an audited
//! table.

use crate::engines::audit::log::access;
use crate::engines::audit::log::options::ON_HOLD;
use crate::engines::audit::log::removal::erase::erase_subjects;
use crate::engines::audit::log::removal::subjects::ErasureSubjects;
use crate::engines::audit::log::{Log, note, personal};
use crate::pg::claims;
use crate::pg::query::{self, Uncached};
use crate::{error, state};
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet};

const TABLE: &str = "postponed_erasure";

const ADD: &str = "
INSERT INTO community_state.postponed_erasure AS p (log, subject, entries) VALUES ($1::regclass, $2, $3)
ON CONFLICT (log, subject) DO UPDATE SET entries = p.entries || excluded.entries";

const LOGS: &str = "SELECT DISTINCT log::oid FROM community_state.postponed_erasure";

/// Reads the next postponed erasures of log $1, people first. The limit keeps the transaction of
/// `maintain()` short.
const NEXT: &str = "
SELECT subject, entries FROM community_state.postponed_erasure WHERE log::oid = $1 ORDER BY entries IS NOT NULL LIMIT 10000";

const DONE: &str =
    "DELETE FROM community_state.postponed_erasure WHERE log::oid = $1 AND subject = ANY ($2)";

pub fn postpones_erasures(log: &Log) -> bool {
    ON_HOLD.value(log.table).as_deref() == Some("wait") && note::is_on_hold(log)
}

pub fn refuse(log: &Log) -> ! {
    error::raise(error::person::erasure_waits(&log.name()))
}

/// Stores that `subject` must be erased from the entries with the primary keys `only`, or else from
/// all entries. Raises an error if ALTER EXTENSION UPDATE has not yet created the table.
pub fn add(log: &Log, subject: &str, only: Option<&BTreeSet<String>>) {
    let entries = only.map(|entries| entries.iter().cloned().collect::<Vec<_>>());
    let insert = || {
        query::execute(
            Uncached(ADD),
            &[log.table.into(), subject.into(), entries.into()],
        )
    };
    state::as_owner_of(TABLE, insert)
        .unwrap_or_else(|| error::raise(error::audit::hold_before_update(&log.name())));
}

/// Returns the ids of the log entries whose erasure is already postponed, for the audited rows with
/// the primary keys `keys`.
pub fn entries<'k>(log: Oid, keys: impl Iterator<Item = &'k str>) -> BTreeSet<String> {
    let sql = "SELECT unnest(entries) FROM community_state.postponed_erasure WHERE log::oid = $1 AND subject = ANY ($2)";
    let subjects: Vec<_> = keys.map(personal::record).collect();
    let mut entries = BTreeSet::new();
    state::as_owner_of(TABLE, || {
        query::for_each(Uncached(sql), &[log.into(), subjects.into()], |row| {
            entries.extend(row.text(1))
        })
    });
    entries
}

/// Returns the logs whose postponed erasures can run now, for example because the hold was lifted.
pub fn due() -> Vec<Oid> {
    let mut logs =
        state::as_owner_of(TABLE, || query::values::<Oid>(LOGS, &[])).unwrap_or_default();
    logs.retain(|log| !Log::look_up(*log).is_ok_and(|log| postpones_erasures(&log)));
    logs
}

pub fn carry_out() {
    due().into_iter().for_each(carry_out_in);
}

/// Runs the next batch of the erasures that were postponed in the log `table`.
pub fn carry_out_in(table: Oid) {
    let read = || {
        query::rows(NEXT, &[table.into()], |row| {
            (row.required::<String>(1), row.get::<Vec<String>>(2))
        })
    };
    let mut next = state::as_owner_of(TABLE, read).unwrap_or_default();

    // The database owner could insert any subject into `postponed_erasure`. So in a log that
    // the current user does not own, erase only account uuids. Other subjects stay queued until
    // that user is granted the role of the log's owner.
    let log = Log::look_up(table);
    if log.is_ok() && !access::owns(table) {
        next.retain(|(subject, _)| claims::uuid(subject).is_some());
    }

    let done: Vec<_> = next.iter().map(|(subject, _)| subject.clone()).collect();
    if let Ok(log) = log {
        erase_all(&log, next);
    }
    state::as_owner_of(TABLE, || {
        query::execute(Uncached(DONE), &[table.into(), done.into()])
    });
}

/// Runs postponed erasures. A subject without a list of entries is a person, who is erased from the
/// whole log. The others are audited rows, which are erased together from their listed entries.
fn erase_all(log: &Log, postponed: Vec<(String, Option<Vec<String>>)>) {
    let mut records = BTreeMap::new();
    for (subject, entries) in postponed {
        if let Some(entries) = entries {
            records.insert(subject, BTreeSet::from_iter(entries));
        } else {
            erase_subjects(log, &ErasureSubjects::Everywhere(&subject));
        }
    }

    // The entries to erase were listed when the erasure was postponed, so newer ones do not matter.
    erase_subjects(log, &ErasureSubjects::chosen(records, None));
}
