//! The queries with which an undo reads the audit log.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. A *bulk entry* covers many rows. A *context* is a string, such as a request
//! id, that groups transactions. The entries to undo are read with the caller's privileges and
//! policies. Most searches for other entries run as the log's owner.

use crate::engines::audit::entry::{EntryOrigin, LogEntry, timestamp};
use crate::engines::audit::key::KeyReader;
use crate::engines::audit::layout::{EntryLayout, NEW, OLD, of_log};
use crate::engines::audit::scope::ListedTable;
use crate::engines::audit::spec::Recording;
use crate::engines::audit::{KeyType, OpenLog, Operation, Source};
use crate::error::{self, undo as errors};
use crate::pg::catalog;
use crate::pg::context::with_standard_sql;
use crate::pg::limited::{MB, in_scratch_memory, require_free_memory};
use crate::pg::query::{self, Query, Record, Repeated, Unpinned};
use crate::pg::transaction::{self, subtransaction::attempt_unless_locked};
use crate::pg::utf8::Utf8;
use crate::text::template;
use crate::undo::model::packed_row::PackedRow;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{Oid, TransactionId};
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

pub type UndoEntry = LogEntry<PackedRow>;

impl UndoEntry {
    /// Returns the row's primary key as text, given its `columns`. An entry that has only the changed
    /// columns, or was erased, has no key in its images.
    pub fn row_key(&self, columns: &[String]) -> Option<String> {
        let mut images = self.old.iter().chain(&self.new);
        images
            .find_map(|image| image.key_text(columns))
            .or_else(|| self.key.clone())
    }
}

/// Sorts entries by time. The length of the id puts entry 9 before entry 10 if their times are
/// equal, as in a log that stores only the start of each transaction.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct EntryPosition {
    moment: Option<i64>,
    id_length: usize,
    pub id: String,
}

impl EntryPosition {
    pub fn of(entry: &UndoEntry) -> EntryPosition {
        EntryPosition {
            moment: entry.moment,
            id_length: entry.id.len(),
            id: entry.id.clone(),
        }
    }
}

/// The place in the log at which a transaction or a request begins.
#[derive(Clone, Copy)]
pub struct LogPosition {
    /// The lowest id of its entries, if the log's ids are integers.
    id: Option<i64>,
    time: Option<i64>,
}

impl LogPosition {
    pub fn of(layout: &EntryLayout, entry: &UndoEntry) -> LogPosition {
        let is_numbered = layout.log.key_type() == KeyType::Integer;
        LogPosition {
            id: entry.id.parse().ok().filter(|_| is_numbered),
            time: entry.origin.time,
        }
    }

    /// Returns the place at which the current transaction's next entry will be, or an earlier one.
    pub fn next(layout: &EntryLayout) -> LogPosition {
        let mut id = None;
        if layout.log.key_type() == KeyType::Integer {
            let sql = layout.sql("SELECT coalesce(max(<entry_id>)::int8 + 1, 0) FROM ONLY <log> l");
            let read = || query::values(Repeated::new(&sql, 1), &[]).pop();
            id = layout.log.owner_switch().run(read);
        }
        let time = if layout.has_exact_times() {
            transaction::clock()
        } else {
            transaction::start()
        };
        LogPosition {
            id,
            time: Some(time),
        }
    }

    pub fn is_numbered(self) -> bool {
        self.id.is_some()
    }

    pub fn earliest(self, other: LogPosition) -> LogPosition {
        LogPosition {
            id: self.id.min(other.id),
            time: self.time.min(other.time),
        }
    }
}

/// Identifies a transaction in the log. Transaction ids repeat after a dump is restored into
/// another cluster, so the start time is included if the log has it.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct LoggedTransaction {
    pub id: String,
    pub start: Option<i64>,
}

impl LoggedTransaction {
    pub fn of(origin: &EntryOrigin) -> Option<LoggedTransaction> {
        Some(LoggedTransaction {
            id: origin.transaction.clone()?,
            start: origin.start,
        })
    }

