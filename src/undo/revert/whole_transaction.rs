//! Implements `undo_transaction`: a revert that fails wherever `revert_changes` would ask.

use super::{attempt, explained, lines, selection, unconfirmed};
use crate::engines::audit::table_name;
use crate::error::{self, ErrorReport, undo as errors};
use crate::undo::model::confirmation::Confirmation;
use crate::undo::model::outcome::UndoneRow;
use crate::undo::model::request::{UndoRequest, UndoSelection};
use crate::undo::model::stay::{Stay, StayReason};
use crate::undo::reading::already_undone;
use crate::undo::reading::entries::{self, LoggedTransaction};
use pgrx::PgSqlErrorCode;
use pgrx::pg_sys::Oid;

/// Returns the written rows.
pub fn undo(target: Oid, entry: &str) -> Vec<UndoneRow> {
    // One query can pass each of a transaction's million entries, so return early for all but one.
    let layout = selection::layout_of(target);
    let named = entries::by_id(&layout, entry);
    let transaction = named.and_then(|named| LoggedTransaction::of(&named.origin));
    if transaction.is_some_and(|one| already_undone::is_undone(layout.log.table, &one)) {
        return Vec::new();
    }

    let request = UndoRequest {
        target,
        selection: UndoSelection::Entry(entry),
        confirm: &[],
    };
    let mut result = attempt::undo(&request);
    if !result.confirmations.is_empty() || result.rows.iter().any(UndoneRow::keeps_something) {
        let lines = lines::of(&result);
        let call = request.as_arguments();
        let reason = match result.confirmations.last() {
            Some(Confirmation::Inexact(one)) => one.report.message(),
            _ => "it would restore a consent or break a tree",
        };
        let ask = |items: &str| errors::unconfirmed_undo(items, reason, &call);
        let report = conflict(&result.rows, &call)
            .unwrap_or_else(|| unconfirmed(&request, &result, &lines, ask));
        error::raise(explained(report, &result, &lines));
    }

    result.warnings.send();
    result.rows.retain(|row| row.is_written);
    result.rows
}

/// Returns the error for the first row that stays. A row that only follows another comes last, and
/// one that a constraint rejects comes before that. `call` has the arguments for `revert_changes`.
fn conflict(rows: &[UndoneRow], call: &str) -> Option<ErrorReport> {
    let stays = rows
        .iter()
        .flat_map(|row| row.stays.iter().map(move |stay| (row, stay)));
    let (row, stay) = stays
        .filter(|(_, stay)| !stay.is_already_reverted())
        .min_by_key(|(_, stay)| {
            let follows = matches!(
                stay.reason,
                StayReason::WithParent | StayReason::WithTransaction
            );
            (follows, violated_constraint(stay.reason).is_some())
        })?;

    let subject = match &row.key {
        Some(key) => format!("row {key} of {}", row.table),
        None => format!("a row of {}", row.table),
    };
    let code = violated_constraint(stay.reason);
    Some(errors::conflict(code, &subject, &describe(stay), call))
}

fn violated_constraint(reason: StayReason) -> Option<PgSqlErrorCode> {
    match reason {
        StayReason::Taken => Some(PgSqlErrorCode::ERRCODE_UNIQUE_VIOLATION),
        StayReason::ParentMissing => Some(PgSqlErrorCode::ERRCODE_FOREIGN_KEY_VIOLATION),
        StayReason::CheckViolated => Some(PgSqlErrorCode::ERRCODE_CHECK_VIOLATION),
        _ => None,
    }
}

fn describe(stay: &Stay) -> String {
    let cause = stay.causes.last();
    let other_table = cause.map_or("another table".to_owned(), |cause| table_name(cause.table));
    let columns = cause
        .map(|cause| cause.columns.join(", "))
        .unwrap_or_default();
    match stay.reason {
        StayReason::Changed => match cause.and_then(|cause| cause.columns.first()) {
            Some(column) => format!("column \"{column}\" has changed since"),
            None => "it has changed since".to_owned(),
        },
        StayReason::Deleted => "it was deleted since".to_owned(),
        StayReason::KeyTaken => "its key is taken".to_owned(),
        StayReason::Taken => format!("another row has its value of ({columns})"),
        StayReason::Referenced => format!("it has gained rows of {other_table} that refer to it"),
        StayReason::ParentMissing => format!("it would reference a missing row of {other_table}"),
        StayReason::CheckViolated => {
            format!("its former value of ({columns}) violates a constraint")
        }
        StayReason::Erased => {
            "its values were erased from the log, or reference an erased row".to_owned()
        }
        StayReason::ErasureWaiting => {
            "its values belong to a deleted person whose erasure is waiting".to_owned()
        }
        StayReason::Consent => {
            "that would overwrite a withdrawal of consent, or change a match".to_owned()
        }
        StayReason::Person => "deleting from a table of people erases the person".to_owned(),
        StayReason::Unaudited => "the log no longer records its table".to_owned(),
        StayReason::WithParent
        | StayReason::WithTransaction
        | StayReason::AlreadyReverted
        | StayReason::Coincidence => {
            format!("it {}", stay.reason.outcome())
        }
    }
}
