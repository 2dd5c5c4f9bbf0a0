//! Builds SQL that reads an audit log, whatever its columns are called.
//!
//! A mapping gives the [`Source`] from which one table's audit triggers fill each log column. With
//! `{"who": "user"}`, the placeholder `<actor>` in a query becomes `l.who`, where `l` is an entry
//! (a row of the log). Tables that share a log can have different mappings. An image is a changed
//! row as `jsonb`, and a bulk entry has arrays of them.
//!
//! Functions, operators and types are schema-qualified, because readers run under the caller's
//! search path, which the log's policies may need.

use super::names::TableAlias;
use crate::engines::audit::log::insert_columns;
use crate::engines::audit::log::personal::ValueFormat;
use crate::engines::audit::log::{HAPPENED_AT, KeyType, OpenLog, STARTS};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::{self, Mapping};
use crate::pg::catalog::operators::BUILT_IN_EQUAL;
use crate::pg::catalog::{self, columns, defaults, quote_ident, quote_literal, triggers};
use crate::pg::claims;
use crate::text::template;
use std::collections::BTreeSet;

pub const OLD: [Source; 2] = [Source::Old, Source::OldChanged];
pub const NEW: [Source; 2] = [Source::New, Source::NewChanged];

/// The expansion of `<facts>`: an entry's metadata. [`super::entry::LogEntry`] reads these columns
/// by position, so their order matters.
const FACTS: &str = "
<entry_id>, <time>, <happened_at>, <actor>, <operation>, <transaction>, <context>, <table>, <schema>, <key>, <old_key>";

/// Joins entry `l` to its images as `r (before, after)`: one row for an ordinary entry, and one for
/// each changed row of a bulk entry.
const JOIN_ROWS: &str = "
LEFT JOIN LATERAL ROWS FROM (
    pg_catalog.jsonb_array_elements(CASE WHEN <old_is_array> THEN <old> END),
    pg_catalog.jsonb_array_elements(CASE WHEN <new_is_array> THEN <new> END))
    WITH ORDINALITY bulk (before, after, place) ON true,
LATERAL (SELECT coalesce(bulk.before, <old>), coalesce(bulk.after, <new>)) r (before, after)";

#[derive(Clone)]
pub struct EntryLayout {
    pub log: OpenLog,
    /// The mappings of the tables being read. Never empty: [`EntryLayout::new`] supplies a default.
    pub mappings: Vec<Mapping>,
    /// Audit triggers write the entries, rather than the application. A `timestamp` without time
    /// zone is then read as UTC, in which the triggers write it.
    is_recorded: bool,
    /// The log's timestamp column holds the start of the entry's transaction, as with
    /// `DEFAULT now()`, so it is equal for all entries of one transaction.
    pub is_dated_by_start: bool,
}

impl EntryLayout {
    /// If `mappings` is empty, as for a log that only the application writes, the columns are
    /// recognized by their conventional names, such as `old_data` and `record_id`.
    pub fn new(log: OpenLog, mut mappings: Vec<Mapping>) -> EntryLayout {
        let is_recorded = !mappings.is_empty();
        if !is_recorded {
            mappings.push(insert_columns::by_column_names(
                &catalog::open(log.table),
                &log,
                &[],
            ));
        }
        for mapping in &mut mappings {
            mapping.retain(|column, _| log.column_index(column).is_some());
        }
        let mut layout = EntryLayout {
            log,
            mappings,
            is_recorded,
            is_dated_by_start: false,
        };
        layout.is_dated_by_start = layout
            .time_column()
            .is_some_and(|name| layout.is_start(name));
        layout
    }

    /// Checks whether a log column is known to hold the exact start time of the entry's
    /// transaction. `DEFAULT now()` qualifies, unless the type rounds it or an application's
    /// trigger may change it.
    fn is_start(&self, name: &String) -> bool {
        let table = self.log.table;
        if self.log.spec.times.contains(name) {
            return true;
        }
        let column = columns::named(table, name).filter(|one| !(0..6).contains(&one.type_mod));
        let default = column.and_then(|column| defaults::own(table, &column));
        default.is_some_and(|sql| STARTS.contains(&&*sql)) && !triggers::may_fill_new_rows(&[table])
    }