    pub fn is_running(&self) -> bool {
        // The log stores a 64-bit `xid8`, whose lower 32 bits are the `TransactionId`.
        let id = self.id.parse::<u64>();
        self.start.is_none_or(|start| start == transaction::start())
            && id.is_ok_and(|id| Some(TransactionId::from(id as u32)) == transaction::id())
    }
}

/// The undo of a transaction is refused if it would need more memory than this. The estimate is
/// `ROW_BYTES` for each changed row, plus `TEXT_FACTOR` times the size of the images as text.
const MAX_BYTES: i64 = 4096 * MB as i64;
const ROW_BYTES: i64 = 1024;
const TEXT_FACTOR: i64 = 3;

/// The values that an undo reads from an entry. Each inner list has alternatives, such as the whole
/// old row or only its changed columns. [`require_columns`] requires the first four.
const SOURCES: [&[Source]; 6] = [
    &[Source::Transaction],
    &[Source::Operation],
    &OLD,
    &NEW,
    &[Source::Table],
    &[Source::Schema],
];

/// Reads the entry with the id $1, without its images. Like all queries that run as the caller, it
/// qualifies every name: it uses the caller's search path, which the log's policies may need.
const BY_ID: &str = "SELECT <facts>, NULL, NULL FROM ONLY <log> l WHERE <is_named>";

const OF_TRANSACTION: &str = "
SELECT <facts>, r.before, r.after FROM ONLY <log> l <join_rows> WHERE <is_of_transaction> ORDER BY <order>, bulk.place";

const COUNT: &str = "SELECT pg_catalog.count(*) FROM ONLY <log> l WHERE <is_of_transaction>";

/// Selects the entries with the context $1. The redundant conditions let the planner use an index:
/// new logs have one on `hashtext(context)`, and older logs a partial one on short contexts.
const OF_CONTEXT: &str = "
FROM ONLY <log> l WHERE <context>::pg_catalog.text <is> $1
  AND pg_catalog.hashtext(<context>::pg_catalog.text) <is> pg_catalog.hashtext($1)
  AND pg_catalog.octet_length(<context>::pg_catalog.text) OPERATOR(pg_catalog.<=) pg_catalog.octet_length($1)";

const LATER_CHANGE_OF_KEY: &str = "
SELECT true FROM ONLY <log> l
WHERE <key> <is> $1 AND <table>::pg_catalog.text <is> $2 AND NOT <operation>::pg_catalog.text <is> 'INSERT'
  AND <time> OPERATOR(pg_catalog.>) $3 AND <time> OPERATOR(pg_catalog.<) pg_catalog.now() LIMIT 1";

/// Returns the number of row changes in a transaction, and the bytes of their images. Like all
/// queries that run only as the log's owner, it has a safe search path, and need not qualify names.
const SIZE: &str = "
SELECT sum(coalesce(CASE jsonb_typeof(coalesce(<old>, <new>)) WHEN 'array' THEN jsonb_array_length(coalesce(<old>, <new>)) END, 1)),
       sum(coalesce(octet_length(<old>::text), 0) + coalesce(octet_length(<new>::text), 0))
FROM ONLY <log> l WHERE <is_of_transaction>";

const WITHOUT_KEY: &str = "
SELECT <facts>, NULL, NULL FROM ONLY <log> l
WHERE <lacks_key> AND <operation>::text = $2 AND (greatest(<happened_at>, <time>) >= $1) IS NOT FALSE";

const DELETIONS: &str = "
SELECT <facts>, <old>, <new> FROM ONLY <log> l WHERE <key> = ANY ($1) AND <operation>::text = 'DELETE' ORDER BY <order>";

const OF_ROWS: &str = "
SELECT <facts>, r.before, r.after FROM ONLY <log> l <join_rows>
WHERE (<key> = ANY ($1) OR <had_key> OR $3 AND <lacks_key>) AND (greatest(<happened_at>, <time>) >= $2) IS NOT FALSE AND ";

