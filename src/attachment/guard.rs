//! Runs health checks in subtransactions with a short `lock_timeout`, so that a lock or an error on
//! one table does not hide the results (findings) for the others.

use super::finding::{Finding, Severity};
use super::fix::Fix;
use crate::pg::context::with_settings;
use crate::pg::query::Snapshot;
use crate::pg::transaction::subtransaction;
use pgrx::PgSqlErrorCode;
use std::cell::Cell;

/// The initial `lock_timeout`, after which a check reports "not checked". It must outlast
/// autovacuum, which locks a table or catalog to truncate it, and looks for waiting sessions only
/// every 20 ms.
const FIRST_WAIT: &str = "250ms";
/// The `lock_timeout` after one check has timed out. It is short because the same lock would
/// probably block many of the following checks too.
const LATER_WAIT: &str = "5ms";

backend_state! {
    static LOCK_TIMEOUT: Cell<&'static str> = const { Cell::new(FIRST_WAIT) };
}

pub fn reset_lock_timeout() {
    LOCK_TIMEOUT.set(FIRST_WAIT);
}

/// Checks each item, such as a table, in a separate subtransaction.
pub fn each<T, F: IntoIterator<Item = Finding>>(
    items: impl IntoIterator<Item = T>,
    check: impl Fn(T) -> F,
) -> Vec<Finding> {
    let guarded = |item| run(|| check(item).into_iter().collect());
    items.into_iter().flat_map(guarded).collect()
}

/// Returns the findings of `check`, or one finding "not checked" if it fails. The subtransaction is
/// always rolled back, which releases the check's locks. A cancellation or `statement_timeout` is
/// raised.
pub fn run(check: impl FnOnce() -> Vec<Finding>) -> Vec<Finding> {
    // Use one snapshot, so that the check's queries agree with each other while other sessions
    // commit.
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
