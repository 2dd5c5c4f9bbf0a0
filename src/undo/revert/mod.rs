//! Implements `revert_changes`: an undo that keeps every later change, reverts the rest, and
//! reports what *stays* as it is.
//!
//! It runs the same steps as `undo_changes`, and adds these parts:
//!
//! 1. [`overview`] reads all transactions of the request before the first one is reverted.
//! 2. [`already_reverted`] finds the rows that need no write.
//! 3. [`later_values`] decides each value of an UPDATE, and [`json_keys`] each key of a `jsonb`
//!    object. [`checks`] predicts the violations of CHECK and NOT NULL constraints.
//! 4. [`target_rule`] reverts nothing of a transaction whose main change cannot be reverted.
//! 5. [`repeated_changes`] finds the later changes that comparing values cannot reveal.
//! 6. [`lines`] builds the result.
//!
//! The writes run before the confirmations are checked, because only they show which are needed. A
//! refusal rolls them back, and so does a dry run, which therefore returns the real call's result.

pub mod already_reverted;
pub mod checks;
pub mod json_keys;
pub mod later_values;
pub mod lines;
pub mod overview;
pub mod repeated_changes;
pub mod target_rule;

use super::arguments::{SET_NULL, UndoRequest, is_confirmation};
use super::call::{self, UndoResult};
use super::outcome::{ChangeWeight, UndoneRow};
use super::planning::stay::StayReason;
use crate::attachment::literal::text_array;
use crate::error::{self, undo as errors};
use crate::pg::query::{self, Unpinned};
use crate::pg::transaction::subtransaction::{attempt_unless_locked, run_and_roll_back};
use lines::{PARTIAL, RevertLine};
use pgrx::PgLogLevel;
use pgrx::pg_sys::panic::ErrorReport;
use std::collections::BTreeSet;

/// Returns what [`revert`] would return, and changes nothing. Warns if that call would fail
/// whatever is confirmed. Raises the error of a deferred constraint that its commit would violate.
pub fn preview(request: &UndoRequest) -> Vec<RevertLine> {
    // Deferred triggers of the application may need the caller's search path.
    let check_deferred = || query::execute(Unpinned("SET CONSTRAINTS ALL IMMEDIATE"), &[]);
    // That statement also checks the caller's earlier writes, which may still be incomplete.
    let can_check = attempt_unless_locked(|| run_and_roll_back(check_deferred)).is_ok();

    run_and_roll_back(|| {
        let result = call::undo(request);
        let lines = lines::of(&result);
        if let Some(report) = refusal(&result, &lines) {
            report.report(PgLogLevel::WARNING);
        } else if can_check {
            check_deferred();
        }
        lines
    })
}

/// Raises 55000 if nothing can be reverted, or if `confirm` lacks a needed confirmation.
pub fn revert(request: &UndoRequest) -> Vec<RevertLine> {
    let result = call::undo(request);
    let lines = lines::of(&result);
    if let Some(report) = refusal(&result, &lines) {
        error::raise(report);
    }

    let mut detail = lines::summary(&lines);
    let is_partial = result.rows.iter().any(UndoneRow::keeps_something);
    let mut needed: BTreeSet<_> = lines
        .iter()
        .filter_map(|line| line.confirm_with.as_ref())
        .collect();
    if needed.iter().any(|item| !request.confirm.contains(item)) {
        if is_partial {
            detail.push(errors::PARTIAL_CAUTION.to_owned());
        }
        if keeps_transaction(&result) {
            detail.push(errors::pass_the_log(&result.log));
        }
        detail.extend(
            result
                .confirmations
                .iter()
                .map(|one| one.explanation.clone()),
        );
        // A call without the items `set null` would have another result than the one to confirm.
        let passed = request.confirm.iter();
        needed.extend(passed.filter(|item| item.starts_with(SET_NULL)));
        let report = errors::unconfirmed_revert(&text_array(needed));
        error::raise(report.set_detail(detail.join("\n")));
    }

    if is_partial {
        let report = errors::partly_reverted().set_detail(detail.join("\n"));
        report.report(PgLogLevel::WARNING);
    }
    lines
}

/// Returns the error for a revert in which something stays, and nothing else is left to revert.
fn refusal(result: &UndoResult, lines: &[RevertLine]) -> Option<ErrorReport> {
    let reverts_values = |row: &UndoneRow| row.is_written && row.weight > ChangeWeight::Touch;
    let rows = &result.rows;
    if !rows.iter().any(UndoneRow::keeps_something) || rows.iter().any(reverts_values) {
        return None;
    }

    let report = if keeps_transaction(result) {
        errors::target_not_revertible(&result.log)
    } else {
        errors::nothing_revertible()
    };
    Some(report.set_detail(lines::summary(lines).join("\n")))
}

/// Raises 22023 for an item that is neither `set null …` nor has a form of the column
/// `confirm_with`.
pub fn require_known_confirmations(items: &[String]) {
    for item in items {
        if !(item == PARTIAL || item.starts_with(SET_NULL) || is_confirmation(item)) {
            error::raise(errors::unknown_confirmation(item));
        }
    }
}

fn keeps_transaction(result: &UndoResult) -> bool {
    let mut stays = result.rows.iter().flat_map(|row| &row.stays);
    stays.any(|stay| stay.reason == StayReason::WithTransaction)
}
