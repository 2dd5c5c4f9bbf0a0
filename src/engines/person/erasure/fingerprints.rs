//! Reduces the values in an audit log entry to short hashes, called *fingerprints*.
//!
//! To erase the former `ip` of a public comment, an erasure must compare each entry with the live
//! row. Keeping the entries would take too much memory, and reading them twice too much time. If
//! two values have the same fingerprint by chance, an entry is retained, and nothing is lost.

use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::{LoggedTable, NOW};
use crate::engines::audit::log_copies::{EntryOrigin, LogEntry};
use crate::engines::person::map::former;
use crate::engines::person::map::personal_columns::ValueColumn;
use crate::pg::transaction;
use serde::{Deserialize, Serialize};
use std::cell::RefCell;
use std::collections::HashMap;
use std::hash::{DefaultHasher, Hasher};

#[derive(Clone, Copy, PartialEq)]
pub struct Fingerprint(u32);

impl Fingerprint {
    /// The entry does not contain the column, as when an UPDATE logged only the changed ones.
    const ABSENT: Fingerprint = Fingerprint(0);
    const EMPTY: Fingerprint = Fingerprint(1);

    pub fn of(json: Option<&String>) -> Fingerprint {
        match json.map(String::as_str) {
            None => Fingerprint::ABSENT,
            Some("null" | "\"\"" | "{}" | "[]") => Fingerprint::EMPTY,
            Some(text) => {
                let mut hasher = DefaultHasher::new();
                hasher.write(text.as_bytes());
                Fingerprint((hasher.finish() as u32).max(2))
            }
        }
    }

    pub fn is_value(self) -> bool {
        self != Fingerprint::ABSENT && self != Fingerprint::EMPTY
    }
}

/// Identifies a transaction, as far as a log stores its id and its start time. Neither suffices
/// alone: ids repeat after a restore, and the transactions of one client message share their start.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct TransactionStamp {
    /// The lower 32 bits of the transaction id.
    id: Option<u32>,
    pub start: Option<i64>,
}

impl TransactionStamp {
    pub fn current() -> TransactionStamp {
        // This assigns an id to a transaction that has not written yet.
        transaction::current_subtransaction();
        TransactionStamp {
            id: transaction::id().map(u32::from),
            start: Some(transaction::start()),
        }
    }

    pub fn of(origin: &EntryOrigin) -> TransactionStamp {
        let id = origin.transaction.as_ref();
        TransactionStamp {
            id: id.and_then(|id| id.parse::<u64>().ok()).map(|id| id as u32),
            start: origin.start,
        }
    }

    /// Returns true unless both have an id, and these differ.
    pub fn may_be_same(self, other: TransactionStamp) -> bool {
        (self.id.zip(other.id)).is_none_or(|(one, other)| one == other)
    }

    /// Returns false if the two have neither an id nor a start time to compare.
    pub fn is_same(self, other: TransactionStamp) -> bool {
        let ids = self.id.zip(other.id);
        let starts = self.start.zip(other.start);
        (ids.is_some() || starts.is_some())
            && ids.is_none_or(|(one, other)| one == other)
            && starts.is_none_or(|(one, other)| one == other)
    }
}

pub struct EntryFingerprints {
    pub transaction: TransactionStamp,
    /// The old and the new value of each of [`ComparedColumns::columns`].
    pub values: Box<[[Fingerprint; 2]]>,
}

impl EntryFingerprints {
    pub fn overwrites(&self, column_index: usize) -> bool {
        let [old, new] = self.values[column_index];
        old != new && old != Fingerprint::ABSENT && new != Fingerprint::ABSENT
    }
}

/// The columns of one table whose values get fingerprints.
pub struct ComparedColumns {
    pub columns: Vec<ValueColumn>,
    logged_names: RefCell<LoggedNames>,
}

/// Caches the names that the columns had, by log and by the number of migrations until then.
type LoggedNames = HashMap<(usize, usize), Vec<Option<String>>>;

impl ComparedColumns {
    pub fn of(table: &Table, logs: &[LoggedTable]) -> ComparedColumns {
        let mut columns = ValueColumn::all(table);
        let has_migrations = |logged: &LoggedTable| logged.timeline().columns.present() > 0;
        if logs.iter().any(has_migrations) {
            columns.extend(former::dropped_columns(table));
        }
        ComparedColumns {
            columns,
            logged_names: RefCell::default(),
        }
    }

    /// `log_index` identifies `logged` among the table's logs.
    pub fn fingerprints(
        &self,
        log_index: usize,
        logged: &LoggedTable,
        entry: &LogEntry,
    ) -> EntryFingerprints {
        let history = &logged.timeline().columns;
        let version = history.version(entry.moment.unwrap_or(NOW));
        let logged_name = |column: &ValueColumn| {
            let name = &column.name;
            // The history loses track of a column that was excluded from the log, or replaced by a
            // copy. Use its present name then, unless that belonged to a column that still exists.
            match history.name(name.clone(), history.present(), version) {
                None if history
                    .name(name.clone(), version, history.present())
                    .is_none() =>
                {
                    Some(name.clone())
                }
                traced => traced,
            }
        };

        let mut cache = self.logged_names.borrow_mut();
        let names = cache
            .entry((log_index, version))
            .or_insert_with(|| self.columns.iter().map(logged_name).collect());
        let values = names.iter().map(|name| {
            [&entry.old, &entry.new].map(|image| {
                let json = image.as_ref().zip(name.as_ref());
                Fingerprint::of(json.and_then(|(image, name)| image.get(name)))
            })
        });
        EntryFingerprints {
            transaction: TransactionStamp::of(&entry.origin),
            values: values.collect(),
        }
    }
}