const SINCE: &str = "
SELECT <facts>, r.before, r.after FROM ONLY <log> l <join_rows>
WHERE <is_later> AND ($3 IS NULL OR <operation>::text = $3) AND ";

const HAS_TRANSACTION: &str = "
SELECT true FROM ONLY <log> l WHERE <time> = $1 AND coalesce(<transaction>::text = $2, true) LIMIT 1";

const HAS_TRANSACTION_ID: &str =
    "SELECT true FROM ONLY <log> l WHERE <transaction>::text = ANY ($1) LIMIT 1";

/// Finds an UPDATE from $1 on that changed one of the columns $2 but none of $4. $5 permits an actor.
const UPDATE_OF_COLUMN: &str = "
SELECT true FROM ONLY <log> l <join_rows>
WHERE <operation>::text = 'UPDATE' AND ($5 OR <actor> IS NULL) AND (greatest(<happened_at>, <time>) >= $1) IS NOT FALSE
  AND EXISTS (SELECT FROM unnest($2) name WHERE r.before -> name <> r.after -> name)
  AND NOT EXISTS (SELECT FROM unnest($4) name WHERE r.before -> name <> r.after -> name)
  AND coalesce(<schema>::text = ANY ($3), true) AND ";

/// Describes the log without its columns for the actor, the context and a row's previous key, so
/// that the caller needs no SELECT privilege on these three.
pub fn layout(log: OpenLog, recording: &Recording) -> EntryLayout {
    let mut mapping = recording.mapping.clone();
    mapping.retain(|_, source| !matches!(source, Source::User | Source::Context | Source::OldKey));
    EntryLayout::new(log, vec![mapping])
}

/// Raises 55000 unless the log stores the transaction id, the operation and both images.
pub fn require_columns(layout: &EntryLayout) {
    let columns = [
        "transaction_id xid8",
        "operation text",
        "old_data jsonb",
        "new_data jsonb",
    ];
    for (sources, column) in SOURCES.into_iter().zip(columns) {
        if layout.find(sources).is_none() {
            let source = sources[0].to_string();
            error::raise(errors::missing_source(&layout.log.name(), &source, column));
        }
    }
}

/// Checks whether another audited table stores the transaction id, operation, images, table and
/// schema in the same log columns as `layout`, so that one query can read the entries of both.
pub fn has_same_columns(layout: &EntryLayout, other: &Recording) -> bool {
    let is_shared = |sources| other.column_of(sources) == layout.names(sources).pop();
    SOURCES.into_iter().all(is_shared)
}

/// Returns an entry without its images, or `None` if the caller sees no entry with this id.
pub fn by_id(layout: &EntryLayout, id: &str) -> Option<UndoEntry> {
    if !layout.is_entry_id(id) {
        return None;
    }
    let sql = sql(layout, BY_ID);
    read(layout, Repeated::new(&sql, 1).unpinned(), &[id.into()]).pop()
}

/// Checks whether the caller may have passed a row's id instead of an entry's. For the `named`
/// entry 42, that is so if its transaction (`all`) did not change row 42 of the table, but a later
/// one updated or deleted it.
pub fn may_be_meant_as_key(layout: &EntryLayout, named: &UndoEntry, all: &[UndoEntry]) -> bool {
    let LogEntry { id, origin, .. } = named;
    let may_touch = |one: &UndoEntry| {
        one.origin.schema == origin.schema
            && one.origin.table == origin.table
            && one.key.iter().all(|key| key == id)
    };

    let mut is_found = false;
    if layout.log.key_type() == KeyType::Integer && !all.iter().any(may_touch) {
        let table = origin.table.as_deref();
        let arguments = [
            id.as_str().into(),
            table.into(),
            timestamp(origin.time).into(),
        ];
        query::for_each(
            Unpinned(&layout.sql(LATER_CHANGE_OF_KEY)),
            &arguments,
            |_| is_found = true,
        );
    }
    is_found
}

