//! Lists the changes of a table or of a whole log, the newest first.
//!
//! A [`LogScope`] knows the tables and their former names. [`query`] reads a portion of entries from an index. This file turns
//! each entry into lines, one for each changed row, and reads further portions until the page is full.

mod query;

use super::audited_row::AuditedRow;
use super::reader::HistoryReader;
use super::spelling;
use crate::attachment::feature::FeatureSpec;
use crate::engines::audit::log::Log;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::{self, Image};
use crate::engines::audit::reading::key;
use crate::engines::audit::reading::scope::{ListedTable, LogScope};
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::AuditLog;
use crate::error::{self, audit as errors};
use crate::pg::catalog::quote_qualified;
use crate::pg::context::preferring_indexes;
use crate::pg::transaction::rewrite;
use pgrx::PgLogLevel;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;
use query::{FeedItem, FeedQuery};
use std::collections::VecDeque;

/// The most entries that are in memory at once.
const BATCH_SIZE: usize = 200;

/// The optional arguments of `audit_feed`.
pub struct FeedRequest<'a> {
    pub key: Option<&'a str>,
    pub actor: Option<&'a str>,
    pub context: Option<&'a str>,
    pub operation: Option<&'a str>,
    pub since: Option<TimestampWithTimeZone>,
    pub transaction: Option<&'a str>,
    pub before: Option<&'a str>,
    pub page_size: Option<i32>,
}

/// The change of one row.
pub struct FeedLine {
    pub entry: LogEntry,
    pub version_at: Option<i64>,
    pub table: Option<String>,
    /// An object with the old and the new value of each changed column, as JSON text.
    pub changes: Option<String>,
}

pub struct Feed {
    query: FeedQuery,
    /// The key of the wanted row, as [`key_in`] spells it.
    key: Option<String>,
    /// The number of lines that the page still lacks.
    remaining_lines: usize,
    /// The last entry that was read.
    before: Option<String>,
    has_more: bool,
    entries: VecDeque<FeedItem>,
    lines: Vec<FeedLine>,
}

impl Feed {
    pub fn open(target: Oid, request: FeedRequest) -> Feed {
        let remaining_lines = match request.page_size {
            None => usize::MAX,
            Some(size @ 1..) => size as usize,
            Some(size) => error::raise(errors::wrong_page_size(size)),
        };
        let scope = LogScope::of(target);
        let mut query = FeedQuery::new(scope.clone(), request.since);
        let operation = request
            .operation
            .map(|word| normalize_operation(&scope.layout.log, word));
        for (argument, source, value) in [
            ("actor", Source::User, request.actor),
            ("context", Source::Context, request.context),
            ("operation", Source::Operation, operation),
            ("transaction_id", Source::Transaction, request.transaction),
        ] {
            if let Some(value) = value {
                query.filter_by(argument, source, value);
                warn_if_empty(argument, value);
            }
        }
        let key = request.key.map(|key| {
            if scope.is_whole_log {
                error::raise(errors::key_without_table(&scope.layout.log.name()));
            }
            warn_if_empty("key", key);
            let audited_row =
                spelling::as_in_table(AuditedRow::new(HistoryReader::of(target, None), key));
            preferring_indexes(|| query.filter_by_row(&audited_row));
            let values = audited_row.key.values.iter().map(ToString::to_string);
            key::text_of(&values.collect::<Vec<_>>())
        });
        if let Some(entry) = request.before.filter(|entry| !query.is_valid_cursor(entry)) {
            error::raise(errors::wrong_cursor(&scope.layout.log.name(), entry));
        }
        Feed {
            query,
            key,
            remaining_lines,
            before: request.before.map(str::to_owned),
            has_more: true,
            entries: VecDeque::new(),
            lines: Vec::new(),
        }
    }

    /// Runs the query for one portion, after any rewrite of the log has finished.
    fn reading<T>(&self, read: impl FnOnce() -> T) -> T {
        rewrite::lock_and_read(&[self.query.scope.layout.log.table], || {
            preferring_indexes(read)
        })
    }

