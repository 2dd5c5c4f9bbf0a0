//! Decides from which side `audit_row_at` can reach a point in time.
//!
//! A *break* is an event that the entries (rows of the audit log) do not show. Suppose that a
//! product was updated in January, the audit triggers were disabled during March, and it was updated
//! again in June. Its row of February follows from the first entry. That of May follows backwards
//! from the second one. That of March is unknown. All times are in microseconds.

use super::instant::Instant;
use super::order::UndecidedColumn;
use super::reader::HistoryReader;
use super::{live_row, table};
use crate::engines::audit::log::note::GapCause;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::timeline::{ChangeKind, HistoryBreak};

/// The breaks of a table, seen from the requested time.
pub struct Breaks<'a> {
    reader: &'a HistoryReader,
    time: i64,
    /// The breaks up to this time count as earlier, and all others as later.
    pub cutoff: i64,
}

/// Checks whether a row may have appeared or vanished at a break without an entry. It has not if a
/// migration only changed columns.
fn may_move_rows(one: &HistoryBreak) -> bool {
    one.converted.is_empty() && one.cause != Some(GapCause::ColumnsChanged)
}

impl<'a> Breaks<'a> {
    pub fn around(reader: &'a HistoryReader, instant: &Instant) -> Breaks<'a> {
        let timeline = &reader.timeline;
        let time = instant.microseconds();
        // The cutoff takes a query, which a table without any break or migration does not need.
        let is_plain = timeline.breaks.is_empty()
            && timeline.former_keys.is_empty()
            && timeline.swapped_at.is_none()
            && timeline.columns.present() == 0;
        let cutoff = if is_plain {
            time
        } else {
            instant.cutoff(reader)
        };
        Breaks {
            reader,
            time,
            cutoff,
        }
    }

    /// Returns the reason why no row is known for this time: its entries were pruned, or an audit
    /// trigger was disabled. The other triggers may have gone on writing entries.
    pub fn blackout(&self) -> Option<String> {
        let timeline = &self.reader.timeline;
        if let Some(cut) = timeline.last_cut().filter(|cut| cut.at > self.time) {
            return Some(format!("{}, which is later", cut.reason()));
        }

        let is_off = |one: &HistoryBreak| one.cause == Some(GapCause::TriggersOff);
        let switches = timeline.breaks.iter().filter(|one| {
            is_off(one) || one.cause == Some(GapCause::TriggersOn) || one.kind == ChangeKind::Start
        });
        // The breaks are sorted latest first.
        let (later, earlier): (Vec<_>, Vec<_>) = switches.partition(|one| one.at > self.cutoff);
        let last = earlier.first().filter(|one| is_off(one))?;
        // A trigger that a schema tool has dropped and created again gets no note of its return.
        let stayed_off = later.iter().any(|one| !is_off(one)) || !live_row::is_logged(self.reader);
        stayed_off.then(|| last.reason())
    }

    /// Returns the time of a later copy-and-swap migration. The current table is then the copy.
    pub fn later_swap(&self) -> Option<i64> {
        self.reader
            .timeline
            .swapped_at
            .filter(|swap| *swap > self.cutoff)
    }

    /// Checks whether an entry is about the table that had the name at this time. Before a
    /// copy-and-swap migration, the log has entries of both the original and the copy.
    pub fn is_of_table(&self, entry: &LogEntry) -> bool {
        let timeline = &self.reader.timeline;
        let Some(swap) = timeline.swapped_at else {
            return true;
        };
        if swap <= self.cutoff {
            return entry.moment > Some(swap);
        }
        let alias = entry.origin.among(&timeline.aliases);
        entry.moment <= Some(swap) && alias.is_some_and(|alias| alias.until > swap)
    }

    /// Checks whether the row may have changed unnoticed between its entry `last` and this time.
    pub fn outdate(&self, last: &LogEntry) -> bool {
        let Some(moment) = last.moment else {
            return false;
        };
        let mut between = self.between(moment, self.cutoff);
        if last.exists {
            // An attached partition only adds other rows.
            between.any(|one| one.kind != ChangeKind::IncompleteTable)
        } else {
            between.any(may_move_rows) || self.has_new_key(moment, self.cutoff)
        }
    }

    /// Returns the reason why `next` does not show whether the row existed at this time. `next` is
    /// the row's first later entry, and `None` stands for the current table.
    pub fn obstacle_before(&self, next: Option<&LogEntry>) -> Option<String> {
        let reader = self.reader;
        let timeline = &reader.timeline;
        let mut until = next.and_then(|entry| entry.moment).unwrap_or(i64::MAX);
        // If the log has only the start of the entry's transaction, its notes may have come first.
        if !reader.layout.has_exact_times() {
            let own = timeline
                .notes
                .iter()
                .filter(|(_, began)| *began == Some(until));
            until = own.map(|(at, _)| *at).max().unwrap_or(until);
        }

        let may_exist = next.is_none_or(|entry| entry.existed);
        let is_obstacle = |one: &&HistoryBreak| {
            may_move_rows(one) || next.is_none() && one.kind == ChangeKind::IncompleteTable
        };
        if let Some(later) = self.between(self.cutoff, until).find(is_obstacle) {
            return Some(format!("{}, which is later", later.reason()));
        }
        if let Some(swap) = self.later_swap() {
            return Some(table::swap_reason(swap));
        }
        if next.is_some_and(LogEntry::is_truncation) {
            return Some("the table was truncated later".to_owned());
        }

        let key = reader.key.names();
        let is_unlogged = |name: &String| {
            reader.recording.excludes(name) || !timeline.columns.existed(name, self.cutoff)
        };
        if self.has_new_key(self.cutoff, until) || may_exist && key.iter().any(is_unlogged) {
            return Some("its entries of that time have another primary key, or none".to_owned());
        }
        if next.is_none() && !live_row::is_logged(reader) {
            return Some("its audit triggers are missing or disabled".to_owned());
        }
        None
    }

    /// Checks whether the row's value at this time depends on an undecided order. It does not if
    /// the column did not exist then, or if nothing is carried from that transaction to this time.
    pub fn depend_on(
        &self,
        column: &UndecidedColumn,
        version: usize,
        changes: &[LogEntry],
    ) -> bool {
        let from = column.moment.min(self.cutoff);
        let to = column.moment.max(self.cutoff);
        let is_truncation = |one: &LogEntry| {
            one.is_truncation() && Some(from) < one.moment && one.moment < Some(to)
        };
        let columns = &self.reader.timeline.columns;
        columns
            .name(column.name.clone(), columns.version(column.moment), version)
            .is_some()
            && !self
                .between(from, to)
                .any(|one| one.kind == ChangeKind::Gap)
            && !changes.iter().any(is_truncation)
    }

    fn between(&self, after: i64, until: i64) -> impl Iterator<Item = &'a HistoryBreak> {
        let all = self.reader.timeline.breaks.iter();
        all.filter(move |one| after < one.at && one.at <= until)
    }

    fn has_new_key(&self, after: i64, until: i64) -> bool {
        let mut former = self.reader.timeline.former_keys.iter();
        former.any(|key| after < key.until && key.until <= until)
    }
}
