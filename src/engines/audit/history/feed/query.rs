//! Builds and runs the queries of `audit_feed`, which pages through the rows (*entries*) of an
//! audit log, newest first. Most entries have the changed row's primary key in `record_id`, but a
//! *bulk entry* for many rows does not. An entry's *context* is a string such as a request id.
//!
//! The queries for the entries run with the caller's privileges. They qualify every name, because
//! they use the caller's search path, which the log's policies may need. Their plans are not
//! cached, since the best index depends on the values of the filters.

use crate::attachment::table::Table;
use crate::engines::audit::history::audited_row::AuditedRow;
use crate::engines::audit::history::order;
use crate::engines::audit::log::KeyType;
use crate::engines::audit::log::removal::statistics::has_statistics;
use crate::engines::audit::reading::entry::{LogEntry, OWN_COLUMNS, microseconds, timestamp};
use crate::engines::audit::reading::image;
use crate::engines::audit::reading::key;
use crate::engines::audit::reading::layout::{EntryLayout, of_log};
use crate::engines::audit::reading::scope::LogScope;
use crate::engines::audit::source::Source;
use crate::error::{self, audit as errors};
use crate::pg::catalog::operators::BUILT_IN_EQUAL;
use crate::pg::catalog::{literal_list, lookup, quote_ident};
use crate::pg::claims;
use crate::pg::context::{IN_INDEX_ORDER, Setting, with_settings};
use crate::pg::query::{self, Record, Snapshot, Unpinned};
use crate::pg::utf8::Utf8;
use pgrx::datum::{DatumWithOid, TimestampWithTimeZone};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

const LEADS_INDEX: &str = "
SELECT true FROM pg_index WHERE indrelid = $1 AND indkey[0] = $2 AND indisvalid AND indpred IS NULL
   AND pg_index_column_has_property(indexrelid, 1, 'orderable')";

/// Checks whether log $1 has a usable index on `hashtext` of column $2, as `default_log.sql`
/// creates it. It is unusable under row-level security, because `hashtext` is not leakproof.
const HAS_HASH_INDEX: &str = "
SELECT true FROM pg_index WHERE indrelid = $1 AND indkey[0] = 0 AND indisvalid
   AND pg_get_expr(indexprs, indrelid) = format('hashtext(%I)', $2) AND NOT row_security_active($1)";

/// The length limit in the WHERE clause of the partial index on `(context, id)`. Older logs have
/// that index, and `status()` can suggest creating it.
const INDEXED_CONTEXT_BYTES: usize = 1000;

/// The select list for a batch of entries. It omits the old and new values of bulk entries, which
/// can be huge. [`BULK_ROWS`] reads those for one entry at a time.
const COLUMNS: &str = "<facts>, CASE WHEN NOT b.is_bulk THEN <old> END, CASE WHEN NOT b.is_bulk THEN <new> END, b.is_bulk";
const IS_BULK: &str = "(<lacks_key> AND coalesce(<old_is_array>, <new_is_array>)) IS TRUE";

const ONE_ENTRY: &str = "FROM ONLY <log> l WHERE <entry_id> <is> $2::<id_type>";
const BULK_ROWS: &str = "SELECT <facts>, pg_catalog.jsonb_array_elements(<old>), pg_catalog.jsonb_array_elements(<new>)";

/// Finds the time of the last entry of each transaction, given their start times $1 and ids $2.
/// BETWEEN makes the planner use the index on `(created_at, happened_at)`. With `=`, it could scan
/// an index on `happened_at` alone, backwards from the log's end.
const LAST_MOMENTS: &str = "
SELECT t.start, t.id, (
    SELECT <happened_at> FROM ONLY <log> l
    WHERE <time> BETWEEN t.start AND t.start AND <happened_at> IS NOT NULL AND <transaction>::text IS NOT DISTINCT FROM t.id
    ORDER BY <time> DESC, <happened_at> DESC LIMIT 1)
FROM unnest($1, $2) t (start, id)";

/// Limits a scan by id to the entries from the oldest one at or after the time $1.
const FROM_FIRST_SINCE: &str = " AND <entry_id> OPERATOR(pg_catalog.>=) (
    SELECT <entry_id> FROM ONLY <log> l WHERE <time> OPERATOR(pg_catalog.>=) $1 ORDER BY <time> LIMIT 1)";