    /// Returns the log column that each mapping fills from one of `sources`, without duplicates.
    /// Earlier sources are preferred, such as `old` (the whole old row) over `old.changed`.
    pub fn names(&self, sources: &[Source]) -> Vec<&String> {
        let mappings = self.mappings.iter();
        let names = mappings.filter_map(|one| spec::column_of(one, sources));
        Vec::from_iter(BTreeSet::from_iter(names))
    }

    /// Returns every log column that any mapping fills from any of `sources`, possibly repeated.
    pub fn filled(&self, sources: &[Source]) -> Vec<String> {
        let pairs = self.mappings.iter().flatten();
        let wanted = pairs.filter(|(_, source)| sources.contains(source));
        wanted.map(|(name, _)| name.clone()).collect()
    }

    /// Returns SQL for the log column that holds the first mapped one of `sources`, or `None` if
    /// none is mapped. If the mappings use different columns, they are coalesced as text.
    pub fn find(&self, sources: &[Source]) -> Option<String> {
        match &self.names(sources)[..] {
            [] => None,
            [name] => Some(of_log(name)),
            names => {
                let texts = names.iter().map(|name| of_log(name) + "::pg_catalog.text");
                Some(format!("coalesce({})", Vec::from_iter(texts).join(", ")))
            }
        }
    }

    pub fn column(&self, sources: &[Source]) -> String {
        self.find(sources).unwrap_or("NULL".to_owned())
    }

    pub fn format_of(&self, source: Source) -> Option<ValueFormat> {
        match self.names(&[source])[..] {
            [name] => self.log.kind(name),
            _ => None,
        }
    }

    /// Returns SQL for the logged primary key as text. If the log stores it as JSON, a string loses
    /// its quotes, so that `"abc"` reads as `abc`.
    fn key_text(&self, source: Source) -> String {
        let column = self.column(std::slice::from_ref(&source));
        match self.format_of(source) {
            Some(ValueFormat::Document(_)) => format!("({column} OPERATOR(pg_catalog.#>>) '{{}}')"),
            _ => format!("{column}::pg_catalog.text"),
        }
    }

    /// Returns SQL that checks whether the logged key (`source`) is in the text array $1. For a
    /// uuid or integer column, it casts the array instead of the column, so that an index can be
    /// used.
    pub fn is_among(&self, source: Source) -> String {
        let column = self.column(std::slice::from_ref(&source));
        match self.format_of(source.clone()) {
            Some(ValueFormat::Uuid) => {
                format!("{column} {BUILT_IN_EQUAL} ANY ($1::pg_catalog.uuid[])")
            }
            Some(ValueFormat::Integer) => {
                format!("{column} {BUILT_IN_EQUAL} ANY ($1::pg_catalog.int8[])")
            }
            Some(_) => format!("{} {BUILT_IN_EQUAL} ANY ($1)", self.key_text(source)),
            None => "false".to_owned(),
        }
    }

    /// Checks whether a log column can tell when the entry was written: every mapping leaves it to
    /// its default, or fills it with a call such as `now()`. False if it copies a value of the
    /// audited row, such as `orders.created_at`.
    pub fn dates_the_entry(&self, column: &str) -> bool {
        self.mappings.iter().all(|one| match one.get(column) {
            Some(Source::Default(text)) => insert_columns::CALLS.contains(&text.as_str()),
            other => other.is_none(),
        })
    }

    /// Checks whether the log has a usable `happened_at` column, with the time at which each entry
    /// was written rather than the start of its transaction.
    pub fn has_exact_times(&self) -> bool {
        self.log.has_exact_times() && self.dates_the_entry(HAPPENED_AT)
    }

