//! Recognizes the *entries* (rows of the audit log) that an earlier undo or `restore_row` wrote.
//!
//! Their context normally begins with `undo of` or `restore of`. If the application has set its
//! own, they look like an edit, so the call's period is stored in `community_state.undo_call`.

use super::entries::UndoEntry;
use crate::engines::audit::entry::{microseconds, timestamp};
use crate::pg::query::{self, Snapshot};
use crate::state;
use crate::undo::model::context::{self, RESTORE_CONTEXT, UNDO_CONTEXT};
use crate::undo::model::target::WritePurpose;
use pgrx::pg_sys::Oid;
use std::collections::HashMap;
use std::ops::RangeInclusive;

const TABLE: &str = "undo_call";

const RECORD: &str = "
INSERT INTO community_state.undo_call VALUES ($1, pg_current_xact_id(), $2, clock_timestamp(), $3)";

const OF_LOG: &str = "
SELECT transaction_id::text, began_at, ended_at, is_restore FROM community_state.undo_call WHERE log = $1";

/// The periods of a log's stored calls, by their transaction's id.
pub struct UndoCalls(HashMap<String, Vec<(RangeInclusive<Option<i64>>, WritePurpose)>>);

impl UndoCalls {
    pub fn read(log: Oid) -> UndoCalls {
        let mut calls = HashMap::<String, Vec<_>>::new();
        let read = || {
            query::for_each(OF_LOG, &[log.into()], |row| {
                let period = microseconds(row, 2)..=microseconds(row, 3);
                let purpose = if row.value(4) {
                    WritePurpose::Restore
                } else {
                    WritePurpose::Revert
                };
                let own = calls.entry(row.required(1)).or_default();
                own.push((period, purpose));
            })
        };
        state::as_owner_of(TABLE, || Snapshot::Latest.run(read));
        UndoCalls(calls)
    }

    /// Returns `None` for an entry of the application itself.
    pub fn purpose_of(&self, entry: &UndoEntry) -> Option<WritePurpose> {
        let context = entry.origin.context.as_deref().unwrap_or_default();
        purpose_of_context(context).or_else(|| {
            let mut calls = self.0.get(entry.origin.transaction.as_ref()?)?.iter();
            let (_, purpose) = calls.find(|(period, _)| period.contains(&entry.moment))?;
            Some(*purpose)
        })
    }
}

/// Stores a call that has run from `began` until now, unless its context identifies it.
pub fn record(log: Oid, purpose: WritePurpose, began: i64) {
    if context::of_session().is_some_and(|own| purpose_of_context(&own).is_none()) {
        let arguments = [
            log.into(),
            timestamp(Some(began)).into(),
            (purpose == WritePurpose::Restore).into(),
        ];
        state::as_owner_of(TABLE, || query::execute(RECORD, &arguments));
    }
}

fn purpose_of_context(context: &str) -> Option<WritePurpose> {
    if context.starts_with(UNDO_CONTEXT) {
        Some(WritePurpose::Revert)
    } else if context.starts_with(RESTORE_CONTEXT) {
        Some(WritePurpose::Restore)
    } else {
        None
    }
}