/// Ends a subquery that must find its entries by the index on their time. `OFFSET 0` hides the
/// order by id from the planner, and the upper bound makes it expect few rows without statistics.
const BY_TIME: &str = " AND <time> OPERATOR(pg_catalog.<=) 'infinity' OFFSET 0";

pub struct FeedItem {
    pub entry: LogEntry,
    /// The time of the last entry of this entry's transaction, from which `audit_row_at` shows the
    /// change.
    pub version_at: Option<i64>,
    pub is_bulk: bool,
}

pub struct FeedQuery {
    pub scope: Rc<LogScope>,
    order: Vec<String>,
    /// SQL conditions that an entry must all meet, such as the filters by table and actor.
    conditions: Vec<String>,
    /// SQL conditions of which an entry must meet one, such as a match of `record_id` or of
    /// `old_record_id`. Each gets its own scan in a UNION ALL, since an OR would lose the index
    /// order.
    branches: Vec<String>,
    /// Excludes the entries whose `changed_at`, usually the start of their transaction, is before
    /// this time. It is the query parameter $1.
    since: Option<TimestampWithTimeZone>,
    /// The values of the filters, which are the query parameters from $3 on. $1 is `since`, and $2
    /// is an entry's id.
    texts: Vec<String>,
    planner_settings: &'static [Setting<'static>],
}

impl FeedQuery {
    pub fn new(scope: Rc<LogScope>, since: Option<TimestampWithTimeZone>) -> FeedQuery {
        let layout = &scope.layout;
        let order = page_order(layout);
        let mut conditions = vec![format!("{} IS NOT NULL", order[0])];
        if !scope.is_whole_log {
            conditions.push(layout.is_named(&scope.tables[0].aliases));
        }
        if since.is_some() {
            if layout.time_column().is_none() {
                error::raise(errors::unrecorded_filter(&scope.layout.log.name(), "since"));
            }
            conditions.push(layout.sql("<time> OPERATOR(pg_catalog.>=) $1"));
        }

        FeedQuery {
            scope,
            order,
            conditions,
            branches: vec!["true".to_owned()],
            since,
            texts: Vec::new(),
            planner_settings: &[],
        }
    }

    /// Restricts the feed to the entries whose column for `source`, such as the actor, equals
    /// `value`. If the log has no such column, raises an error that mentions the SQL `argument`.
    pub fn filter_by(&mut self, argument: &str, source: Source, value: &str) {
        let scope = self.scope.clone();
        let spellings = match source {
            Source::User => key::actor_spellings(value),
            _ => vec![value.to_owned()],
        };
        let is_indexed_context = source == Source::Context && value.len() <= INDEXED_CONTEXT_BYTES;
        let columns = scope.layout.names(std::slice::from_ref(&source));
        if columns.is_empty() {
            error::raise(errors::unrecorded_filter(
                &scope.layout.log.name(),
                argument,
            ));
        }

        let mut tests = Vec::new();
        for column in columns {
            for text in &spellings {
                let mut test = self.equals(column, text);
                // Repeat the length limit of the partial index on `(context, id)`. The planner
                // cannot derive it from the equality, and would not use the index.
                if is_indexed_context {
                    test += &format!(
                        " AND pg_catalog.octet_length({}::pg_catalog.text) OPERATOR(pg_catalog.<=) {INDEXED_CONTEXT_BYTES}",
                        of_log(column)
                    );
                }
                if source == Source::Context && self.has_hash_index(column) {
                    test += &format!(
                        " AND pg_catalog.hashtext({}) {BUILT_IN_EQUAL} pg_catalog.hashtext(${})",
                        of_log(column),
                        self.texts.len() + 2
                    );
                    // The planner has no statistics for the expression of a partial index, and
                    // would sort all entries of a context for each page.
                    self.planner_settings = IN_INDEX_ORDER;
                }
                tests.push(test);
            }
        }
        self.conditions.push(format!("({})", tests.join(" OR ")));
    }

    /// Reads one table's entries in the feed's order if the log has no statistics. The planner
    /// would expect so few of them that it sorts them all for each page.
    pub fn avoid_blind_sort(&mut self) {
        let log = &self.scope.layout.log;
        let is_analyzed = || has_statistics(&Table::existing(log.table));
        if !self.scope.is_whole_log && !log.owner_switch().run(is_analyzed) {
            self.planner_settings = IN_INDEX_ORDER;
        }
    }

    fn has_hash_index(&self, column: &str) -> bool {
        let arguments = [self.scope.layout.log.table.into(), column.into()];
        Snapshot::Latest.run(|| query::is_true(HAS_HASH_INDEX, &arguments))
    }