    /// Returns the log column that dates entries: preferably one that the log's trigger sets to
    /// `now()`, or else the first timestamp column that is not copied from the audited row.
    pub fn time_column(&self) -> Option<&String> {
        let columns = self.log.columns.iter();
        let times = columns.filter(|column| column.is_time() && self.dates_the_entry(&column.name));
        let first =
            times.min_by_key(|column| (!self.log.spec.times.contains(&column.name), column.number));
        first.map(|column| &column.name)
    }

    fn time(&self) -> String {
        let Some(name) = self.time_column() else {
            return "NULL::pg_catalog.timestamptz".to_owned();
        };
        if self.is_recorded && self.log.type_of(name) == Some("timestamp without time zone") {
            format!("({} AT TIME ZONE 'UTC')", of_log(name))
        } else {
            format!("{}::pg_catalog.timestamptz", of_log(name))
        }
    }

    /// Checks whether `text` is a valid value for the log's own primary key. `abc` is not, if that
    /// is an integer.
    pub fn is_entry_id(&self, text: &str) -> bool {
        match self.log.key_type() {
            KeyType::Integer => text.parse::<i64>().is_ok(),
            KeyType::Uuid => claims::uuid(text).is_some(),
            KeyType::Text => true,
        }
    }

    /// Replaces the placeholders in a statement, such as `<log>` and `<actor>`, with SQL.
    pub fn sql(&self, statement: &str) -> String {
        template::fill(statement, |placeholder| self.placeholder(placeholder))
    }

    /// Returns the SQL for a placeholder, such as `actor`, or `None` if it is
    /// unknown. Callers that define further placeholders use this as their fallback.
    pub fn placeholder(&self, placeholder: &str) -> Option<String> {
        Some(match placeholder {
            "is" => BUILT_IN_EQUAL.to_owned(),
            "log" => self.log.name(),
            "facts" => self.sql(FACTS),
            "join_rows" => self.sql(JOIN_ROWS),
            "entry_id" => self.log.key(),
            "id_type" if self.log.key_type() == KeyType::Integer => "pg_catalog.int8".to_owned(),
            "id_type" => format!("pg_catalog.{}", self.log.key_type().sql()),
            "happened_at" if self.has_exact_times() => of_log(HAPPENED_AT),
            "happened_at" | "time" => self.time(),
            "actor" => self.column(&[Source::User]),
            "operation" => self.column(&[Source::Operation]),
            "transaction" => self.column(&[Source::Transaction]),
            "context" => self.column(&[Source::Context]),
            "table" => self.column(&[Source::Table]),
            "schema" => self.column(&[Source::Schema]),
            "key" => self.key_text(Source::Key),
            "old_key" => self.key_text(Source::OldKey),
            "lacks_key" => self.column(&[Source::Key]) + " IS NULL",
            "old" => self.column(&OLD) + "::pg_catalog.jsonb",
            "new" => self.column(&NEW) + "::pg_catalog.jsonb",
            "old_is_array" => self.sql("pg_catalog.jsonb_typeof(<old>) <is> 'array'"),
            "new_is_array" => self.sql("pg_catalog.jsonb_typeof(<new>) <is> 'array'"),
            _ => return None,
        })
    }

    /// Returns an SQL prefilter for entries whose table name is among a table's current and
    /// previous names (`aliases`). It ignores schemas and times, so other tables' entries can pass
    /// too.
    pub fn is_named(&self, aliases: &[TableAlias]) -> String {
        if self.format_of(Source::Table) != Some(ValueFormat::Text) {
            return "true".to_owned();
        }
        let column = self.column(&[Source::Table]);
        let names = aliases.iter().map(|one| quote_literal(&one.identity.name));
        match &Vec::from_iter(BTreeSet::from_iter(names))[..] {
            // Use `=` for a single name. With `= ANY`, a scan of an index such as
            // `(table_name, id)` would not return the entries in id order.
            [name] => format!("{column} {BUILT_IN_EQUAL} {name}"),
            names => format!(
                "{column} {BUILT_IN_EQUAL} ANY (ARRAY[{}])",
                names.join(", ")
            ),
        }
    }
}

pub fn of_log(column: &str) -> String {
    format!("l.{}", quote_ident(column))
}
