//! Builds and runs the queries of a feed. They qualify every name, because they run with the caller's rights and under the
//! caller's search path, which the log's policies may need. Each is planned for its values, which decide about the index.

use super::scope::FeedScope;
use crate::engines::audit::history::entry_columns::{IS, of_log};
use crate::engines::audit::history::image::{self, Image};
use crate::engines::audit::history::order;
use crate::engines::audit::history::record::Record;
use crate::engines::audit::log::KeyType;
use crate::engines::audit::source::Source;
use crate::error::{self, audit as errors};
use crate::ordering::set_of;
use crate::pg::catalog::quote_literal;
use crate::pg::claims;
use crate::pg::rows::record::Record as Row;
use crate::pg::statement::each_row;
use crate::pg::utf8::Utf8;
use pgrx::datum::{DatumWithOid, TimestampWithTimeZone};
use std::collections::BTreeMap;
use std::rc::Rc;

/// The old and the new image of one row.
pub type Images = [Option<Image>; 2];

pub struct FeedEntry {
    pub id: String,
    pub start: Option<TimestampWithTimeZone>,
    /// The time of the last entry of its transaction.
    pub version_at: Option<TimestampWithTimeZone>,
    pub actor: Option<String>,
    pub operation: Option<String>,
    pub transaction: Option<String>,
    pub context: Option<String>,
    pub table: Option<String>,
    pub schema: Option<String>,
    pub key: Option<String>,
    /// `None` for a bulk entry, whose rows [`FeedQuery::bulk_rows`] reads.
    pub images: Option<Images>,
}

pub struct FeedQuery {
    pub scope: Rc<FeedScope>,
    order: Vec<String>,
    /// An entry meets all of these.
    conditions: Vec<String>,
    /// An entry meets one of these. Each has an index scan of its own, since an OR would lose the order.
    branches: Vec<String>,
    /// The argument $1. $2 is the entry before which a portion begins.
    since: Option<TimestampWithTimeZone>,
    /// The arguments from $3 on.
    texts: Vec<String>,
}

impl FeedQuery {
    pub fn new(scope: Rc<FeedScope>, since: Option<TimestampWithTimeZone>) -> FeedQuery {
        let order = scope.order();
        let columns = scope.columns();
        let mut conditions = vec![format!("{} IS NOT NULL", order[0])];
        if !scope.is_whole_log {
            conditions.push(columns.is_named(&scope.tables[0].aliases));
        }
        if since.is_some() {
            if columns.time_column().is_none() {
                error::raise(errors::unrecorded_filter(&scope.log.name(), "since"));
            }
            conditions.push(format!("{} OPERATOR(pg_catalog.>=) $1", columns.time()));
        }
        FeedQuery {
            scope,
            order,
            conditions,
            branches: vec!["true".to_owned()],
            since,
            texts: Vec::new(),
        }
    }

    /// Keeps the entries in which a source has the value of the feed's `argument`.
    pub fn require(&mut self, argument: &str, source: Source, value: &str) {
        let scope = self.scope.clone();
        let columns = scope.columns().names(&[source]);
        if columns.is_empty() {
            error::raise(errors::unrecorded_filter(&scope.log.name(), argument));
        }
        let tests = Vec::from_iter(columns.iter().map(|column| self.equals(column, value)));
        self.conditions.push(format!("({})", tests.join(" OR ")));
    }

    /// Keeps the entries that `audit_history` lists for a row.
    pub fn require_row(&mut self, record: &Record) {
        self.branches.clear();
        if record.has_unkeyed() {
            // Only the row's whole history tells which bulk entries and TRUNCATEs concern it.
            let entries = Vec::from_iter(
                order::changes(record)
                    .iter()
                    .map(|change| quote_literal(&change.entry)),
            );
            let log = &self.scope.log;
            let list = format!("ARRAY[{}]::{}[]", entries.join(", "), self.key_type());
            self.branches
                .push(format!("{} {IS} ANY ({list})", log.key()));
            return;
        }
        for source in [Source::Key, Source::OldKey] {
            let column = record.reader.recording.column_of(&[source]);
            for id in &record.key.ids {
                let test = column.map(|column| self.equals(column, id));
                self.branches.extend(test);
            }
        }
    }

    /// Compares a column in its own type, so that a plain index serves.
    fn equals(&mut self, column: &str, value: &str) -> String {
        let (cast, type_name, is_valid) = match self.scope.log.type_of(column) {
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
            "{}{cast} {IS} ${}::pg_catalog.{type_name}",
            of_log(column),
            self.texts.len() + 2
        )
    }

