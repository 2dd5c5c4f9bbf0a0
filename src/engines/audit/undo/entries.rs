//! Reads the entries of one transaction, with the caller's grants and policies.

use super::packed_row::PackedRow;
use crate::engines::audit::log::{HAPPENED_AT, KeyType, Log};
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::error::{self, undo as errors};
use crate::pg::catalog::{self, quote_ident};
use crate::pg::claims;
use crate::pg::context::with_settings;
use crate::pg::limited::{MB, require_room};
use crate::pg::rows::record::Record;
use crate::pg::statement::each_row;
use crate::text::holes;
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use std::rc::Rc;

/// An entry, or one row's part of a bulk entry.
pub struct UndoEntry {
    pub origin: Rc<EntryOrigin>,
    /// The caller has named this entry.
    pub is_named: bool,
    pub operation: Operation,
    /// The time at which it was written, in microseconds.
    pub moment: i64,
    pub record_id: Option<String>,
    pub old: Option<PackedRow>,
    pub new: Option<PackedRow>,
}

/// The name that an entry has for its table, and the start of its transaction in microseconds.
#[derive(PartialEq, Eq, Hash)]
pub struct EntryOrigin {
    pub schema: Option<String>,
    pub table: Option<String>,
    pub start: i64,
}

impl EntryOrigin {
    /// Reads the first three columns of a statement.
    fn read(row: &Record) -> EntryOrigin {
        EntryOrigin {
            schema: row.text(1),
            table: row.text(2),
            start: microseconds(row.get(3)),
        }
    }
}

/// A restored log meets its transaction ids again, so the start is part of a transaction's name.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct TransactionName {
    pub id: String,
    pub start: i64,
}

/// The most memory that an undo may need. It takes about `ROW_BYTES` for each changed row, and `TEXT_FACTOR` times the text
/// of the images.
const MOST_BYTES: i64 = 4096 * MB as i64;
const ROW_BYTES: i64 = 1024;
const TEXT_FACTOR: i64 = 3;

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
    "SELECT <schema>, <table>, <start>, <transaction> FROM ONLY <log> l WHERE <is_named>";

const OF_TRANSACTION: &str = "
SELECT <schema>, <table>, <start>, <operation>, <moment>, <id>, coalesce(bulk.before, <old>), coalesce(bulk.after, <new>), <is_named>
FROM ONLY <log> l LEFT JOIN LATERAL ROWS FROM (
    pg_catalog.jsonb_array_elements(CASE WHEN pg_catalog.jsonb_typeof(<old>) <is> 'array' THEN <old> END),
    pg_catalog.jsonb_array_elements(CASE WHEN pg_catalog.jsonb_typeof(<new>) <is> 'array' THEN <new> END))
    WITH ORDINALITY bulk (before, after, place) ON true
WHERE <is_of_transaction> ORDER BY <order>, bulk.place";

const COUNT: &str = "SELECT pg_catalog.count(*) FROM ONLY <log> l WHERE <is_of_transaction>";

const LATER_CHANGE_OF_KEY: &str = "
SELECT true FROM ONLY <log> l
WHERE <id>::pg_catalog.text <is> $1 AND <table>::pg_catalog.text <is> $2 AND NOT <operation>::pg_catalog.text <is> 'INSERT'
  AND <start> OPERATOR(pg_catalog.>) $3 AND <start> OPERATOR(pg_catalog.<) pg_catalog.now() LIMIT 1";

// These run as the log's owner, under the safe search path.
const SIZE: &str = "
SELECT sum(coalesce(CASE jsonb_typeof(coalesce(<old>, <new>)) WHEN 'array' THEN jsonb_array_length(coalesce(<old>, <new>)) END, 1)),
       sum(coalesce(octet_length(<old>::text), 0) + coalesce(octet_length(<new>::text), 0))
FROM ONLY <log> l WHERE <is_of_transaction>";

const WITHOUT_KEY: &str = "
SELECT <schema>, <table>, <start>, <moment> FROM ONLY <log> l
WHERE <id> IS NULL AND <operation>::text = $2 AND (<moment> >= $1) IS NOT FALSE";

const DELETIONS: &str = "
SELECT <schema>, <table>, <start>, <operation>, <moment>, <id>, <old>, <new>, false FROM ONLY <log> l
WHERE <id>::text = ANY ($1) AND <operation>::text = 'DELETE' ORDER BY <order>";

