//! Erases an account or an actor from several logs.

use super::erase::erase_subjects;
use super::postponed;
use super::subjects::ErasureSubjects;
use crate::engines::audit::log::sealing::seal;
use crate::engines::audit::log::{Log, table_name};
use crate::pg::query;
use crate::pg::transaction::subtransaction::{
    attempt, attempt_unless_locked, message, sql_error_code,
};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;

/// Erases the person from each of the logs. Returns the logs that had entries about the person, and how many.
pub fn erase_from(logs: Vec<Oid>, person: &str) -> Vec<(String, i64)> {
    let mut erased = Vec::new();
    for table in logs {
        if postpone_if_on_hold(table, person) {
            continue;
        }
        seal::record_erased_person(table, person);
        // A log that cannot be written to must not keep an account from being deleted.
        let result = attempt(|| {
            let log = Log::open(table);
            let entries = if log.spec.erasable.is_empty() {
                0
            } else {
                erase_subjects(&log, &ErasureSubjects::Everywhere(person))
            };
            (log.name(), entries)
        });
        match result {
            Ok((_, 0)) => (),
            Ok(log) => erased.push(log),
            Err(failure) if TRANSIENT_ERRORS.contains(&sql_error_code(&failure)) => {
                failure.rethrow()
            }
            Err(failure) => {
                let name = table_name(table);
                warning!(
                    "audit log {name} still names a person who was erased: {}",
                    message(&failure)
                );
            }
        }
    }
    erased
}

/// Errors that the next attempt may not meet. The deletion fails with them, or the person would stay in a sound log.
const TRANSIENT_ERRORS: [PgSqlErrorCode; 6] = [
    PgSqlErrorCode::ERRCODE_READ_ONLY_SQL_TRANSACTION,
    PgSqlErrorCode::ERRCODE_T_R_SERIALIZATION_FAILURE,
    PgSqlErrorCode::ERRCODE_T_R_DEADLOCK_DETECTED,
    PgSqlErrorCode::ERRCODE_LOCK_NOT_AVAILABLE,
    PgSqlErrorCode::ERRCODE_DISK_FULL,
    PgSqlErrorCode::ERRCODE_OUT_OF_MEMORY,
];

/// Returns true if the erasure waits for the end of the log's hold. That of a trigger belongs to a deletion, and is postponed.
/// Any other raises 55000.
fn postpone_if_on_hold(table: Oid, person: &str) -> bool {
    let waiting = || {
        Log::look_up(table)
            .ok()
            .filter(|log| !log.spec.erasable.is_empty() && postponed::must_wait(log))
    };
    let Ok(Some(log)) = attempt_unless_locked(waiting) else {
        return false;
    };
    match query::values::<i32>("SELECT pg_trigger_depth()", &[])[..] {
        [0] => postponed::refuse(&log),
        _ => postponed::add(&log, person, None),
    }
    true
}
