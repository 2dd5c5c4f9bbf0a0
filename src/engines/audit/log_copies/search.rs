//! Finds rows by the values that their entries hold. One query serves all tables and columns of a log.

use super::Recorded;
use crate::engines::audit::access;
use crate::engines::audit::history::image::{self, Image};
use crate::engines::audit::history::reader::Reader;
use crate::engines::audit::history::record::Record;
use crate::engines::audit::history::{order, spelling};
use crate::pg::catalog::{self, Required, quote_ident};
use crate::pg::transaction::subtransaction::{attempt, is_about_values};
use crate::pg::transaction::{self, latest_snapshot, rewrite};
use pgrx::datum::{DatumWithOid, TimestampWithTimeZone};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The rows of one table that a search looks for.
pub struct EntrySearch<'a> {
    pub recorded: &'a Recorded,
    /// The column that has one of the values. Without it, they are keys.
    pub column: Option<&'a str>,
    pub values: Vec<String>,
}

/// The last value other than NULL that the logs have for each column of a row.
#[derive(Default)]
pub struct Past {
    values: Image,
    pub is_deleted: bool,
    /// Its last entry gave it another key.
    pub has_moved: bool,
}

/// The query of one log.
#[derive(Default)]
struct Scan {
    /// For each test of the values, the tests of the tables that share it.
    filters: BTreeMap<String, BTreeSet<String>>,
    /// For each [`EntrySearch`], a row with its number, and with the entry's key if the entry matches.
    hits: Vec<String>,
    time_column: Option<String>,
}

/// Returns for each of `wanted` the keys of the entries that match, in its present and former logs. Reads the entries since
/// a time, or else all. A key can be that of another table of the same name, which [`Past::of`] finds out.
pub fn keys(wanted: &[EntrySearch], since: Option<TimestampWithTimeZone>) -> Vec<BTreeSet<String>> {
    // With a transaction id, each query takes its snapshot after its locks, where the isolation level allows it.
    transaction::current();
    let lists = BTreeSet::from_iter(wanted.iter().map(|one| &one.values));
    let mut scans = BTreeMap::<String, Scan>::new();
    for (number, one) in wanted.iter().enumerate() {
        let values = format!(
            "${}",
            2 + lists
                .iter()
                .take_while(|list| ***list != one.values)
                .count()
        );
        for recorded in one.recorded.in_each_log() {
            for reader in readable(&recorded) {
                if latest_snapshot::is_needed() {
                    rewrite::refuse(&[reader.table, reader.log.table]);
                }
                let Some(key) = recorded.logged_key() else {
                    continue;
                };
                let has_key =
                    |key: &str| format!("{key} = ANY ({values}) AND ({})", recorded.has_values());
                let test = match one
                    .column
                    .map(|column| (column, recorded.key_field(column)))
                {
                    Some((column, None)) => recorded.has_value(column, &values),
                    Some((_, Some(field))) => has_key(&format!("l.{}", quote_ident(&field))),
                    None => has_key(&key),
                };
                let (scan, table) = (
                    scans.entry(reader.log.name()).or_default(),
                    reader.is_of_table(),
                );
                scan.hits.push(format!(
                    "({number}, CASE WHEN {table} AND ({test}) THEN {key} END)"
                ));
                scan.filters.entry(test).or_default().insert(table);
                scan.time_column = since.and(reader.log.spec.times.first().cloned());
            }
        }
    }
    let lists = lists
        .into_iter()
        .map(|list| DatumWithOid::from(list.clone()));
    let arguments = Vec::from_iter([since.into()].into_iter().chain(lists));
    let mut keys = vec![BTreeSet::new(); wanted.len()];
    for (log, scan) in scans {
        catalog::rows(&scan.sql(&log), &arguments, |row| {
            Ok(keys[row.required::<i32>(1)? as usize].insert(row.required::<String>(2)?))
        });
    }
    keys
}

impl Scan {
    fn sql(self, log: &str) -> String {
        let filters = self.filters.into_iter().map(|(test, tables)| {
            format!("({}) AND ({test})", Vec::from_iter(tables).join(" OR "))
        });
        let is_recent = self
            .time_column
            .map(|time| format!("l.{} >= $1", quote_ident(&time)));
        format!(
            "SELECT DISTINCT hit.number, hit.key FROM ONLY {log} l, LATERAL (VALUES {}) hit (number, key)
             WHERE ({}) AND {} AND hit.key IS NOT NULL",
            self.hits.join(", "),
            Vec::from_iter(filters).join(" OR "),
            is_recent.as_deref().unwrap_or("true")
        )
    }
}

/// Leaves out the former logs of other owners. The erasure warns of them.
fn readable(recorded: &Recorded) -> impl Iterator<Item = &Rc<Reader>> {
    let readers = recorded.readers().iter();
    readers.filter(|reader| reader.is_present || access::owns(reader.log.table))
}

/// Checks whether a row has left its table without an entry, as with a partition.
fn was_removed(recorded: &Recorded, record: &Record) -> bool {
    let (reader, table) = (&record.reader, &recorded.table.name);
    let row = || {
        format!(
            "SELECT true FROM {table} r WHERE {}",
            spelling::has_key(record)
        )
    };
    reader.is_present
        && !reader.timeline.removals.is_empty()
        && catalog::written::<bool>(&row(), &[]).is_empty()
}

impl Past {
    /// Returns `None` unless an entry holds values of the row.
    pub fn of(recorded: &Recorded, key: &str) -> Option<Past> {
        transaction::current();
        let mut histories = Vec::new();
        for reader in readable(recorded) {
            match attempt(|| Record::new(reader.clone(), key)) {
                Ok(record) => histories.push((order::changes(&record), record)),
                // The key is that of another table, and has another type.
                Err(failure) if is_about_values(&failure) => return None,
                Err(failure) => failure.rethrow(),
            }
        }
        histories.sort_by_key(|(changes, _)| changes.last().map(|last| last.moment));
        let mut past = Past::default();
        for (changes, record) in histories {
            let reader = &record.reader;
            for change in changes {
                past.is_deleted = change.new.is_none();
                past.has_moved = !change.exists && !past.is_deleted;
                let moment = change.moment.unwrap_or(i64::MAX);
                for mut image in [change.old, change.new].into_iter().flatten() {
                    image.retain(|_, value| value != "null");
                    let renamed = reader.timeline.columns.translate(&image, moment, i64::MAX);
                    // The former name counts too, because a migration may have given it to a copy of the column.
                    past.values.extend(image.into_iter().chain(renamed));
                }
            }
            past.is_deleted = past.is_deleted || !past.has_moved && was_removed(recorded, &record);
        }
        (!past.values.is_empty()).then_some(past)
    }

    /// Returns the value of a column as `->>` does.
    pub fn text(&self, column: &str) -> Option<String> {
        let value = self.values.get(column)?;
        Some(serde_json::from_str(value).unwrap_or_else(|_| value.clone()))
    }

    pub fn json(&self) -> String {
        image::json(&self.values)
    }
}
