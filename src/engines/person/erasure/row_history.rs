//! The versions of one row, with the values that each had in the columns of the map.

use crate::engines::audit::log_copies::entries::{KeyColumn, LastValues, LoggedValue};
use crate::engines::audit::log_copies::logged_table::NOW;
use crate::engines::person::map::search::LinkValue;

/// One entry of a row, or the live row after its last entry.
pub struct HistoryVersion {
    /// The index of the entry's log among those of the table, and the entry's id.
    pub entry: Option<(usize, String)>,
    /// The key that the entry has, if that is one of a former primary key.
    pub earlier_key: Option<String>,
    pub moment: i64,
    pub is_erased: bool,
    /// For each column of `LoggedRows`, its value before and after the change.
    pub(super) columns: Vec<[LoggedValue; 2]>,
}

impl HistoryVersion {
    /// Returns the value of some columns before and after the change, where all are known and none is NULL.
    pub fn values(&self, indexes: &[usize]) -> [Option<LinkValue>; 2] {
        [0, 1].map(|side| {
            indexes
                .iter()
                .map(|index| self.columns[*index][side].clone().flatten())
                .collect()
        })
    }

    /// Returns the key under which the entry is sealed, given that of its history.
    pub fn key_or<'a>(&'a self, key: &'a str) -> &'a str {
        self.earlier_key.as_deref().unwrap_or(key)
    }

    /// Checks whether the values of some columns after the change are known, even as NULL.
    pub fn knows(&self, indexes: &[usize]) -> bool {
        indexes
            .iter()
            .all(|index| self.columns[*index][1].is_some())
    }

    pub fn keeps_values(&self) -> bool {
        self.entry.is_some() && !self.is_erased
    }
}

/// The state of a row after its last entry under a key.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum RowStatus {
    #[default]
    Deleted,
    /// The last entry gave the row another key.
    Moved,
    /// The table got another primary key. The history of one of its rows may repeat these versions, and continue them.
    Unpaired,
    Live,
}

/// The versions of one row, for the time in which it had one key.
#[derive(Default)]
pub struct RowHistory {
    pub versions: Vec<HistoryVersion>,
    pub status: RowStatus,
    /// The first entry inserted the row, or gave it this key.
    pub has_logged_start: bool,
    /// The last entry deleted the row, or gave it another key.
    pub has_logged_end: bool,
    /// The key that the row had before the first entry changed it.
    pub(super) former_key: Option<String>,
    /// The key that the last entry gave to a moved row.
    pub(super) next_key: Option<String>,
    /// Is filled only for a table with a condition or a foreign key of several columns.
    pub last: LastValues,
}

impl RowHistory {
    /// Returns the next key of a moved row, and the entry that gave it.
    pub(super) fn departure(&self) -> Option<(String, (usize, String))> {
        Some((self.next_key.clone()?, self.versions.last()?.entry.clone()?))
    }

    /// Checks whether one of the entries changed the row's key. Such an entry is part of two histories.
    pub fn changes_key(&self) -> bool {
        self.former_key.is_some() || self.next_key.is_some()
    }

    /// Returns the time of the last version.
    pub fn end(&self) -> i64 {
        self.versions.last().map_or(NOW, |last| last.moment)
    }

    /// Returns the values that some columns have had, the oldest first, each with the time of its version.
    pub fn values(&self, indexes: &[usize]) -> impl DoubleEndedIterator<Item = (LinkValue, i64)> {
        self.versions.iter().flat_map(|version| {
            version
                .values(indexes)
                .into_iter()
                .flatten()
                .map(|value| (value, version.moment))
        })
    }

    /// Returns the values that the versions just before and after a time show. They differ only across a gap of the recording.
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

    /// Takes each value that an entry lacks from the entries before it, or else from those after it.
    pub(super) fn fill(&mut self, columns: &[KeyColumn]) {
        fn spread<'a>(values: impl Iterator<Item = &'a mut LoggedValue>) {
            values.fold(None, |known, value| {
                *value = value.take().or(known);
                value.clone()
            });
        }
        // An erased entry may have changed any column.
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

/// Returns the row that had a key at a time, among the key's histories.
pub fn history_at(histories: &[RowHistory], moment: i64) -> Option<&RowHistory> {
    let begun = histories
        .iter()
        .rfind(|history| history.versions[0].moment <= moment);
    begun.or(histories.first())
}