/// Returns the entries of the transaction that wrote `entry`, with bulk entries split into their
/// rows. Raises 42501 if row-level security hides one.
pub fn of_transaction(layout: &EntryLayout, entry: &str) -> Vec<UndoEntry> {
    let arguments = [DatumWithOid::from(entry)];
    require_visible(layout, COUNT, &arguments, "transaction");
    let mut entries = with_standard_sql(|| {
        require_memory(layout, entry);
        let sql = sql(layout, OF_TRANSACTION);
        read(layout, Repeated::new(&sql, 1).unpinned(), &arguments)
    });
    entries.retain(is_change);
    entries
}

/// Returns false for an entry that the application wrote with an operation of its own, such as
/// `LOGIN`.
pub fn is_change(entry: &UndoEntry) -> bool {
    entry.origin.word.as_deref() == Some(entry.operation.name())
}

/// Returns the id of the last entry of each transaction of a context, newest first.
pub fn of_context(layout: &EntryLayout, context: &str) -> Vec<String> {
    let arguments = [DatumWithOid::from(Utf8(context.to_owned()))];
    let ids = last_of_each_transaction(layout, OF_CONTEXT, &arguments);
    if ids.is_empty() {
        error::raise(errors::unknown_context(&layout.log.name(), context));
    }
    let count = format!("SELECT pg_catalog.count(*) {OF_CONTEXT}");
    require_visible(layout, &count, &arguments, "context");
    ids
}

/// Returns the id of each transaction's last entry among those of `selection`, a query's FROM and
/// WHERE clauses, newest first. Of two transactions that changed one row, the second had to wait
/// for the commit of the first, so it has the later last entry, unless the log can be sorted only
/// by the start times of transactions.
pub fn last_of_each_transaction(
    layout: &EntryLayout,
    selection: &str,
    arguments: &[DatumWithOid],
) -> Vec<String> {
    let query = format!("SELECT <facts>, NULL, NULL {selection} ORDER BY <order>");
    let mut latest = HashMap::new();
    let mut position = 0_usize;
    query::for_each(Unpinned(&sql(layout, &query)), arguments, |row| {
        let entry = LogEntry::read(layout, row, PackedRow::parse);
        position += 1;
        if is_change(&entry) {
            latest.insert(LoggedTransaction::of(&entry.origin), (position, entry.id));
        }
    });

    let mut latest: Vec<_> = latest.into_values().collect();
    latest.sort();
    latest.into_iter().rev().map(|(_, id)| id).collect()
}

/// Raises 42501 if row-level security hides entries, so that the query `count` has another result
/// for the caller than for the log's owner.
fn require_visible(layout: &EntryLayout, count: &str, arguments: &[DatumWithOid], subject: &str) {
    let log = &layout.log;
    if catalog::is_row_security_active(log.table) {
        let count = sql(layout, count);
        let mut visible = 0;
        let as_caller = Repeated::new(&count, 1).unpinned();
        query::for_each(as_caller, arguments, |row| visible = row.value(1));
        let count_all = || query::values::<i64>(&count, arguments);
        if log.owner_switch().run(count_all) != [visible] {
            error::raise(errors::hidden_entries(&log.name(), subject));
        }
    }
}

/// Raises 54000 if undoing `entry`'s transaction would need more than `MAX_BYTES` of memory. A
/// query estimates that before the entries are loaded.
fn require_memory(layout: &EntryLayout, entry: &str) {
    let mut rows = 0_i64;
    let mut text = 0_i64;
    let size = sql(layout, SIZE);
    layout.log.owner_switch().run(|| {
        query::for_each(Repeated::new(&size, 1), &[entry.into()], |row| {
            rows = row.value(1);
            text = row.value(2);
        })
    });

    let bytes = ROW_BYTES * rows + TEXT_FACTOR * text;
    if bytes > MAX_BYTES {
        let [needed, limit] = [bytes, MAX_BYTES].map(|bytes| bytes / MB as i64);
        error::raise(errors::too_large(entry, rows, needed, limit));
    }
    // Ask for twice the estimate, because the undo's vectors double when they are full.
    require_free_memory(2 * bytes as usize);
}

