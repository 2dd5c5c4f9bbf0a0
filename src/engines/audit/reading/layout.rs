//! Writes SQL for the columns of entry `l`, from the mappings that fill its log. It qualifies every name, because readers run
//! under the caller's search path, which the log's policies may need.

use super::names::TableAlias;
use crate::engines::audit::log::personal::ValueFormat;
use crate::engines::audit::log::{HAPPENED_AT, KeyType, OpenLog, STARTS};
use crate::engines::audit::recording::mapping;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::{self, Mapping};
use crate::pg::catalog::{self, columns, defaults, quote_ident, quote_literal, triggers};
use crate::pg::claims;
use crate::text::template;
use std::collections::BTreeSet;

pub const IS: &str = "OPERATOR(pg_catalog.=)";
pub const OLD: [Source; 2] = [Source::Old, Source::OldChanged];
pub const NEW: [Source; 2] = [Source::New, Source::NewChanged];

/// The columns that [`super::entry::LogEntry`] reads before the images.
const FACTS: &str = "
<entry_id>, <time>, <happened_at>, <actor>, <operation>, <transaction>, <context>, <table>, <schema>, <key>, <old_key>";

/// Makes a row `r` of the images of an entry, and one for each part of a bulk entry.
const JOIN_ROWS: &str = "
LEFT JOIN LATERAL ROWS FROM (
    pg_catalog.jsonb_array_elements(CASE WHEN <old_is_array> THEN <old> END),
    pg_catalog.jsonb_array_elements(CASE WHEN <new_is_array> THEN <new> END))
    WITH ORDINALITY bulk (before, after, place) ON true,
LATERAL (SELECT coalesce(bulk.before, <old>), coalesce(bulk.after, <new>)) r (before, after)";

#[derive(Clone)]
pub struct EntryLayout {
    pub log: OpenLog,
    /// Never empty.
    pub mappings: Vec<Mapping>,
    /// Recordings write the entries, and they do so in UTC.
    is_recorded: bool,
    /// The time of an entry is the start of its transaction.
    pub is_dated_by_start: bool,
}

impl EntryLayout {
    /// Without a mapping, the columns with the usual names count.
    pub fn new(log: OpenLog, mut mappings: Vec<Mapping>) -> EntryLayout {
        let is_recorded = !mappings.is_empty();
        if !is_recorded {
            mappings.push(mapping::usual(&catalog::open(log.table), &log, &[]));
        }
        for mapping in &mut mappings {
            mapping.retain(|column, _| log.place(column).is_some());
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

    /// Checks whether a column gets the unrounded start of each transaction.
    fn is_start(&self, name: &String) -> bool {
        let table = self.log.table;
        if self.log.spec.times.contains(name) {
            return true;
        }
        let column = columns::named(table, name).filter(|one| !(0..6).contains(&one.type_mod));
        let default = column.and_then(|column| defaults::own(table, &column));
        default.is_some_and(|sql| STARTS.contains(&&*sql)) && !triggers::may_fill_new_rows(&[table])
    }

    /// Returns the columns that the mappings fill from the first of these sources that each has.
    pub fn names(&self, sources: &[Source]) -> Vec<&String> {
        let mappings = self.mappings.iter();
        let names = mappings.filter_map(|one| spec::column_of(one, sources));
        Vec::from_iter(BTreeSet::from_iter(names))
    }

    /// Returns all columns that one of the sources fills.
    pub fn filled(&self, sources: &[Source]) -> Vec<String> {
        let pairs = self.mappings.iter().flatten();
        let wanted = pairs.filter(|(_, source)| sources.contains(source));
        wanted.map(|(name, _)| name.clone()).collect()
    }

    /// Returns SQL for the value of the first of the sources that the log records.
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

    /// Returns SQL for a key as the readers take it. A JSON column has a string in quotes.
    fn key_text(&self, source: Source) -> String {
        let column = self.column(std::slice::from_ref(&source));
        match self.format_of(source) {
            Some(ValueFormat::Document(_)) => format!("({column} OPERATOR(pg_catalog.#>>) '{{}}')"),
            _ => format!("{column}::pg_catalog.text"),
        }
    }

    /// Returns SQL that is true if a key is among the texts $1. An index on its column serves that.
    pub fn is_among(&self, source: Source) -> String {
        let column = self.column(std::slice::from_ref(&source));
        match self.format_of(source.clone()) {
            Some(ValueFormat::Uuid) => format!("{column} {IS} ANY ($1::pg_catalog.uuid[])"),
            Some(ValueFormat::Integer) => format!("{column} {IS} ANY ($1::pg_catalog.int8[])"),
            Some(_) => format!("{} {IS} ANY ($1)", self.key_text(source)),
            None => "false".to_owned(),
        }
    }

    /// Checks whether a column of the log gets nothing of the row.
    pub fn is_clock(&self, column: &str) -> bool {
        self.mappings.iter().all(|one| match one.get(column) {
            Some(Source::Default(text)) => mapping::CALLS.contains(&text.as_str()),
            other => other.is_none(),
        })
    }

    /// Checks whether entries have the time at which they were written, beside the start of their transaction.
    pub fn has_exact_times(&self) -> bool {
        self.log.has_exact_times() && self.is_clock(HAPPENED_AT)
    }

    /// Returns the log's column with the time of an entry.
    pub fn time_column(&self) -> Option<&String> {
        let columns = self.log.columns.iter();
        let times = columns.filter(|column| column.is_time() && self.is_clock(&column.name));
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

    /// Checks whether a text has the type of the entries' ids.
    pub fn is_entry_id(&self, text: &str) -> bool {
        match self.log.key_type() {
            KeyType::Integer => text.parse::<i64>().is_ok(),
            KeyType::Uuid => claims::uuid(text).is_some(),
            KeyType::Text => true,
        }
    }

    /// Fills the holes of a statement.
    pub fn sql(&self, statement: &str) -> String {
        template::fill(statement, |hole| self.hole(hole))
    }

    /// Returns the text of a hole, for a reader that has further ones.
    pub fn hole(&self, hole: &str) -> Option<String> {
        Some(match hole {
            "is" => IS.to_owned(),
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

    /// Returns SQL that is true for each entry under one of the aliases, and possibly for others.
    pub fn is_named(&self, aliases: &[TableAlias]) -> String {
        if self.format_of(Source::Table) != Some(ValueFormat::Text) {
            return "true".to_owned();
        }
        let column = self.column(&[Source::Table]);
        let names = aliases.iter().map(|one| quote_literal(&one.identity.name));
        match &Vec::from_iter(BTreeSet::from_iter(names))[..] {
            // An index returns its entries in order only for a single value.
            [name] => format!("{column} {IS} {name}"),
            names => format!("{column} {IS} ANY (ARRAY[{}])", names.join(", ")),
        }
    }
}

pub fn of_log(column: &str) -> String {
    format!("l.{}", quote_ident(column))
}