    /// Restricts the feed to the entries that `audit_history` lists for one row.
    pub fn filter_by_row(&mut self, audited_row: &AuditedRow) {
        self.branches.clear();
        // Allow sorting again, which a filter by context may have disabled. The index on the row's
        // key finds few entries, but not in the feed's order.
        self.planner_settings = &[];

        if audited_row.has_unkeyed() || !audited_row.reader.timeline.former_keys.is_empty() {
            // A filter on `record_id` cannot tell which bulk entries, TRUNCATEs and entries under a
            // previous primary key concern the row. Read its whole history, and filter by those
            // ids.
            let ids = literal_list(order::changes(audited_row).iter().map(|change| &change.id));
            let [id, id_type] =
                ["<entry_id>", "<id_type>"].map(|placeholder| self.scope.layout.sql(placeholder));
            self.branches.push(format!(
                "{id} {BUILT_IN_EQUAL} ANY (ARRAY[{ids}]::{id_type}[])"
            ));
            return;
        }

        for source in [Source::Key, Source::OldKey] {
            let Some(column) = audited_row.reader.recording.column_of(&[source]) else {
                continue;
            };
            for id in &audited_row.key.ids {
                let test = self.equals(column, id);
                self.branches.push(test);
            }
        }
    }

    /// Returns SQL for `column = value`, and adds `value` to the parameters. A uuid, integer or
    /// `xid8` column is not cast to text, so that its index is usable. A value that is invalid for
    /// that type yields `false`.
    fn equals(&mut self, column: &str, value: &str) -> String {
        let (cast, type_name, is_valid) = match self.scope.layout.log.type_of(column) {
            Some("uuid") => ("", "uuid", claims::uuid(value).is_some()),
            Some("integer") => ("", "int8", value.parse::<i64>().is_ok()),
            Some("xid8") => (
                "",
                "xid8",
                value.parse::<u64>().is_ok_and(|id| id.to_string() == value),
            ),
            _ => ("::pg_catalog.text", "text", true),
        };
        if !is_valid {
            return "false".to_owned();
        }

        self.texts.push(value.to_owned());
        format!(
            "{}{cast} {BUILT_IN_EQUAL} ${}::pg_catalog.{type_name}",
            of_log(column),
            self.texts.len() + 2
        )
    }

    fn run(&self, sql: &str, entry: Option<&str>, read: impl FnMut(&Record)) {
        let text = |text: &str| Utf8(text.to_owned());
        let mut arguments: Vec<DatumWithOid> = vec![self.since.into(), entry.map(text).into()];
        arguments.extend(self.texts.iter().map(|one| DatumWithOid::from(text(one))));
        with_settings(self.planner_settings, || {
            query::for_each(Unpinned(sql), &arguments, read)
        });
    }

    /// Checks whether `entry` is valid as the argument `before`. In a log with integer ids, any
    /// integer is, even if its entry was pruned. Other ids must exist, because their entry's time
    /// is needed.
    pub fn is_valid_cursor(&self, entry: &str) -> bool {
        let layout = &self.scope.layout;
        if !layout.is_entry_id(entry) {
            return false;
        }
        let mut is_known = layout.log.key_type() == KeyType::Integer;
        if !is_known {
            let sql = layout.sql(&format!("SELECT true {ONE_ENTRY}"));
            self.run(&sql, Some(entry), |_| is_known = true);
        }
        is_known
    }

    /// Reads at most `count` entries, newest first. With `before`, reads only those older than that
    /// entry.
    pub fn entries(&self, before: Option<&str>, count: usize) -> Vec<FeedItem> {
        let layout = &self.scope.layout;
        let read = |ending: &str| {
            let mut entries = Vec::new();
            self.run(&self.batch_sql(before, count, ending), before, |row| {
                let entry = LogEntry::read(layout, row, image::parse);
                entries.push(FeedItem {
                    version_at: entry.moment,
                    is_bulk: row.value(OWN_COLUMNS),
                    entry,
                })
            });
            entries
        };

        // A scan by id that cannot fill its batch would go on to the start of the log, so it stops
        // at the first entry after `since`. A transaction that began later can have written a
        // smaller id, so an incomplete batch is then read again by time.
        let is_bounded = self.since.is_some()
            && layout.log.key_type() == KeyType::Integer
            && layout
                .time_column()
                .and_then(|time| layout.log.type_of(time))
                == Some("timestamp with time zone")
            && has_time_index(layout);
        let mut entries = read(if is_bounded { FROM_FIRST_SINCE } else { "" });
        if is_bounded && entries.len() < count {
            entries = read(BY_TIME);
        }
        if self.scope.layout.has_exact_times() && !entries.is_empty() {
            self.find_versions(&mut entries);
        }
        entries
    }