/// Maps each text that the log's column `record_id` may have for one of the primary `keys` to that
/// key. `keys` are spelled as in an image, which differs for types such as `timestamptz`. If they
/// cannot be converted, as for an array key, each maps only to itself.
pub fn record_ids(table: Oid, keys: &HashSet<String>) -> HashMap<String, String> {
    let convert = || {
        let reader = KeyReader::of(&catalog::open(table));
        let mut ids = HashMap::new();
        for key in keys {
            pgrx::check_for_interrupts();
            ids.extend(reader.read(key).ids.into_iter().map(|id| (id, key.clone())));
        }
        ids
    };

    let mut ids = attempt_unless_locked(convert).unwrap_or_default();
    ids.extend(keys.iter().map(|key| (key.clone(), key.clone())));
    ids
}

/// Returns the DELETE entries whose row key is in `ids`, oldest first. They can be of any table.
pub fn deletions(layout: &EntryLayout, ids: Vec<String>) -> Vec<UndoEntry> {
    let sql = sql(layout, DELETIONS);
    let as_owner = layout.log.owner_switch();
    as_owner.run(|| read(layout, &sql, &[ids.into()]))
}

/// Calls `take` for each entry of `operation` from `since` on that has no row key: TRUNCATEs, bulk
/// entries, and changes of tables without a primary key. The images are not read.
pub fn each_without_key(
    layout: &EntryLayout,
    operation: Operation,
    since: Option<i64>,
    take: &mut dyn FnMut(UndoEntry),
) {
    let arguments = [timestamp(since).into(), operation.name().into()];
    let sql = layout.sql(WITHOUT_KEY);
    layout.log.owner_switch().run(|| {
        query::for_each(Repeated::new(&sql, 1), &arguments, |row| {
            take(LogEntry::read(layout, row, PackedRow::parse))
        })
    });
}

/// Calls `take` for each entry of `table` from `since` on that may concern one of the primary
/// `keys`. That includes every row of a bulk entry, and every UPDATE if the log has no column for a
/// row's previous key, so `take` must check the key itself. An entry logged under one of `keys`
/// gets that key's spelling, which can differ from the log's, as for a `timestamptz`.
pub fn each_of_rows(
    layout: &EntryLayout,
    table: &ListedTable,
    keys: &HashSet<String>,
    since: Option<i64>,
    take: &mut dyn FnMut(UndoEntry),
) {
    each_of_table(layout, table, Some(keys), since, take);
}