const HAS_TRANSACTION: &str = "
SELECT true FROM ONLY <log> l WHERE <start> = $1 AND coalesce(<transaction>::text = $2, true) LIMIT 1";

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

    /// Returns the origin of an entry, and the id of its transaction.
    pub fn named(&self, entry: &str) -> Option<(EntryOrigin, Option<String>)> {
        let is_key = match self.log.key_type() {
            KeyType::Integer => entry.parse::<i64>().is_ok(),
            KeyType::Uuid => claims::uuid(entry).is_some(),
            KeyType::Text => true,
        };
        let mut named = None;
        if is_key {
            each_row(&self.sql(NAMED), &[entry.into()], |row| {
                named = Some((EntryOrigin::read(row), row.text(4)))
            });
        }
        named
    }

    /// Checks whether the entry's id is also the key of a row that its transaction left alone, and a later one changed.
    pub fn may_be_meant_as_key(
        &self,
        entry: &str,
        origin: &EntryOrigin,
        all: &[UndoEntry],
    ) -> bool {
        let may_touch = |one: &UndoEntry| {
            *one.origin == *origin && one.record_id.as_ref().is_none_or(|key| key == entry)
        };
        let mut is_found = false;
        if matches!(self.log.key_type(), KeyType::Integer) && !all.iter().any(may_touch) {
            let start = TimestampWithTimeZone::try_from(origin.start).ok();
            let arguments = [entry.into(), origin.table.as_deref().into(), start.into()];
            each_row(&self.sql(LATER_CHANGE_OF_KEY), &arguments, |_| {
                is_found = true
            });
        }
        is_found
    }

    /// Returns the entries of the named entry's transaction. Raises 42501 if row security hides one.
    pub fn of_transaction(&self, entry: &str) -> Vec<UndoEntry> {
        let arguments = [DatumWithOid::from(entry)];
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
                error::raise(errors::hidden_entries(&self.log.name(), "transaction"));
            }
        }
        with_settings(&[(c"jit", "off")], || {
            self.require_memory(entry);
            self.read(OF_TRANSACTION, &arguments)
        })
    }

    /// Raises 54000 for a transaction that is too large, before any of it is in memory.
    fn require_memory(&self, entry: &str) {
        let (mut rows, mut text) = (0_i64, 0_i64);
        self.log.owner_switch().run(|| {
            each_row(&self.sql(SIZE), &[entry.into()], |row| {
                (rows, text) = (row.value(1), row.value(2))
            })
        });
        let bytes = ROW_BYTES * rows + TEXT_FACTOR * text;
        if bytes > MOST_BYTES {
            error::raise(errors::too_large(
                entry,
                rows,
                bytes / MB as i64,
                MOST_BYTES / MB as i64,
            ));
        }
        require_room(bytes as usize);
    }

    fn read(&self, statement: &str, arguments: &[DatumWithOid]) -> Vec<UndoEntry> {
        let mut entries = Vec::<UndoEntry>::new();
        each_row(&self.sql(statement), arguments, |row| {
            let word = row.text(4).unwrap_or_default();
            let operation = Operation::parse(word.trim_end());
            // Other words are those of entries that the application writes itself.
            if operation.name() != word.trim_end() {
                return;
            }
            let origin = EntryOrigin::read(row);
            let [old, new] = [7, 8].map(|place| PackedRow::parse(&row.text(place)?));
            entries.push(UndoEntry {
                origin: match entries.last() {
                    Some(last) if *last.origin == origin => last.origin.clone(),
                    _ => origin.into(),
                },
                is_named: row.value(9),
                operation,
                moment: microseconds(row.get(5)),
                record_id: row.text(6),
                old,
                new,
            });
        });
        entries
    }

    /// Returns the DELETE entries of all tables that have one of these keys, the oldest first.
    pub fn deletions(&self, ids: Vec<String>) -> Vec<UndoEntry> {
        self.log
            .owner_switch()
            .run(|| self.read(DELETIONS, &[ids.into()]))
    }

    /// Passes each entry of an operation that names no row, from a time on, to `read` with the time at which it was written.
    pub fn each_without_key(
        &self,
        operation: Operation,
        since: i64,
        read: &mut dyn FnMut(EntryOrigin, i64),
    ) {
        let arguments = [
            TimestampWithTimeZone::try_from(since).ok().into(),
            operation.name().into(),
        ];
        self.log.owner_switch().run(|| {
            each_row(&self.sql(WITHOUT_KEY), &arguments, |row| {
                read(EntryOrigin::read(row), microseconds(row.get(4)))
            })
        });
    }

    pub fn has_transaction(&self, name: &TransactionName) -> bool {
        let arguments = [
            TimestampWithTimeZone::try_from(name.start).ok().into(),
            name.id.as_str().into(),
        ];
        let sql = self.sql(HAS_TRANSACTION);
        self.log
            .owner_switch()
            .run(|| catalog::values::<bool>(&sql, &arguments))
            == [true]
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
