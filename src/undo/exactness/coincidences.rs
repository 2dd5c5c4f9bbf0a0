//! Finds what only looks reverted, and the numbers that a partial revert would wind back.
//!
//! - A wrong transfer takes 100 from an account, and its owner then deposits 100.
//! - A purchase inserts a voucher, which is redeemed and deleted. An undo would refund it.
//! - A form deletes an invoice's lines and inserts them again, so the wrong price is in a new row.
//! - An import takes three ticket numbers from `projects.last_number`, and one ticket stays.
//!
//! In the first three cases, the row has a [`Stay`] that says `already reverted` and has a cause.
//! That is true only if the *entries* (rows of the audit log) show that an undo has put it back.

use super::repeated_changes::RowHistory;
use crate::engines::audit::{Operation, table_name};
use crate::error::undo as errors;
use crate::pg::catalog::constraints;
use crate::undo::model::findings::Findings;
use crate::undo::model::outcome::{UndoneRow, absent_rows};
use crate::undo::model::stay::{Stay, StayReason};
use crate::undo::reading::activity::{ChangeSource, LogActivity};
use crate::undo::reading::entries::{EntryPosition, LoggedTransaction, UndoEntry};
use pgrx::pg_sys::Oid;
use std::collections::{BTreeSet, HashMap, HashSet};

/// The stays of one table, each with the primary key of its row as text.
type Doubts<'a> = Vec<(&'a String, &'a mut Stay)>;

pub fn review(rows: &mut [UndoneRow], log: &LogActivity, findings: &mut Findings) {
    review_counters(rows, findings);

    let absent = absent_rows(rows);
    let mut reverted = rows.iter().filter(|row| row.reverts_values());
    let writes_anything = reverted.clone().next().is_some();
    let updates_or_restores = reverted.any(|row| !absent.contains(&(row.table_id, &row.key)));

    let mut numbers = HashMap::<Oid, Doubts>::new();
    let mut deleted = HashMap::<Oid, Doubts>::new();
    for row in rows {
        let Some(key) = &row.key else { continue };
        for stay in &mut row.stays {
            if !stay.is_already_reverted() || stay.causes.is_empty() {
                continue;
            }
            if row.operation == Operation::Delete {
                deleted.entry(row.table_id).or_default().push((key, stay));
            } else if writes_anything {
                numbers.entry(row.table_id).or_default().push((key, stay));
            }
        }
    }
    for (table, doubts) in numbers {
        review_numbers(table, doubts, log, findings);
    }
    for (table, doubts) in deleted {
        review_deleted(table, doubts, updates_or_restores, log, findings);
    }
}

fn review_counters(rows: &[UndoneRow], findings: &mut Findings) {
    let is_kept = |stay: &Stay| !stay.is_already_reverted() && stay.reason != StayReason::Deleted;
    let staying: BTreeSet<_> = rows
        .iter()
        .filter(|row| row.operation == Operation::Delete && row.stays.iter().any(is_kept))
        .map(|row| &row.table)
        .collect();
    for row in rows.iter().filter(|row| row.changes_number) {
        if let Some(other) = staying.iter().find(|table| ***table != row.table) {
            let inexact = findings.inexact(row.table_id, errors::wound_back(&row.table, other));
            inexact.suggests_skip = true;
            inexact.add_keys([row.key.clone()]);
        }
    }
}

fn review_numbers(table: Oid, doubts: Doubts, log: &LogActivity, findings: &mut Findings) {
    let keys = doubts.iter().map(|(key, _)| (*key).clone()).collect();
    let columns = doubts.iter().flat_map(|(_, stay)| &stay.columns).collect();
    let histories = RowHistory::read(table, &keys, columns, log);
    let name = table_name(table);
    for (key, stay) in doubts {
        let column = &stay.columns[0];
        if histories.get(key).is_none_or(|one| !one.was_undone(column)) {
            let inexact = findings.inexact(table, errors::equal_number(&name, column));
            inexact.add_keys([Some(key.clone())]);
            stay.reason = StayReason::Coincidence;
        }
    }
}

fn review_deleted(
    table: Oid,
    doubts: Doubts,
    updates_or_restores: bool,
    log: &LogActivity,
    findings: &mut Findings,
) {
    let key_columns = constraints::key_columns(table);
    let mut deletions: HashMap<_, _> = doubts.iter().map(|(key, _)| (*key, None)).collect();
    let mut inserting_transactions = HashSet::new();
    let mut inserting_contexts = HashSet::new();
    let mut add = |entry: UndoEntry, source| match entry.operation {
        _ if source == ChangeSource::Undone => (),
        Operation::Insert => {
            inserting_transactions.insert(LoggedTransaction::of(&entry.origin));
            inserting_contexts.extend(entry.origin.context.clone());
        }
        Operation::Delete => {
            if let Some(last) = entry
                .row_key(&key_columns)
                .and_then(|key| deletions.get_mut(&key))
                && last.as_ref().map(EntryPosition::of) < Some(EntryPosition::of(&entry))
            {
                *last = Some(entry);
            }
        }
        Operation::Update | Operation::Truncate => (),
    };
    log.each_change(table, &[], None, log.since, &mut add);

    let has_inserted = |entry: &UndoEntry| {
        let context = entry.origin.context.as_ref();
        inserting_transactions.contains(&LoggedTransaction::of(&entry.origin))
            || context.is_some_and(|context| inserting_contexts.contains(context))
    };
    let name = table_name(table);
    for (key, stay) in doubts {
        let report = match &deletions[key] {
            Some(entry) if log.is_of_undo(entry) => continue,
            Some(entry) if has_inserted(entry) => errors::rewritten_rows(&name),
            _ if updates_or_restores => errors::used_rows(&name),
            _ => continue,
        };
        let inexact = findings.inexact(table, report).also_if_removed();
        inexact.suggests_skip = true;
        inexact.add_keys([Some(key.clone())]);
        stay.reason = StayReason::Coincidence;
    }
}