/// Works like [`each_of_rows`], but reads the entries of all rows if `keys` is `None`.
pub fn each_of_table(
    layout: &EntryLayout,
    table: &ListedTable,
    keys: Option<&HashSet<String>>,
    since: Option<i64>,
    take: &mut dyn FnMut(UndoEntry),
) {
    // The given `layout` omits the log's column for a row's previous key, so build a complete one.
    let mappings = table.recording.iter().map(|one| one.mapping.clone());
    let layout = &EntryLayout::new(layout.log.clone(), mappings.collect());
    let old_key = layout.find(&[Source::OldKey]);
    let had_key = match old_key {
        _ if keys.is_none() => "true",
        Some(_) => "<old_key> = ANY ($1)",
        None => "$3 AND <operation>::text = 'UPDATE'",
    };

    let sql = layout.sql(&OF_ROWS.replace("<had_key>", had_key)) + &layout.is_named(&table.aliases);
    let keys_by_id = keys.map_or_else(HashMap::new, |keys| record_ids(table.oid, keys));
    let mut ids: Vec<_> = keys_by_id.keys().map(String::as_str).collect();
    ids.sort_unstable();

    // The planner needs a kilobyte for each element of $1, so many keys are searched in batches.
    // They are few, because each of them scans a log that has no index on the key.
    let size = ids.len().div_ceil(4).max(1000);
    for start in (0..ids.len().max(1)).step_by(size) {
        let (earlier, rest) = ids.split_at(start);
        // The first batch also finds the entries that may concern any row.
        let was_found = |entry: &UndoEntry| {
            let mut own = entry.key.iter().chain(&entry.former_key);
            entry.key.is_none()
                || old_key.is_none() && entry.origin.word.as_deref() == Some("UPDATE")
                || own.any(|id| earlier.binary_search(&id.as_str()).is_ok())
        };
        let read = |row: &Record| {
            let mut entry = LogEntry::read(layout, row, PackedRow::parse);
            if entry.origin.among(&table.aliases).is_some() && (start == 0 || !was_found(&entry)) {
                entry.key = entry
                    .key
                    .map(|id| keys_by_id.get(&id).cloned().unwrap_or(id));
                take(entry);
            }
        };
        in_scratch_memory(|| {
            let batch = rest[..size.min(rest.len())].to_vec();
            let arguments = [batch.into(), timestamp(since).into(), (start == 0).into()];
            let as_owner = layout.log.owner_switch();
            as_owner.run(|| query::for_each(&sql, &arguments, read));
        });
    }
}