    fn next_entry(&mut self) -> Option<FeedItem> {
        if self.entries.is_empty() && self.has_more {
            // Entries of a namesake in another schema yield no line, so a tiny portion could take many queries.
            let count = self.remaining_lines.clamp(10, BATCH_SIZE);
            self.entries = self
                .reading(|| self.query.entries(self.before.as_deref(), count))
                .into();
            self.has_more = self.entries.len() == count;
            self.before = self.entries.back().map(|last| last.entry.id.clone());
        }
        self.entries.pop_front()
    }

    fn lines_of(&self, item: FeedItem) -> Vec<FeedLine> {
        let scope = &self.query.scope;
        let origin = &item.entry.origin;
        let table = scope.table_of(origin);
        let schema = origin.schema.as_ref().unwrap_or(&scope.layout.log.schema);
        let name = match table {
            Some(table) => Some(table.name.clone()),
            None if !scope.is_whole_log => return Vec::new(),
            None => origin
                .table
                .as_ref()
                .map(|name| quote_qualified(schema, name)),
        };
        let entries = if item.is_bulk {
            self.reading(|| self.query.bulk_rows(&item.entry.id))
        } else {
            vec![item.entry]
        };
        let virtual_columns = table.map_or(&[][..], |table| &table.virtual_columns);
        let mut lines = Vec::new();
        for mut entry in entries {
            let mut images = [entry.old.take(), entry.new.take()];
            let keys = images.each_ref().map(|one| key_in(table?, one.as_ref()?));
            if item.is_bulk && self.key.is_some() && !keys.contains(&self.key) {
                continue;
            }
            for image in images.iter_mut().flatten() {
                image.retain(|name, value| value != "null" || !virtual_columns.contains(name));
            }
            // The log has the hash of a long key.
            if entry.key.iter().all(|key| key.starts_with("sha256:")) {
                let [old_key, new_key] = keys;
                entry.key = new_key.or(old_key).or(entry.key);
            }
            lines.push(FeedLine {
                entry,
                version_at: item.version_at,
                table: name.clone(),
                changes: changes(images),
            });
        }
        lines
    }
}

impl Iterator for Feed {
    type Item = FeedLine;

    fn next(&mut self) -> Option<FeedLine> {
        while self.lines.is_empty() && self.remaining_lines > 0 {
            let entry = self.next_entry()?;
            self.lines = self.lines_of(entry);
            self.remaining_lines = self.remaining_lines.saturating_sub(self.lines.len());
        }
        self.lines.pop()
    }
}

/// A form sends its blank field as an empty text. That never means all entries, because feeds drive undos.
fn warn_if_empty(argument: &str, value: &str) {
    if value.is_empty() {
        errors::empty_filter(argument).report(PgLogLevel::WARNING);
    }
}

/// Returns an operation as entries spell it. Only a log of the application's own can have words of its own.
fn normalize_operation<'a>(log: &Log, word: &'a str) -> &'a str {
    let columns: Vec<_> = log.column_types().into_keys().collect();
    if !AuditLog::engine()
        .creates
        .iter()
        .any(|shape| shape.fits(&log.relation, &columns))
    {
        return word;
    }
    let known = Operation::ALL
        .map(Operation::name)
        .into_iter()
        .find(|name| name.eq_ignore_ascii_case(word));
    known.unwrap_or_else(|| error::raise(errors::unknown_operation(word)))
}

/// Returns the key in an image, which has it under the present or the former names of its columns.
fn key_in(table: &ListedTable, image: &Image) -> Option<String> {
    let keys = table.aliases.iter().rev().map(|alias| &alias.identity.key);
    let values = |names: &Vec<String>| names.iter().map(|name| image.get(name).cloned()).collect();
    keys.filter(|names| !names.is_empty())
        .find_map(values)
        .map(|values: Vec<String>| key::text_of(&values))
}

fn changes(images: [Option<Image>; 2]) -> Option<String> {
    if images.iter().all(Option::is_none) {
        return None;
    }
    let [old, new] = images.map(Option::unwrap_or_default);
    let changed = old
        .keys()
        .chain(new.keys())
        .filter(|name| old.get(*name) != new.get(*name));
    let pairs = changed.map(|name| {
        let [old, new] = [&old, &new].map(|image| image.get(name).map_or("null", String::as_str));
        (name.clone(), format!("[{old}, {new}]"))
    });
    Some(image::json(&pairs.collect()))
}
