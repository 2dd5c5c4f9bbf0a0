//! The *history* of one row: its audit log entries under one primary key value (*key*), oldest
//! first. Each entry is a *version*, and so is the live row.
//!
//! A version keeps only the columns that an erasure follows, such as `user_id` and `id` of an
//! order. Arguments named `indexes` select among these columns. Times are in microseconds.

use super::fingerprints::EntryFingerprints;
use crate::engines::audit::log_copies::entries::{KeyColumn, LastValues, LoggedValue};
use crate::engines::audit::log_copies::logged_table::NOW;
use crate::engines::person::map::search::LinkValue;
use std::collections::HashSet;

/// One logged INSERT, UPDATE or DELETE of a row, or the live row, which comes last in its history.
pub struct HistoryVersion {
    /// The index of the entry's log in `LoggedRows::logs`, and the entry's id. `None` for the live
    /// row.
    pub entry: Option<(usize, String)>,
    /// The key under which the entry was logged, if a migration has since replaced the table's
    /// primary key. For example, the old integer id of a row that now has a uuid. `None` for an
    /// entry that ends its history, such as a DELETE.
    pub earlier_key: Option<String>,
    pub moment: i64,
    pub is_erased: bool,
    /// The old and the new value of each column, in the order of `LoggedRows::columns`.
    pub(super) columns: Box<[[LoggedValue; 2]]>,
    /// Set for an entry with values, if the erasure looks for personal columns in its table.
    pub(super) fingerprints: Option<Box<EntryFingerprints>>,
}

impl HistoryVersion {
    /// Returns the old and the new values of the selected columns. A side is `None` if one of its
    /// values is NULL or unknown.
    pub fn values(&self, indexes: &[usize]) -> [Option<LinkValue>; 2] {
        [0, 1].map(|side| {
            // An erasure keeps one for each parent row, and `collect` would leave room for four.
            let mut value = Vec::with_capacity(indexes.len());
            for index in indexes {
                value.push(self.columns[*index][side].clone().flatten()?);
            }
            Some(value)
        })
    }

    /// Returns the key under which this entry was logged. That is the history's `key`, unless the
    /// entry is from before a migration that replaced the table's primary key.
    pub fn key_or<'a>(&'a self, key: &'a str) -> &'a str {
        self.earlier_key.as_deref().unwrap_or(key)
    }

    /// Checks whether the new values of all selected columns are known. A logged NULL is known, but
    /// a column that no entry contains is not.
    pub fn knows(&self, indexes: &[usize]) -> bool {
        indexes
            .iter()
            .all(|index| self.columns[*index][1].is_some())
    }

    pub fn keeps_values(&self) -> bool {
        self.entry.is_some() && !self.is_erased
    }
}

/// What became of a row after the last entry of its history, such as being deleted or still live.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum RowStatus {
    #[default]
    Deleted,
    /// The last entry is an UPDATE that changed the row's key, so another history continues this
    /// one.
    Moved,
    /// The history ends because a migration replaced the table's primary key, such as `id` by
    /// `uuid`. The row may still exist: its history under the new key can then contain these
    /// versions too.
    Unpaired,
    Live,
}

/// The versions of one row while it had one key. An UPDATE of `id` from 7 to 8 ends one history and
/// begins another.
#[derive(Default)]
pub struct RowHistory {
    pub versions: Vec<HistoryVersion>,
    pub status: RowStatus,
    /// The first entry inserted the row, or gave it this key.
    pub has_logged_start: bool,
    /// The last entry deleted the row, or gave it another key.
    pub has_logged_end: bool,
    /// The last entry deleted the row, and the next one under its key inserted the same values.
    pub was_restored: bool,
    /// The previous key, if the first entry is an UPDATE that changed the row's key.
    pub(super) former_key: Option<String>,
    /// The new key, if the last entry is an UPDATE that changed the row's key.
    pub(super) next_key: Option<String>,
    /// The last non-NULL logged value of every column of the row, for evaluating SQL conditions. It
    /// is filled only if the table is mapped with a `condition` or through a composite foreign key.
    pub last: LastValues,
}

impl RowHistory {
    /// If the last entry changed the row's key, returns the new key and that entry's log index and
    /// id.
    pub(super) fn departure(&self) -> Option<(String, (usize, String))> {
        Some((self.next_key.clone()?, self.versions.last()?.entry.clone()?))
    }

