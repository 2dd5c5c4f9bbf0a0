//! Keeps a lock or an error in one part of a health check from hiding the findings of the other parts.

use super::finding::{Finding, Severity};
use super::fix::Fix;
use crate::pg::context::with_settings;
use crate::pg::query::Snapshot;
use crate::pg::transaction::subtransaction;
use pgrx::PgSqlErrorCode;
use std::cell::Cell;

/// A check gives up after waiting this long for a lock, and its row says so. Autovacuum locks a table or a catalog to
/// truncate it, and looks for waiting sessions only every 20 ms.
const FIRST_WAIT: &str = "250ms";
/// A lock that outlasted one check would probably hold up many of the following ones too.
const LATER_WAIT: &str = "5ms";

backend_state! {
    static LOCK_TIMEOUT: Cell<&'static str> = const { Cell::new(FIRST_WAIT) };
}

pub fn reset_lock_timeout() {
    LOCK_TIMEOUT.set(FIRST_WAIT);
}

/// Checks each item, such as a table, under a guard of its own.
pub fn each<T, F: IntoIterator<Item = Finding>>(
    items: impl IntoIterator<Item = T>,
    check: impl Fn(T) -> F,
) -> Vec<Finding> {
    let guarded = |item| run(|| check(item).into_iter().collect());
    items.into_iter().flat_map(guarded).collect()
}

/// Returns the findings of `check`, or one finding with the error that it raised. The rollback releases its locks.
pub fn run(check: impl FnOnce() -> Vec<Finding>) -> Vec<Finding> {
    // The queries of one check must agree with each other, although other sessions commit.
    let _snapshot = Snapshot::Active.enter();
    let found = subtransaction::attempt(|| {
        subtransaction::run_and_roll_back(|| {
            with_settings(&[(c"lock_timeout", LOCK_TIMEOUT.get())], check)
        })
    });
    found.unwrap_or_else(|failure| {
        let object = "not checked";
        let code = subtransaction::sql_error_code(&failure);
        let finding = if code == PgSqlErrorCode::ERRCODE_LOCK_NOT_AVAILABLE {
            LOCK_TIMEOUT.set(LATER_WAIT);
            let detail = "not checked: another session has locked a table";
            Finding::new(Severity::Ok, object, detail)
        } else {
            let message = subtransaction::message(&failure);
            Finding::new(Severity::Error, object, &message)
                .with_heading("A check failed with an error.")
                .with_explanation(format!("The error was: {message}."))
                .with_fix(Fix::repair(
                    "to list the objects that a module is missing",
                    "SELECT * FROM community_core.verify_module()",
                ))
        };
        vec![Finding {
            value: None,
            is_unchecked: true,
            ..finding
        }]
    })
}
