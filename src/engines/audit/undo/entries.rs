//! Reads the entries of one transaction, with the caller's grants and policies.

use crate::engines::audit::history::image::{self, Image};
use crate::engines::audit::log::{HAPPENED_AT, KeyType, Log};
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::error::{self, undo as errors};
use crate::pg::catalog::{self, quote_ident};
use crate::pg::claims;
use crate::pg::context::with_settings;
use crate::pg::statement::each_row;
use crate::text::holes;
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;

/// An entry, or one row's part of a bulk entry.
pub struct UndoEntry {
    pub schema: Option<String>,
    pub table: Option<String>,
    pub operation: Operation,
    /// The time at which it was written, in microseconds.
    pub moment: i64,
    pub record_id: Option<String>,
    pub old: Option<Image>,
    pub new: Option<Image>,
}

/// The entry that the caller has named.
pub struct NamedEntry {
    pub schema: Option<String>,
    pub table: Option<String>,
    pub transaction: Option<String>,
    /// The start of its transaction, in microseconds.
    pub start: i64,
}

/// The columns of a log, as the recording of the caller's table fills them.
pub struct Layout<'a> {
    pub log: &'a Log,
    pub recording: &'a Recording,
}

/// The sources that an undo reads. Those in one list can stand for each other.
const SOURCES: [&[Source]; 6] = [
    &[Source::Transaction],
    &[Source::Operation],
    &[Source::Old, Source::OldChanged],
    &[Source::New, Source::NewChanged],
    &[Source::Table],
    &[Source::Schema],
];

// These statements qualify every name: they run under the caller's search path, which the log's policies may need.
const NAMED: &str =
    "SELECT <schema>, <table>, <transaction>, <start> FROM ONLY <log> l WHERE <is_named>";

const OF_TRANSACTION: &str = "
SELECT <schema>, <table>, <operation>, <moment>, <id>, coalesce(bulk.before, <old>), coalesce(bulk.after, <new>)
FROM ONLY <log> l LEFT JOIN LATERAL ROWS FROM (
    pg_catalog.jsonb_array_elements(CASE WHEN pg_catalog.jsonb_typeof(<old>) <is> 'array' THEN <old> END),
    pg_catalog.jsonb_array_elements(CASE WHEN pg_catalog.jsonb_typeof(<new>) <is> 'array' THEN <new> END))
    WITH ORDINALITY bulk (before, after, place) ON true
WHERE <is_of_transaction> ORDER BY <order>, bulk.place";

const COUNT: &str = "SELECT pg_catalog.count(*) FROM ONLY <log> l WHERE <is_of_transaction>";

const TRUNCATIONS: &str = "
SELECT <schema>, <table>, <start>, <moment> FROM ONLY <log> l
WHERE <id> IS NULL AND <operation>::text = 'TRUNCATE' AND (<moment> >= $1) IS NOT FALSE";

const IS: &str = "OPERATOR(pg_catalog.=)";