    fn key_type(&self) -> &'static str {
        match self.scope.log.key_type() {
            KeyType::Integer => "pg_catalog.int8",
            KeyType::Uuid => "pg_catalog.uuid",
            KeyType::Text => "pg_catalog.text",
        }
    }

    /// Returns the FROM and WHERE clauses for the entry $2.
    fn one_entry(&self) -> String {
        let log = &self.scope.log;
        format!(
            "FROM ONLY {} l WHERE {} {IS} $2::{}",
            log.name(),
            log.key(),
            self.key_type()
        )
    }

    fn run(&self, sql: &str, entry: Option<&str>, read: impl FnMut(&Row)) {
        let text = |text: &str| Utf8(text.to_owned());
        let mut arguments: Vec<DatumWithOid> = vec![self.since.into(), entry.map(text).into()];
        arguments.extend(self.texts.iter().map(|one| DatumWithOid::from(text(one))));
        each_row(sql, &arguments, read);
    }

    /// Checks whether a page can begin before this entry. A number can, even if its entry was cut.
    pub fn can_place(&self, entry: &str) -> bool {
        match self.scope.log.key_type() {
            KeyType::Integer => entry.parse::<i64>().is_ok(),
            KeyType::Uuid if claims::uuid(entry).is_none() => false,
            _ => {
                let mut exists = false;
                self.run(
                    &format!("SELECT true {}", self.one_entry()),
                    Some(entry),
                    |_| exists = true,
                );
                exists
            }
        }
    }

    /// Reads at most `count` entries before another one, the newest first.
    pub fn entries(&self, before: Option<&str>, count: usize) -> Vec<FeedEntry> {
        let mut entries = Vec::new();
        self.run(&self.portion(before, count), before, |row| {
            entries.push(FeedEntry {
                id: row.text(1).unwrap_or_default(),
                start: row.get(2),
                version_at: row.get::<TimestampWithTimeZone>(2).max(row.get(3)),
                actor: row.text(4),
                operation: row.text(5).map(|word| word.trim_end().to_owned()),
                transaction: row.text(6),
                context: row.text(7),
                table: row.text(8),
                schema: row.text(9),
                key: row.text(10),
                images: (row.get(11) != Some(true)).then(|| images(row, 12)),
            })
        });
        if self.scope.columns().has_exact_times() && !entries.is_empty() {
            self.find_versions(&mut entries);
        }
        entries
    }

    fn portion(&self, before: Option<&str>, count: usize) -> String {
        let columns = self.scope.columns();
        let mut conditions = self.conditions.clone();
        conditions.extend(before.map(|_| match &self.order[..] {
            [number] => format!("{number} OPERATOR(pg_catalog.<) $2::pg_catalog.int8"),
            order => format!(
                "({0}) OPERATOR(pg_catalog.<) (SELECT {0} {1})",
                order.join(", "),
                self.one_entry()
            ),
        }));
        let conditions = conditions.join(" AND ");
        let newest = format!("ORDER BY {} DESC LIMIT {count}", self.order.join(" DESC, "));
        let log = self.scope.log.name();
        let scan = |test: &String| {
            format!("(SELECT * FROM ONLY {log} l WHERE {test} AND {conditions} {newest})")
        };
        let scans = self
            .branches
            .iter()
            .map(scan)
            .reduce(|all, one| all + " UNION ALL " + &one);
        let [old, new] = columns.images();
        format!(
            "SELECT {facts}, {key}, b.is_bulk, CASE WHEN NOT b.is_bulk THEN {old} END, CASE WHEN NOT b.is_bulk THEN {new} END
             FROM ({scans}) l,
                  LATERAL (SELECT ({key} IS NULL AND pg_catalog.jsonb_typeof(coalesce({old}, {new})) {IS} 'array') IS TRUE) b (is_bulk)
             {newest}",
            facts = columns.facts(),
            key = columns.column(&[Source::Key]),
            scans = scans.unwrap_or_else(|| scan(&"false".to_owned())),
        )
    }

    /// Reads the rows of a bulk entry.
    pub fn bulk_rows(&self, entry: &str) -> Vec<Images> {
        let [old, new] = self.scope.columns().images();
        let sql = format!(
            "SELECT pg_catalog.jsonb_array_elements({old}), pg_catalog.jsonb_array_elements({new}) {}",
            self.one_entry()
        );
        let mut rows = Vec::new();
        self.run(&sql, Some(entry), |row| rows.push(images(row, 1)));
        rows
    }

    /// Moves each `version_at` to the last entry of its transaction. The readers of the past also count the entries that a
    /// policy hides, so this query alone runs as the log's owner.
    fn find_versions(&self, entries: &mut [FeedEntry]) {
        let columns = self.scope.columns();
        // With an equality, the planner could walk an index on the second time alone, back from the log's end.
        let sql = format!(
            "SELECT t.start, t.id, (
                 SELECT {moment} FROM ONLY {log} l
                 WHERE {time} BETWEEN t.start AND t.start AND {moment} IS NOT NULL AND {id}::text IS NOT DISTINCT FROM t.id
                 ORDER BY {time} DESC, {moment} DESC LIMIT 1)
             FROM unnest($1, $2) t (start, id)",
            log = self.scope.log.name(),
            time = columns.time(),
            moment = columns.happened_at(),
            id = columns.column(&[Source::Transaction]),
        );
        let transaction = |entry: &FeedEntry| (entry.start, entry.transaction.clone());
        let (starts, ids): (Vec<_>, Vec<_>) =
            set_of(entries.iter().map(transaction)).into_iter().unzip();
        let mut ends = BTreeMap::new();
        self.scope.log.owner_switch().run(|| {
            each_row(&sql, &[starts.into(), ids.into()], |row| {
                ends.insert((row.get(1), row.text(2)), row.get(3));
            })
        });
        for entry in entries {
            entry.version_at = entry
                .version_at
                .max(ends.get(&transaction(entry)).copied().flatten());
        }
    }
}

fn images(row: &Row, first: usize) -> Images {
    [first, first + 1].map(|column| image::parse(&row.text(column)?))
}
