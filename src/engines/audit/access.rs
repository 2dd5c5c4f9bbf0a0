//! Chooses the logs that a call works on, and warns of those that the caller may not use.

use super::log::setup::auditor;
use super::log::{Log, find, table_name};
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

/// Returns the log, whose owner the caller must be, or every log that the caller owns.
pub fn owned(log: Option<Regclass>) -> Vec<Oid> {
    match log {
        Some(log) => {
            catalog::require_owner(&log.open());
            vec![Log::open(log.oid()).table]
        }
        None => find::all().into_iter().filter(|log| owns(*log)).collect(),
    }
}

/// As [`owned`], and warns of each other log that can name people.
pub fn owned_for_erasure(log: Option<Regclass>) -> Vec<Oid> {
    let has_people =
        |other: &Oid| Log::look_up(*other).is_ok_and(|other| !other.spec.erasable.is_empty());
    if log.is_none() {
        find::all()
            .into_iter()
            .filter(|other| !owns(*other))
            .filter(has_people)
            .for_each(warn_of_erasure);
    }
    owned(log)
}

pub fn warn_of_erasure(log: Oid) {
    error::audit::log_left_out(&table_name(log), &owner_name(log), "erasure")
        .report(PgLogLevel::WARNING);
}

/// Returns the log, whose owner or auditor the caller must be, or every such log. Warns that the others are left out of `work`.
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

/// An auditor owns no recorded table, and still gets the error that names its log.
fn is_audited_table_but_no_log(table: Oid) -> bool {
    Log::look_up(table).is_err() && find::of_recorded(table).is_some()
}

fn owner_name(log: Oid) -> String {
    query::values::<String>(
        "SELECT relowner::regrole::text FROM pg_class WHERE oid = $1",
        &[log.into()],
    )
    .concat()
}
