//! Implements `revert_changes`: an undo that keeps every later change, reverts the rest, and
//! reports what *stays* as it is.
//!
//! 1. [`selection`] finds the request's transactions, and [`overview`] reads them all before the
//!    first one is reverted.
//! 2. An [`attempt`] reverts them one by one. Its [`decisions`] remove writes from each plan:
//!    [`already_reverted`] finds the rows that need none, [`later_values`] and [`related_keys`] decide
//!    each value of an UPDATE, and [`target_rule`] keeps a transaction whose main change cannot be
//!    reverted.
//! 3. [`lines`] builds the result. [`whole_transaction`] is a revert that confirms nothing.
//!
//! The writes run before the confirmations are checked, because only they show which are needed. A
//! refusal rolls them back, and so does a dry run, which therefore returns the real call's result.

mod already_reverted;
mod attempt;
mod decisions;
mod later_values;
mod lines;
mod overview;
mod related_keys;
mod selection;
mod target_rule;
pub mod whole_transaction;

use super::model::confirmation::Confirmation;
use super::model::outcome::UndoneRow;
use super::model::request::{INEXACT, SET_NULL, SKIP, UndoRequest};
use super::model::stay::{StayReason, joined_causes};
use crate::attachment::literal::text_array;
use crate::engines::audit::{current_log, table_name};
use crate::error::{self, ErrorReport, undo as errors};
use crate::pg::query::{self, Unpinned};
use crate::pg::transaction::subtransaction::{attempt_unless_locked, run_and_roll_back};
use attempt::UndoResult;
use lines::RevertLine;
use pgrx::PgLogLevel;
use std::collections::{BTreeSet, HashSet};

/// Returns what [`revert`] would return, and changes nothing. Warns if that call would fail
/// whatever is confirmed. Raises the error of a deferred constraint that its commit would violate.
pub fn preview(request: &UndoRequest) -> Vec<RevertLine> {
    // Deferred triggers of the application may need the caller's search path.
    let check_deferred = || query::execute(Unpinned("SET CONSTRAINTS ALL IMMEDIATE"), &[]);
    // That statement also checks the caller's earlier writes, which may still be incomplete.
    let can_check = attempt_unless_locked(|| run_and_roll_back(check_deferred)).is_ok();

    run_and_roll_back(|| {
        let result = attempt::undo(request);
        let lines = lines::of(&result);
        let refusal = refusal(&result, &lines);
        result.warnings.send();
        if let Some(report) = refusal {
            report.report(PgLogLevel::WARNING);
        } else if can_check {
            check_deferred();
        }
        lines
    })
}

/// Raises 55000 if nothing can be reverted, or if `confirm` lacks a needed confirmation.
pub fn revert(request: &UndoRequest) -> Vec<RevertLine> {
    let result = attempt::undo(request);
    let lines = lines::of(&result);
    if let Some(report) = refusal(&result, &lines) {
        error::raise(report);
    }

    let mut needed = lines.iter().filter_map(|line| line.confirm_with.as_ref());
    if needed.any(|item| !request.confirm.contains(item)) {
        let report = unconfirmed(request, &result, &lines, errors::unconfirmed_revert);
        error::raise(explained(report, &result, &lines));
    }

    result.warnings.send();
    if result.rows.iter().any(UndoneRow::keeps_something) {
        let report = errors::partly_reverted().set_detail(lines::summary(&lines).join("\n"));
        report.report(PgLogLevel::WARNING);
    }
    lines
}

/// Returns the error that `report` builds from the needed items of `confirm`. If a table can be
/// skipped, the hint passes `skip` for it instead of `inexact`.
fn unconfirmed(
    request: &UndoRequest,
    result: &UndoResult,
    lines: &[RevertLine],
    report: impl Fn(&str) -> ErrorReport,
) -> ErrorReport {
    let mut items: BTreeSet<_> = lines
        .iter()
        .filter_map(|line| line.confirm_with.clone())
        .collect();
    // A call without these items would have another result than the one to confirm.
    let passed = request.confirm.iter().cloned();
    items.extend(passed.filter(|item| item.starts_with(SET_NULL) || item.starts_with(SKIP)));
    let refusal = report(&text_array(&items));

    let mut offered = Vec::new();
    for table in &result.skippable {
        let inexact = format!("{INEXACT}{table}");
        if !request.confirm.contains(&inexact) {
            items.remove(&inexact);
            items.insert(format!("{SKIP}{table}"));
            offered.push(table.as_str());
        }
    }
    if offered.is_empty() {
        return refusal;
    }
    let call = request.as_arguments_with(&Vec::from_iter(items));
    refusal.set_hint(errors::skip_hint(&offered.join(", "), &call))
}

/// Gives a refusal a DETAIL that lists what stays, and what each confirmation means. If triggers make
/// the result inexact, its hint also says how to avoid them.
fn explained(mut report: ErrorReport, result: &UndoResult, lines: &[RevertLine]) -> ErrorReport {
    let mut detail = lines::summary(lines);
    if !detail.is_empty() {
        detail.push(errors::PARTIAL_CAUTION.to_owned());
    }
    detail.extend(unaudited_obstacles(result));
    detail.extend(result.confirmations.iter().map(Confirmation::explanation));

    let is_by_trigger =
        |one: &Confirmation| matches!(one, Confirmation::Inexact(one) if one.is_by_trigger);
    if result.confirmations.iter().any(is_by_trigger)
        && let (Some(first), Some(second)) = (report.hint(), result.triggers.hint())
    {
        let hint = format!("{first} {second}");
        report = report.set_hint(hint);
    }
    report.set_detail(detail.join("\n"))
}

/// Returns the error for a revert in which something stays, and nothing else is left to revert.
fn refusal(result: &UndoResult, lines: &[RevertLine]) -> Option<ErrorReport> {
    let rows = &result.rows;
    if !rows.iter().any(UndoneRow::keeps_something) || rows.iter().any(UndoneRow::reverts_values) {
        return None;
    }

    let mut stays = rows.iter().flat_map(|row| &row.stays);
    let mut report = if stays.any(|stay| stay.reason == StayReason::WithTransaction) {
        errors::target_not_revertible()
    } else {
        errors::nothing_revertible()
    };
    let mut detail = lines::summary(lines);
    if let Some(obstacles) = unaudited_obstacles(result) {
        detail.push(obstacles);
        report = report.set_hint(errors::UNAUDITED_OBSTACLES_HINT);
    }
    Some(report.set_detail(detail.join("\n")))
}

/// Describes the unaudited tables whose rows make something stay. No later entry can show them.
fn unaudited_obstacles(result: &UndoResult) -> Option<String> {
    let stays = result.rows.iter().flat_map(|row| &row.stays);
    let causes = joined_causes(stays.map(|stay| &stay.causes));
    let tables: HashSet<_> = causes.iter().map(|cause| cause.table).collect();
    let unaudited = tables
        .into_iter()
        .filter(|table| current_log(*table).is_none());
    let mut names: Vec<_> = unaudited.map(table_name).collect();
    names.sort();
    (!names.is_empty()).then(|| errors::unaudited_obstacles(&names.join(", ")))
}
