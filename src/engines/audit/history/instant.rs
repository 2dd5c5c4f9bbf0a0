//! Decides which entries count at a time. Those of one transaction count together, from the last of them.

use super::reader::HistoryReader;
use super::statements;
use crate::engines::audit::reading::entry::{LogEntry, timestamp};
use crate::pg::context::with_settings;
use crate::pg::query;
use crate::pg::transaction;
use pgrx::prelude::*;
use std::cell::LazyCell;
use std::collections::BTreeSet;

/// A time for which the past is read.
pub struct Instant {
    time: TimestampWithTimeZone,
    /// The start and id of transactions that had begun then, and wrote an entry later.
    open: BTreeSet<(i64, Option<String>)>,
}

impl Instant {
    /// Finds all transactions that were open.
    pub fn of_log(reader: &HistoryReader, time: TimestampWithTimeZone) -> Instant {
        let mut open = BTreeSet::new();
        if reader.layout.has_exact_times() {
            let sql = reader.sql(statements::OPEN, None);
            reader.log.owner_switch().run(|| {
                query::for_each(&sql, &[time.into()], |row| {
                    let start = row.required::<TimestampWithTimeZone>(1);
                    open.insert((start.into_inner(), row.text(2)));
                })
            });
        }
        Instant { time, open }
    }

    /// Finds the transaction that was open among those of one row. The row's lock leaves only the last one in doubt.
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

    /// Returns the starts of the open transactions.
    pub fn starts(&self) -> Vec<TimestampWithTimeZone> {
        let starts = self.open.iter();
        starts
            .filter_map(|(start, _)| TimestampWithTimeZone::try_from(*start).ok())
            .collect()
    }

    /// Returns how many of a row's changes had happened.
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

    /// Returns the version that the table's columns had.
    pub fn version(&self, reader: &HistoryReader) -> usize {
        let migrations = reader.timeline.columns.0.iter();
        let settled = LazyCell::new(|| notes_cutoff(reader, self.time));
        migrations
            .take_while(|one| one.at <= *settled || self.has_own(one.began))
            .count()
    }

    /// The caller's own transaction counts from its start, so that `now()` includes its writes.
    fn has_own(&self, start: Option<i64>) -> bool {
        start.is_some_and(|start| start == transaction::start() && start <= self.microseconds())
    }
}

/// Returns the time up to which notes count. Like entries, those of a transaction that was still at work do not.
pub fn notes_cutoff(reader: &HistoryReader, time: TimestampWithTimeZone) -> i64 {
    let notes = &reader.timeline.notes;
    let moment = time.into_inner();
    // A note locks its chain until the commit, which leaves only the transaction of the last one in doubt.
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
    let mut is_found = false;
    if reader.layout.has_exact_times() {
        let read = || {
            query::for_each(
                &reader.is_open,
                &[time.into(), start.into(), id.into()],
                |_| is_found = true,
            )
        };
        // After a large transaction, the planner expects a scan to find such an entry at once. Mostly there is none.
        let settings = [(c"enable_seqscan", "off")];
        reader
            .log
            .owner_switch()
            .run(|| with_settings(&settings, read));
    }
    is_found
}