    /// `ending` is appended to the WHERE clause that has the filters.
    fn batch_sql(&self, before: Option<&str>, count: usize, ending: &str) -> String {
        let layout = &self.scope.layout;
        let is_older = match (before, &self.order[..]) {
            (None, _) => "true".to_owned(),
            (_, [number]) => format!("{number} OPERATOR(pg_catalog.<) $2::pg_catalog.int8"),
            (_, order) => format!(
                "({0}) OPERATOR(pg_catalog.<) (SELECT {0} {1})",
                order.join(", "),
                layout.sql(ONE_ENTRY)
            ),
        };
        let conditions = self.conditions.join(" AND ") + &layout.sql(ending);

        let newest = format!("ORDER BY {} DESC LIMIT {count}", self.order.join(" DESC, "));
        let log = layout.log.name();
        let scan = |test: &String| {
            format!(
                "(SELECT * FROM (SELECT * FROM ONLY {log} l WHERE {test} AND {conditions}) l WHERE {is_older} {newest})"
            )
        };
        let scans = self
            .branches
            .iter()
            .map(scan)
            .reduce(|all, one| all + " UNION ALL " + &one);
        format!(
            "SELECT {} FROM ({}) l, LATERAL (SELECT {}) b (is_bulk) {newest}",
            layout.sql(COLUMNS),
            scans.unwrap_or_else(|| scan(&"false".to_owned())),
            layout.sql(IS_BULK)
        )
    }

    /// Reads the bulk entry with this id, and returns one element for each row that it covers.
    pub fn bulk_rows(&self, entry: &str) -> Vec<LogEntry> {
        let layout = &self.scope.layout;
        let sql = layout.sql(&format!("{BULK_ROWS} {ONE_ENTRY}"));
        let mut rows = Vec::new();
        self.run(&sql, Some(entry), |row| {
            rows.push(LogEntry::read(layout, row, image::parse))
        });
        rows
    }

    /// Sets each `version_at` to the time of the last entry of its transaction. Runs as the log's
    /// owner, because `audit_row_at` also considers entries that a policy hides from the caller.
    fn find_versions(&self, items: &mut [FeedItem]) {
        let layout = &self.scope.layout;
        let transaction = |item: &FeedItem| {
            let origin = &item.entry.origin;
            (timestamp(origin.time), origin.transaction.clone())
        };
        let (starts, ids): (Vec<_>, Vec<_>) = items
            .iter()
            .map(transaction)
            .collect::<BTreeSet<_>>()
            .into_iter()
            .unzip();

        let sql = layout.sql(LAST_MOMENTS);
        let mut ends = BTreeMap::new();
        let read = || {
            query::for_each(&sql, &[starts.into(), ids.into()], |row| {
                ends.insert((row.get(1), row.text(2)), microseconds(row, 3));
            })
        };
        // Without statistics, the planner would sort all entries of each transaction.
        let owner = layout.log.owner_switch();
        owner.run(|| with_settings(IN_INDEX_ORDER, read));

        for item in items {
            let end = ends.get(&transaction(item)).copied().flatten();
            item.version_at = item.version_at.max(end);
        }
    }
}

/// Returns the ORDER BY expressions: an integer id alone, or else the entry's times and its id. In
/// the second case, raises 55000 unless the log has a time column with which an index begins.
fn page_order(layout: &EntryLayout) -> Vec<String> {
    let log = &layout.log;
    if log.key_type() == KeyType::Integer {
        return vec![log.key()];
    }
    let Some(time) = layout.time_column() else {
        error::raise(errors::unordered_log(&log.name()))
    };
    if !has_time_index(layout) {
        error::raise(errors::unindexed_feed(&log.name(), &quote_ident(time)));
    }
    let moment = layout.sql("coalesce(<happened_at>, '-infinity')");
    vec![of_log(time), moment, log.key()]
}

fn has_time_index(layout: &EntryLayout) -> bool {
    let log = layout.log.table;
    let number = layout
        .time_column()
        .and_then(|time| lookup::column_number(log, time));
    Snapshot::Latest.run(|| query::is_true(LEADS_INDEX, &[log.into(), number.into()]))
}
