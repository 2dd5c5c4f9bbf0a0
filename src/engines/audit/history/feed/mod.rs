//! Implements `audit_feed`, which lists the changes of a table or of a whole log, newest first.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. A [`LogScope`] knows the tables and their previous names, and [`query`] reads
//! a batch of entries. This file turns each entry into result rows (*lines*), one for each changed
//! row, and reads further batches until the page is full. The lines of one entry are never split
//! across pages.

mod query;

use super::audited_row::AuditedRow;
use super::reader::HistoryReader;
use super::spelling;
use crate::attachment::feature::FeatureSpec;
use crate::engines::audit::log::audited_tables::refuse_partition;
use crate::engines::audit::log::{Log, readers};
use crate::engines::audit::operation::Operation;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::{self, Image};
use crate::engines::audit::reading::key;
use crate::engines::audit::reading::names::TableAlias;
use crate::engines::audit::reading::scope::{self, ListedTable, LogScope};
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
use std::rc::Rc;

/// The most entries that one query reads, which limits the memory for a large page.
const BATCH_SIZE: usize = 200;

/// The optional arguments of `audit_feed`. A filter that is `None` matches all entries.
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

pub struct FeedLine {
    pub entry: LogEntry,
    pub version_at: Option<i64>,
    pub table: Option<String>,
    /// The old and the new value of each changed column as JSON, such as `{"price": [30, 25]}`.
    /// `None` if the entry has no images.
    pub changes: Option<String>,
}

pub struct Feed {
    query: FeedQuery,
    /// The argument `key` as images spell it. It selects the wanted row from an entry that covers
    /// many rows.
    key: Option<String>,
    /// The tables whose entries a feed of the whole log omits, because their policies limit the
    /// caller.
    hidden: Vec<Rc<ListedTable>>,
    hidden_dropped: Vec<TableAlias>,
    remaining_lines: usize,
    /// The next batch has the entries older than this id: at first the argument `before`, and then
    /// the last entry of the previous batch.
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

        refuse_partition(target, None);
        let scope = LogScope::of(target);
        let log = scope.layout.log.table;
        let mut hidden = Vec::new();
        let mut hidden_dropped = Vec::new();
        if scope.is_whole_log {
            hidden_dropped = scope.hidden_dropped_tables();
            let tables = readers::hidden_tables(log, scope.tables.iter().map(|one| one.oid));
            hidden.extend(
                scope
                    .tables
                    .iter()
                    .filter(|one| tables.contains(&one.oid))
                    .cloned(),
            );
        } else {
            scope::require_visible(log, target, scope.tables[0].timeline());
        }

        let mut query = FeedQuery::new(scope.clone(), request.since);
        // These filters may have an index that finds few entries, but not in the feed's order.
        if [
            request.key,
            request.actor,
            request.context,
            request.transaction,
        ] == [None; 4]
        {
            query.avoid_blind_sort();
        }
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
            hidden,
            hidden_dropped,
            remaining_lines,
            before: request.before.map(str::to_owned),
            has_more: true,
            entries: VecDeque::new(),
            lines: Vec::new(),
        }
    }

    /// Runs `read` with sequential scans discouraged, after waiting for any ALTER TABLE that is
    /// rewriting the log.
    fn reading<T>(&self, read: impl FnOnce() -> T) -> T {
        rewrite::lock_and_read(&[self.query.scope.layout.log.table], || {
            preferring_indexes(read)
        })
    }

    fn next_entry(&mut self) -> Option<FeedItem> {
        if self.entries.is_empty() && self.has_more {
            // Read at least 10 entries even if fewer lines are needed. Those of a table with the
            // same name in another schema are discarded, so tiny batches could take many queries.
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
        let is_among = |aliases: &[TableAlias]| origin.among(aliases).is_some();
        if self.hidden.iter().any(|one| is_among(&one.aliases)) || is_among(&self.hidden_dropped) {
            return Vec::new();
        }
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

            // If the entry has no key of its own, or only the hash of a long key, show the primary
            // key from its images.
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

/// Warns about a filter that is an empty string, as a blank form field sends it. The filter still
/// applies, because a caller who passes the result to an undo must not get all entries by mistake.
fn warn_if_empty(argument: &str, value: &str) {
    if value.is_empty() {
        errors::empty_filter(argument).report(PgLogLevel::WARNING);
    }
}

/// Converts the argument `operation` to the logged spelling, such as `delete` to `DELETE`, and
/// rejects unknown words. Returns it unchanged for a log table of the application's own design,
/// which may have operations such as `login`.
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

/// Returns the primary key in an image as text. Tries the current names of the key's columns, and
/// then their previous names.
fn key_in(table: &ListedTable, image: &Image) -> Option<String> {
    let mut aliases = table.aliases.iter().rev();
    aliases.find_map(|alias| key::in_image(image, &alias.identity.key))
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
