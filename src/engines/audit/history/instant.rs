//! Decides which audit entries (rows of the log) had taken effect at a given time.
//!
//! The log has no commit times, so the entries of a transaction take effect together, at the last
//! of them. If a transfer updates `accounts` at 10:00 and 10:02, it is *open* at 10:01, and neither
//! change counts yet. Detecting that requires the log's column `happened_at`. A *note* is metadata
//! in the log, such as a record of a migration.

use super::reader::HistoryReader;
use super::statements;
use crate::engines::audit::reading::entry::{LogEntry, timestamp};
use crate::pg::context::preferring_indexes;
use crate::pg::query;
use crate::pg::transaction;
use pgrx::prelude::*;
use std::cell::LazyCell;
use std::collections::BTreeSet;

/// The argument `at` of `audit_row_at` or `audit_table_at`, with the transactions open at that
/// time.
pub struct Instant {
    time: TimestampWithTimeZone,
    /// The start time and id of transactions that had begun by `time`, and wrote an entry after it.
    open: BTreeSet<(i64, Option<String>)>,
}

impl Instant {
    /// Finds all transactions that were open at `time`. Finds none if the log lacks `happened_at`,
    /// the exact time of each entry.
    pub fn of_log(reader: &HistoryReader, time: TimestampWithTimeZone) -> Instant {
        let mut open = BTreeSet::new();
        if reader.layout.has_exact_times() {
            let sql = reader.sql(statements::OPEN);
            reader.log.owner_switch().run(|| {
                query::for_each(&sql, &[time.into()], |row| {
                    let start = row.required::<TimestampWithTimeZone>(1);
                    open.insert((start.into_inner(), row.text(2)));
                })
            });
        }
        Instant { time, open }
    }

    /// Checks only whether the last transaction that changed one row by `time` was open. The
    /// earlier ones must have committed, since they released the row's lock. `changes` are sorted,
    /// oldest first.
    pub fn of_row(
        reader: &HistoryReader,
        time: TimestampWithTimeZone,
        changes: &[LogEntry],
    ) -> Instant {
        let open = BTreeSet::new();
        let mut instant = Instant { time, open };
        if let Some(last) = changes[..instant.count(changes)].last()
            && let Some(start) = timestamp(last.origin.time)
            && wrote_after(reader, time, start, last.origin.transaction.as_deref())
        {
            instant
                .open
                .insert((start.into_inner(), last.origin.transaction.clone()));
        }
        instant
    }

    pub fn microseconds(&self) -> i64 {
        self.time.into_inner()
    }

    /// Returns the start times of the open transactions.
    pub fn starts(&self) -> Vec<TimestampWithTimeZone> {
        let starts = self.open.iter();
        starts
            .filter_map(|(start, _)| TimestampWithTimeZone::try_from(*start).ok())
            .collect()
    }

    /// Returns how many of a row's `changes`, which are sorted oldest first, had taken effect.
    pub fn count(&self, changes: &[LogEntry]) -> usize {
        let counts = |change: &&LogEntry| {
            let start = change.origin.time;
            let is_open = |start| {
                self.open
                    .contains(&(start, change.origin.transaction.clone()))
            };
            self.has_own(start)
                || change.moment <= Some(self.microseconds()) && !start.is_some_and(is_open)
        };
        changes.iter().take_while(counts).count()
    }

    /// Returns the number of migrations of the table's columns that had taken effect, which
    /// identifies the column names of that time.
    pub fn version(&self, reader: &HistoryReader) -> usize {
        let migrations = reader.timeline.columns.0.iter();
        let settled = LazyCell::new(|| notes_cutoff(reader, self.time));
        migrations
            .take_while(|one| one.at <= *settled || self.has_own(one.began))
            .count()
    }

    /// Returns the time up to which notes count as earlier, in microseconds. Like its entries, the
    /// notes of the caller's own transaction count from its start.
    pub fn cutoff(&self, reader: &HistoryReader) -> i64 {
        let own = reader
            .timeline
            .notes
            .iter()
            .filter(|(_, began)| self.has_own(*began));
        own.fold(notes_cutoff(reader, self.time), |cutoff, (at, _)| {
            cutoff.max(*at)
        })
    }

    /// Checks whether `start` is the start time of the current transaction, and not after the
    /// requested time. The caller's own writes count from then, so `at => now()` includes them.
    fn has_own(&self, start: Option<i64>) -> bool {
        start.is_some_and(|start| start == transaction::start() && start <= self.microseconds())
    }
}

/// Returns the time up to which notes had taken effect, in microseconds. That is `time`, unless
/// another transaction had written notes and was still open: then it is just before the first of
/// them.
pub fn notes_cutoff(reader: &HistoryReader, time: TimestampWithTimeZone) -> i64 {
    let notes = &reader.timeline.notes;
    let moment = time.into_inner();

    // Writing a note blocks other writers of notes until the commit, so only the transaction of the
    // last note up to `time` can have been open. `notes` is sorted newest first.
    let last = notes.iter().find(|(at, _)| *at <= moment);
    let Some(start) = last
        .and_then(|(_, start)| *start)
        .filter(|start| *start != transaction::start())
    else {
        return moment;
    };

    let own = || {
        notes
            .iter()
            .filter(|(_, began)| *began == Some(start))
            .map(|(at, _)| *at)
    };
    let is_open = own().any(|at| at > moment)
        || TimestampWithTimeZone::try_from(start)
            .is_ok_and(|start| wrote_after(reader, time, start, None));
    match own().min() {
        Some(first) if is_open => first - 1,
        _ => moment,
    }
}

/// Checks whether the transaction with this start and id wrote an entry after the time.
fn wrote_after(
    reader: &HistoryReader,
    time: TimestampWithTimeZone,
    start: TimestampWithTimeZone,
    id: Option<&str>,
) -> bool {
    if !reader.layout.has_exact_times() {
        return false;
    }

    // Force an index scan. After a large transaction, the planner expects a sequential scan to find
    // a match at once. Usually there is none, and it would read the whole log.
    let read = || query::is_true(&reader.is_open, &[time.into(), start.into(), id.into()]);
    reader.log.owner_switch().run(|| preferring_indexes(read))
}
