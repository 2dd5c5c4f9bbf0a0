//! Finds out whether the undone request has changes that the call does not see, because their
//! *entries* (rows of an audit log) are in another log, or were pruned.
//!
//! A transfer between tables of two schemas has one entry in each schema's log. Reverting only one
//! of them would create money.

use crate::engines::audit::spec::Recording;
use crate::engines::audit::{Log, Source, table_name};
use crate::error::undo as errors;
use crate::pg::query::Snapshot;
use crate::pg::transaction::subtransaction::{attempt_unless_locked, run_and_roll_back};
use crate::undo::model::catalog::Catalog;
use crate::undo::model::findings::Findings;
use crate::undo::model::request::UndoSelection;
use crate::undo::reading::activity::LogActivity;
use crate::undo::reading::{already_undone, entries, log_tables};
use pgrx::pg_sys::Oid;

/// A request that begins so soon after the pruned part of the log may have begun within it.
const HOUR_IN_MICROSECONDS: i64 = 3_600_000_000;

pub fn review(
    selection: UndoSelection,
    catalog: &Catalog,
    activity: &LogActivity,
    findings: &mut Findings,
) {
    let own = &activity.layout.log;
    let context = match selection {
        UndoSelection::Context(context) => Some(context),
        UndoSelection::Entry(_) | UndoSelection::Entries(_) => None,
    };

    // Pruning applies to the whole log, so any table's timeline shows it.
    let tables = log_tables::all(own);
    if context.is_some()
        && let Some(cut) = tables.first().and_then(|any| any.timeline().last_cut())
        && activity.since < Some(cut.at.saturating_add(HOUR_IN_MICROSECONDS))
    {
        let report = errors::pruned_request(&own.name(), &cut.reason());
        findings.inexact(own.table, report).is_of_whole_call = true;
    }

    let _snapshot = Snapshot::Active.enter();
    let mut seen = vec![own.table];
    for attachment in catalog.attachments.iter() {
        if let Some(recording) = attachment.typed::<Recording>()
            && let Some(log) = attachment
                .table
                .name_in_schema(&recording.schema, &recording.log)
                .find()
            && !seen.contains(&log)
        {
            seen.push(log);
            // Read the other log in a subtransaction. Its rollback releases the locks, and a damaged
            // log then needs a confirmation instead of failing every undo in the database.
            let search = || has_entries(log, recording, context, activity);
            let report = match attempt_unless_locked(|| run_and_roll_back(search)) {
                Ok(false) => continue,
                Ok(true) => errors::other_log(&table_name(log)),
                Err(_) => errors::unreadable_log(&table_name(log)),
            };
            findings.inexact(log, report).is_of_whole_call = true;
        }
    }
}

/// Checks whether `log` has entries of the undone transactions or of the `context`, other than those
/// that the current transaction has undone too.
fn has_entries(
    log: Oid,
    recording: &Recording,
    context: Option<&str>,
    activity: &LogActivity,
) -> bool {
    let mut layout = entries::layout(Log::open(log), recording);
    let mut undone: Vec<_> = activity.undone.iter().collect();
    undone.retain(|one| !already_undone::is_undone(log, one));
    if entries::has_transaction(&layout, &undone) {
        return true;
    }

    let (Some(context), Some(column)) = (context, recording.column_of(&[Source::Context])) else {
        return false;
    };
    layout.mappings[0].insert(column.clone(), Source::Context);
    let mut transactions = entries::transactions_of_context(&layout, context).into_iter();
    transactions.any(|one| !already_undone::is_undone(log, &one))
}