    /// Checks whether one of the entries changed the row's key. Such an entry is part of two
    /// histories.
    pub fn changes_key(&self) -> bool {
        self.former_key.is_some() || self.next_key.is_some()
    }

    /// Returns the time of the last entry, or [`NOW`] if the row is live.
    pub fn end(&self) -> i64 {
        self.versions.last().map_or(NOW, |last| last.moment)
    }

    /// Returns the old and new values of the selected columns in each version, oldest first, with
    /// the version's time. Skips NULL and unknown values.
    pub fn values(&self, indexes: &[usize]) -> impl DoubleEndedIterator<Item = (LinkValue, i64)> {
        self.versions.iter().flat_map(|version| {
            version
                .values(indexes)
                .into_iter()
                .flatten()
                .map(|value| (value, version.moment))
        })
    }

    /// Returns what the selected columns contained at `moment`: the new value of the version before
    /// it, and the old value of the version after it. They differ only if a change was not logged.
    pub fn values_at(&self, indexes: &[usize], moment: i64) -> Vec<LinkValue> {
        let next = self
            .versions
            .iter()
            .rposition(|version| version.moment <= moment)
            .map_or(0, |last| last + 1);
        let value =
            |index: usize, side: usize| self.versions.get(index)?.values(indexes)[side].take();
        let earlier = next.checked_sub(1).and_then(|last| value(last, 1));
        earlier.into_iter().chain(value(next, 0)).collect()
    }

    /// Checks whether the row existed at `since`, an entry was erased afterwards, and the selected
    /// columns have been NULL from that entry on. The log then no longer shows their last value.
    pub fn lost_last_value(&self, indexes: &[usize], since: i64) -> bool {
        let is_null = |version: &HistoryVersion| version.values(indexes) == [None, None];
        let last = (self.versions.iter()).rfind(|version| version.is_erased || !is_null(version));
        self.versions[0].moment <= since
            && last.is_some_and(|last| last.is_erased && last.moment >= since)
    }

    /// Returns the values that the column with this index has had.
    pub(super) fn texts(&self, index: usize) -> impl Iterator<Item = &String> {
        let values = self
            .versions
            .iter()
            .flat_map(move |one| &one.columns[index]);
        values.flatten().flatten()
    }

    /// Replaces these values of a column by NULL.
    pub(super) fn clear_values(&mut self, index: usize, cleared: &HashSet<String>) {
        for value in self
            .versions
            .iter_mut()
            .flat_map(|one| &mut one.columns[index])
            .flatten()
        {
            value.take_if(|text| cleared.contains(text));
        }
    }

    /// Fills in the values that entries lack, as when an UPDATE logged only the changed columns.
    /// Each is copied from the nearest earlier version that has it, or else from the nearest later
    /// one.
    pub(super) fn fill(&mut self, columns: &[KeyColumn]) {
        fn spread<'a>(values: impl Iterator<Item = &'a mut LoggedValue>) {
            values.fold(None, |known, value| {
                *value = value.take().or(known);
                value.clone()
            });
        }

        // Do not copy values across an erased entry, because it may have changed any column.
        for run in self.versions.split_mut(|version| version.is_erased) {
            for (index, column) in columns.iter().enumerate() {
                let older = run
                    .iter()
                    .take_while(|one| one.moment < column.since)
                    .count();
                let run = &mut run[older..];
                spread(
                    run.iter_mut()
                        .flat_map(|version| &mut version.columns[index]),
                );
                spread(
                    run.iter_mut()
                        .flat_map(|version| &mut version.columns[index])
                        .rev(),
                );
            }
        }
    }
}

/// Selects the row that had a reused key at `moment`: the last of the key's `histories` that had
/// begun by then, or the first if none had.
pub fn history_at(histories: &[RowHistory], moment: i64) -> Option<&RowHistory> {
    let begun = histories
        .iter()
        .rfind(|history| history.versions[0].moment <= moment);
    begun.or(histories.first())
}

/// Returns the time until which a key meant the row of `histories[index]`, which is until the next
/// row got it. If the log does not show when that was, returns the time of the row's last entry.
pub fn end_of_key(histories: &[RowHistory], index: usize) -> i64 {
    match histories.get(index + 1) {
        None => NOW,
        Some(next) if next.has_logged_start => next.versions[0].moment.saturating_sub(1),
        Some(_) => histories[index].end(),
    }
}