impl Layout<'_> {
    /// Raises 55000 unless the log has the columns that an undo reads.
    pub fn require_columns(&self) {
        let columns = [
            "transaction_id xid8",
            "operation text",
            "old_data jsonb",
            "new_data jsonb",
        ];
        for (sources, column) in SOURCES.into_iter().zip(columns) {
            if self.recording.column_of(sources).is_none() {
                let source = sources[0].to_string();
                error::raise(errors::missing_source(&self.log.name(), &source, column));
            }
        }
    }

    /// Checks whether another recording fills these columns in the same way.
    pub fn fits(&self, other: &Recording) -> bool {
        let is_shared =
            |sources: &&[Source]| other.column_of(sources) == self.recording.column_of(sources);
        SOURCES.iter().all(is_shared)
    }

    pub fn named(&self, entry: &str) -> Option<NamedEntry> {
        let is_key = match self.log.key_type() {
            KeyType::Integer => entry.parse::<i64>().is_ok(),
            KeyType::Uuid => claims::uuid(entry).is_some(),
            KeyType::Text => true,
        };
        let mut named = None;
        if is_key {
            each_row(&self.sql(NAMED), &[entry.into()], |row| {
                named = Some(NamedEntry {
                    schema: row.text(1),
                    table: row.text(2),
                    transaction: row.text(3),
                    start: microseconds(row.get(4)),
                })
            });
        }
        named
    }

    /// Returns the entries of the named entry's transaction. Raises 42501 if row security hides one.
    pub fn of_transaction(&self, entry: &str) -> Vec<UndoEntry> {
        let (arguments, mut entries) = ([DatumWithOid::from(entry)], Vec::new());
        let is_filtered = "SELECT row_security_active($1)";
        if catalog::values::<bool>(is_filtered, &[self.log.table.into()]) == [true] {
            let (count, mut visible) = (self.sql(COUNT), 0);
            each_row(&count, &arguments, |row| visible = row.value(1));
            if self
                .log
                .owner_switch()
                .run(|| catalog::values::<i64>(&count, &arguments))
                != [visible]
            {
                error::raise(errors::hidden_entries(&self.log.name()));
            }
        }
        with_settings(&[(c"jit", "off")], || {
            each_row(&self.sql(OF_TRANSACTION), &arguments, |row| {
                let word = row.text(3).unwrap_or_default();
                let operation = Operation::parse(word.trim_end());
                // Other words are those of entries that the application writes itself.
                if operation.name() == word.trim_end() {
                    let [old, new] = [6, 7].map(|place| image::parse(&row.text(place)?));
                    entries.push(UndoEntry {
                        schema: row.text(1),
                        table: row.text(2),
                        operation,
                        moment: microseconds(row.get(4)),
                        record_id: row.text(5),
                        old,
                        new,
                    });
                }
            })
        });
        entries
    }

    /// Returns each TRUNCATE from a time on, with the time at which it was written.
    pub fn truncations(&self, since: i64) -> Vec<(NamedEntry, i64)> {
        let (since, mut found) = (TimestampWithTimeZone::try_from(since).ok(), Vec::new());
        self.log.owner_switch().run(|| {
            each_row(&self.sql(TRUNCATIONS), &[since.into()], |row| {
                let named = NamedEntry {
                    schema: row.text(1),
                    table: row.text(2),
                    transaction: None,
                    start: microseconds(row.get(3)),
                };
                found.push((named, microseconds(row.get(4))));
            })
        });
        found
    }

    fn sql(&self, statement: &str) -> String {
        let of_log = |name: Option<&String>| {
            name.map_or("NULL".to_owned(), |name| format!("l.{}", quote_ident(name)))
        };
        let [transaction, operation, old, new, table, schema] =
            SOURCES.map(|sources| of_log(self.recording.column_of(sources)));
        let (log, key, time) = (self.log.name(), self.log.key(), self.log.spec.times.first());
        let start = format!("{}::pg_catalog.timestamptz", of_log(time));
        let moment = match self.log.has_exact_times() {
            true => format!("greatest(l.{HAPPENED_AT}, {start})"),
            false => start.clone(),
        };
        let is_named = match self.log.key_type() {
            KeyType::Integer => format!("{key} {IS} $1::pg_catalog.int8"),
            other => format!("{key} {IS} $1::pg_catalog.{}", other.sql()),
        };
        let is_shared = |column: &str| {
            format!("{column} {IS} (SELECT {column} FROM ONLY {log} l WHERE {is_named})")
        };
        holes::fill(statement, |hole| {
            Some(match hole {
                "log" => log.clone(),
                "is" => IS.to_owned(),
                "schema" => schema.clone(),
                "table" => table.clone(),
                "transaction" => transaction.clone(),
                "operation" => operation.clone(),
                "id" => of_log(self.recording.column_of(&[Source::Key])),
                "old" => format!("{old}::pg_catalog.jsonb"),
                "new" => format!("{new}::pg_catalog.jsonb"),
                "start" => start.clone(),
                "moment" => moment.clone(),
                "is_named" => is_named.clone(),
                // A restored log meets its transaction ids again, so the start is part of a transaction's name.
                "is_of_transaction" if time.is_some() => {
                    format!("{} AND {}", is_shared(&start), is_shared(&transaction))
                }
                "is_of_transaction" => is_shared(&transaction),
                "order" if self.log.key_type() == KeyType::Integer => key.clone(),
                "order" => format!("{moment}, l.ctid"),
                _ => return None,
            })
        })
    }
}

/// An entry without a time counts as older than every note.
fn microseconds(time: Option<TimestampWithTimeZone>) -> i64 {
    time.map_or(i64::MIN, TimestampWithTimeZone::into_inner)
}