/// Calls `take` for each changed row of the `tables` from `start` on, oldest first, with its table
/// and with the current column names. `operation` can select one kind of change.
pub fn each_since(
    layout: &EntryLayout,
    tables: &[Rc<ListedTable>],
    start: LogPosition,
    operation: Option<Operation>,
    take: &mut dyn FnMut(&ListedTable, UndoEntry),
) {
    if tables.is_empty() {
        return;
    }
    // Prefer the ids, which have an index. An index on the start of the transactions would miss a
    // long one that began earlier.
    let is_later = match start.id {
        Some(_) => "<entry_id> >= $1",
        None => "(greatest(<happened_at>, <time>) >= $2) IS NOT FALSE",
    };
    let aliases: Vec<_> = tables.iter().flat_map(|one| one.aliases.clone()).collect();
    let query = [
        sql(layout, &SINCE.replace("<is_later>", is_later)),
        layout.is_named(&aliases),
        sql(layout, " ORDER BY <order>"),
    ];

    let arguments = [
        start.id.into(),
        timestamp(start.time).into(),
        operation.map(Operation::name).into(),
    ];
    // Build the timelines first, because the query can use parallel workers.
    for table in tables {
        table.timeline();
    }
    layout.log.owner_switch().run(|| {
        query::for_each(&query.concat(), &arguments, |row| {
            let mut entry = LogEntry::read(layout, row, PackedRow::parse);
            let table = tables
                .iter()
                .find(|one| entry.origin.among(&one.aliases).is_some());
            if let Some(table) = table.filter(|one| !one.timeline().has_former_key(entry.moment))
                && is_change(&entry)
            {
                let moment = entry.moment.unwrap_or(i64::MAX);
                [entry.old, entry.new] =
                    table.change_with_current_names([entry.old, entry.new], moment);
                take(table, entry);
            }
        })
    });
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Writers {
    Anyone,
    /// Migrations set no actor.
    WithoutActor,
}

/// Checks whether an UPDATE by `writers` has changed `column` in any row of the table from `since`
/// on, and none of the `unchanged` columns.
pub fn has_update(
    log: &OpenLog,
    table: &ListedTable,
    column: &str,
    unchanged: &[String],
    writers: Writers,
    since: i64,
) -> bool {
    let mappings = table.recording.iter().map(|one| one.mapping.clone());
    let layout = EntryLayout::new(log.clone(), mappings.collect());
    let sql = layout.sql(UPDATE_OF_COLUMN) + &layout.is_named(&table.aliases) + " LIMIT 1";

    let names = |column: &str| table.timeline().columns.all_names(column, i64::MAX);
    let unchanged = unchanged.iter().flat_map(|one| names(one));
    let schemas = table.aliases.iter().map(|one| one.identity.schema.clone());
    let arguments = [
        timestamp(Some(since).filter(|since| *since > i64::MIN)).into(),
        names(column).into_iter().collect::<Vec<_>>().into(),
        schemas.collect::<Vec<_>>().into(),
        unchanged.collect::<Vec<_>>().into(),
        (writers == Writers::Anyone).into(),
    ];
    let find = || query::is_true(&sql, &arguments);
    log.owner_switch().run(find)
}

/// Returns the transactions that wrote entries with this context. Reads as the log's owner.
pub fn transactions_of_context(layout: &EntryLayout, context: &str) -> HashSet<LoggedTransaction> {
    let sql = sql(layout, &format!("SELECT <facts>, NULL, NULL {OF_CONTEXT}"));
    let mut found = HashSet::new();
    layout.log.owner_switch().run(|| {
        query::for_each(&sql, &[Utf8(context.to_owned()).into()], |row| {
            let entry = LogEntry::read(layout, row, PackedRow::parse);
            found.extend(LoggedTransaction::of(&entry.origin).filter(|_| is_change(&entry)));
        })
    });
    found
}

/// Checks whether the log has an entry of one of the transactions. It reads the whole log unless
/// their start times are known, and the log stores such times too.
pub fn has_transaction(layout: &EntryLayout, names: &[&LoggedTransaction]) -> bool {
    layout.log.owner_switch().run(|| {
        if layout.is_dated_by_start && names.iter().all(|name| name.start.is_some()) {
            let sql = layout.sql(HAS_TRANSACTION);
            return names.iter().any(|name| {
                query::is_true(
                    &sql,
                    &[timestamp(name.start).into(), name.id.as_str().into()],
                )
            });
        }
        let ids: Vec<_> = names.iter().map(|name| name.id.clone()).collect();
        query::is_true(&layout.sql(HAS_TRANSACTION_ID), &[ids.into()])
    })
}

pub fn read(layout: &EntryLayout, query: impl Query, arguments: &[DatumWithOid]) -> Vec<UndoEntry> {
    let mut entries = Vec::<UndoEntry>::new();
    query::for_each(query, arguments, |row| {
        let mut entry = LogEntry::read(layout, row, PackedRow::parse);

        // Share the origin (table, time, transaction) with the previous entry if it is equal, so
        // that a million entries of one statement need only one copy.
        if let Some(last) = entries.last().filter(|last| last.origin == entry.origin) {
            entry.origin = last.origin.clone();
        }
        entries.push(entry);
    });
    entries
}

/// Fills the placeholders of a query. `<is_named>` matches the entry with the id $1, and
/// `<is_of_transaction>` matches all entries of that entry's transaction.
fn sql(layout: &EntryLayout, statement: &str) -> String {
    let log = layout.log.name();
    let is_named = layout.sql("<entry_id> <is> $1::<id_type>");
    let compare = |column: &str, operator| {
        format!(
            "{column} OPERATOR(pg_catalog.{operator}) (SELECT {column} FROM ONLY {log} l WHERE {is_named})"
        )
    };
    let mut tests = vec![compare(&layout.sql("<transaction>"), "=")];
    if let Some(time) = layout.time_column().filter(|_| layout.is_dated_by_start) {
        // After a large import, the statistics can show a single time, so that the planner expects
        // `=` to match the whole log. It assumes that a range with unknown bounds is narrow.
        tests.extend(["=", ">=", "<="].map(|operator| compare(&of_log(time), operator)));
    }

    template::fill(statement, |placeholder| match placeholder {
        "is_named" => Some(is_named.clone()),
        "is_of_transaction" => Some(tests.join(" AND ")),
        "order" if layout.log.key_type() == KeyType::Integer => Some(layout.log.key()),
        "order" => Some(layout.sql("greatest(<happened_at>, <time>), l.ctid")),
        _ => layout.placeholder(placeholder),
    })
}
