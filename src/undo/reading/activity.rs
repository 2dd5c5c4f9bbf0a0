//! Searches the audit log at the end of a call, for the checks of consents and trees and for the
//! result of a revert. These depend on other rows than those that the undo wrote.
//! Times are in microseconds.

use super::entries::{self, LoggedTransaction, UndoEntry};
use super::undo_calls::UndoCalls;
use super::{already_undone, log_tables};
use crate::engines::audit::layout::EntryLayout;
use crate::pg::query::Snapshot;
use crate::pg::transaction;
use crate::undo::model::target::WritePurpose;
use pgrx::pg_sys::Oid;
use std::cell::OnceCell;
use std::collections::HashSet;

#[derive(Clone, Copy, PartialEq)]
pub enum ChangeSource {
    /// One of the transactions that the call has undone.
    Undone,
    Other,
}

pub struct LogActivity<'a> {
    pub layout: &'a EntryLayout,
    pub undone: HashSet<LoggedTransaction>,
    /// The time of the earliest undone transaction.
    pub since: Option<i64>,
    call_start: i64,
    calls: OnceCell<UndoCalls>,
}

impl<'a> LogActivity<'a> {
    pub fn new(layout: &'a EntryLayout) -> LogActivity<'a> {
        let call_start = transaction::clock();
        LogActivity {
            layout,
            undone: HashSet::new(),
            since: Some(call_start),
            call_start,
            calls: OnceCell::new(),
        }
    }

    /// Returns the same search for another log.
    pub fn in_log<'b>(&self, layout: &'b EntryLayout) -> LogActivity<'b> {
        LogActivity {
            layout,
            undone: self.undone.clone(),
            since: self.since,
            call_start: self.call_start,
            calls: OnceCell::new(),
        }
    }

    pub fn add_undone(&mut self, transaction: &LoggedTransaction, time: Option<i64>) {
        self.undone.insert(transaction.clone());
        self.since = self.since.min(time);
    }

    /// Checks whether an entry belongs to a later transaction that the current one has already
    /// undone, or to that undo. One query can call `undo_transaction` for each transaction of a
    /// request, and these entries then cancel each other.
    pub fn is_cancelled(&self, entry: &UndoEntry) -> bool {
        match LoggedTransaction::of(&entry.origin) {
            Some(one) if one.is_running() => {
                entry.moment.and_then(already_undone::time_undone_at) > self.since
            }
            Some(one) => already_undone::is_undone(self.layout.log.table, &one),
            None => false,
        }
    }

    /// Returns whether an undo or `restore_row` wrote the entry, or `None` if neither did.
    pub fn purpose_of(&self, entry: &UndoEntry) -> Option<WritePurpose> {
        let read = || UndoCalls::read(self.layout.log.table);
        self.calls.get_or_init(read).purpose_of(entry)
    }

    pub fn is_of_undo(&self, entry: &UndoEntry) -> bool {
        self.purpose_of(entry) == Some(WritePurpose::Revert)
    }

    /// Calls `take` for each entry of `table` from `since` on that inserted or deleted a row,
    /// changed one of the `columns`, or was erased. Omits the call's own entries. `keys` can narrow
    /// the search to some rows. Returns false if the table is not audited in this log.
    ///
    /// Only the latest snapshot shows what others have committed while the call waited for a lock.
    pub fn each_change(
        &self,
        table: Oid,
        columns: &[String],
        keys: Option<&HashSet<String>>,
        since: Option<i64>,
        take: &mut dyn FnMut(UndoEntry, ChangeSource),
    ) -> bool {
        let tables = log_tables::all(&self.layout.log);
        let Some(table) = tables.iter().find(|one| one.includes(table)) else {
            return false;
        };

        let has_exact_times = self.layout.has_exact_times();
        let mut filter = |mut entry: UndoEntry| {
            let source = match LoggedTransaction::of(&entry.origin) {
                Some(one) if one.is_running() && entry.moment >= Some(self.call_start) => return,
                Some(one) if self.undone.contains(&one) => ChangeSource::Undone,
                Some(one) if one.is_running() && !has_exact_times => return,
                _ => ChangeSource::Other,
            };

            let moment = entry.moment.unwrap_or(self.call_start);
            [entry.old, entry.new] =
                table.change_with_current_names([entry.old, entry.new], moment);
            let is_relevant = match (&entry.old, &entry.new) {
                (Some(old), Some(new)) => columns
                    .iter()
                    .any(|name| old.has(name) && new.has(name) && old.get(name) != new.get(name)),
                _ => true,
            };
            if is_relevant && entries::is_change(&entry) {
                take(entry, source);
            }
        };
        Snapshot::Latest
            .run(|| entries::each_of_table(self.layout, table, keys, since, &mut filter));
        true
    }
}
