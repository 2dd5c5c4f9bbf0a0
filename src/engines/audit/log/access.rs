//! Selects the audit logs that an SQL function works on, and finds those that the current user
//! may not use. A user "owns" a log if it has the privileges of the log's owner. A log's
//! auditor is the role in its option `auditor`, which may verify and export it.

use super::setup::auditor;
use super::{Log, find, table_name};
use crate::error;
use crate::pg::arguments::Regclass;
use crate::pg::catalog::{self, lookup};
use crate::pg::query;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

pub fn owns(log: Oid) -> bool {
    lookup::owner(log)
        .is_some_and(|owner| catalog::has_privileges_of(catalog::current_user(), owner))
}

pub fn may_audit(log: Oid) -> bool {
    owns(log) || auditor::is_current_user(log)
}

/// Returns `log`, or raises an error if the current user does not own it. Without `log`, returns
/// every log that the user owns.
pub fn owned(log: Option<Regclass>) -> Vec<Oid> {
    match log {
        Some(log) => {
            catalog::require_owner(&log.open());
            vec![Log::open(log.oid()).table]
        }
        None => find::all().into_iter().filter(|log| owns(*log)).collect(),
    }
}

/// Returns `log`, which the current user must own, or else all of that user's logs. In the second
/// case, also returns the other logs that have erasable columns, which an erasure has to skip.
/// Raises an error if it would skip them all.
pub fn owned_for_erasure(log: Option<Regclass>) -> (Vec<Oid>, Vec<Oid>) {
    let has_people =
        |other: &Oid| Log::look_up(*other).is_ok_and(|other| !other.spec.erasable.is_empty());
    let mut skipped = Vec::new();
    if log.is_none() {
        skipped = find::all().into_iter().filter(has_people).collect();
        require_any_owned(&skipped);
        skipped.retain(|other| !owns(*other));
        skipped.iter().copied().for_each(warn_of_erasure);
    }
    (owned(log), skipped)
}

/// Raises 42501 if an erasure would skip all of `logs`, because a program would take its empty
/// result for success. Does nothing in a trigger, where the error would block an account's deletion.
pub fn require_any_owned(logs: &[Oid]) {
    if let Some(first) = logs.first()
        && !logs.iter().any(|log| owns(*log))
        && !is_in_trigger()
    {
        error::raise(error::audit::no_own_log(
            &table_name(*first),
            &owner_name(*first),
        ));
    }
}

pub fn is_in_trigger() -> bool {
    query::values::<i32>("SELECT pg_trigger_depth()", &[]) != [0]
}

pub fn warn_of_erasure(log: Oid) {
    error::audit::log_left_out(&table_name(log), &owner_name(log)).report(PgLogLevel::WARNING);
}

/// Returns `log`, whose owner or auditor the current user must be.
pub fn auditable(log: Regclass) -> Oid {
    if may_audit(log.oid()) || is_audited_table_but_no_log(log.oid()) {
        return Log::open(log.oid()).table;
    }
    owned(Some(log))[0]
}

/// Returns [`auditable`] `log`, or else all logs that the user owns or audits. In the second case,
/// also returns the other logs.
pub fn all_auditable(log: Option<Regclass>) -> (Vec<Oid>, Vec<Oid>) {
    match log {
        Some(log) => (vec![auditable(log)], Vec::new()),
        None => find::all().into_iter().partition(|log| may_audit(*log)),
    }
}

/// Detects a mistake such as `verify_audit('orders')`, where `orders` only writes to a log. The
/// caller then skips the ownership check, so that an auditor gets an error with the log's name
/// instead of a permission error.
fn is_audited_table_but_no_log(table: Oid) -> bool {
    Log::look_up(table).is_err() && find::log_name_of(table).is_some()
}

pub fn owner_name(log: Oid) -> String {
    query::values::<String>(
        "SELECT relowner::regrole::text FROM pg_class WHERE oid = $1",
        &[log.into()],
    )
    .concat()
}
