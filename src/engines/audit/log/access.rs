//! Selects the audit logs that an SQL function works on, and warns about those that the current
//! user may not use. A user "owns" a log if it has the privileges of the log's owner. A log's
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
/// case, warns that the erasure skips each other log that has erasable columns, or raises an error
/// if it would skip them all.
pub fn owned_for_erasure(log: Option<Regclass>) -> Vec<Oid> {
    let has_people =
        |other: &Oid| Log::look_up(*other).is_ok_and(|other| !other.spec.erasable.is_empty());
    if log.is_none() {
        let erasable: Vec<_> = find::all().into_iter().filter(has_people).collect();
        for other in erasable.iter().filter(|other| !owns(**other)) {
            warn_of_erasure(*other);
        }
        require_any_owned(&erasable);
    }
    owned(log)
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
    error::audit::log_left_out(&table_name(log), &owner_name(log), "erasure")
        .report(PgLogLevel::WARNING);
}

/// Returns `log`, whose owner or auditor the current user must be. Without `log`, returns all logs
/// that the user owns or audits, and warns that `work`, such as "checkpoint", excludes the others.
pub fn auditable(log: Option<Regclass>, work: &str) -> Vec<Oid> {
    match log {
        Some(named) if may_audit(named.oid()) || is_audited_table_but_no_log(named.oid()) => {
            vec![Log::open(named.oid()).table]
        }
        Some(_) => owned(log),
        None => {
            let (auditable, others): (Vec<_>, Vec<_>) =
                find::all().into_iter().partition(|log| may_audit(*log));
            for other in others {
                error::audit::log_not_audited(&table_name(other), &owner_name(other), work)
                    .report(PgLogLevel::WARNING);
            }
            auditable
        }
    }
}

/// Detects a mistake such as `verify_audit('orders')`, where `orders` only writes to a log. The
/// caller then skips the ownership check, so that an auditor gets an error with the log's name
/// instead of a permission error.
fn is_audited_table_but_no_log(table: Oid) -> bool {
    Log::look_up(table).is_err() && find::log_name_of(table).is_some()
}

fn owner_name(log: Oid) -> String {
    query::values::<String>(
        "SELECT relowner::regrole::text FROM pg_class WHERE oid = $1",
        &[log.into()],
    )
    .concat()
}
