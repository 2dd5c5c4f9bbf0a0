//! Lists the changes of a table or of a whole log, the newest first.
//!
//! [`scope`] knows the tables and their former names. [`query`] reads a portion of entries from an index. This file turns
//! each entry into lines, one for each changed row, and reads further portions until the page is full.

mod query;
mod scope;

use super::image::{self, Image};
use super::names::EntryName;
use super::reader::Reader;
use super::record::Record;
use super::spelling;
use crate::attachment::kind::Kind;
use crate::engines::audit::log::Log;
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::AuditLog;
use crate::error::{self, audit as errors};
use crate::pg::catalog::quote_qualified;
use crate::pg::context::preferring_indexes;
use crate::pg::transaction::{latest_snapshot, rewrite};
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;
use query::{FeedEntry, FeedQuery, Images};
use scope::{FeedScope, ListedTable};
use std::collections::VecDeque;
use std::rc::Rc;

/// The most entries that are in memory at once.
const PORTION: usize = 200;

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
    pub entry: Rc<FeedEntry>,
    pub table: Option<String>,
    pub key: Option<String>,
    pub operation: String,
    /// An object with the old and the new value of each changed column, as JSON text.
    pub changes: Option<String>,
}

pub struct Feed {
    query: FeedQuery,
    /// The key of the wanted row, as [`key_in`] spells it.
    key: Option<String>,
    /// The number of lines that the page still lacks.
    room: usize,
    /// The last entry that was read.
    before: Option<String>,
    has_more: bool,
    entries: VecDeque<FeedEntry>,
    lines: Vec<FeedLine>,
}

impl Feed {
    pub fn open(target: Oid, request: FeedRequest) -> Feed {
        let room = match request.page_size {
            None => usize::MAX,
            Some(size @ 1..) => size as usize,
            Some(size) => error::raise(errors::wrong_page_size(size)),
        };
        let scope = FeedScope::of(target);
        let mut query = FeedQuery::new(scope.clone(), request.since);
        let operation = request.operation.map(|word| spelled(&scope.log, word));
        for (argument, source, value) in [
            ("actor", Source::User, request.actor),
            ("context", Source::Context, request.context),
            ("operation", Source::Operation, operation),
            ("transaction_id", Source::Transaction, request.transaction),
        ] {
            if let Some(value) = value {
                query.require(argument, source, value);
            }
        }
        let key = request.key.map(|key| {
            if scope.is_whole_log {
                error::raise(errors::key_without_table(&scope.log.name()));
            }
            let record = spelling::as_in_table(Record::new(Reader::of(target, None), key));
            preferring_indexes(|| query.require_row(&record));
            key_text(record.key.values.iter().map(ToString::to_string).collect())
        });
        if let Some(entry) = request.before.filter(|entry| !query.can_place(entry)) {
            error::raise(errors::wrong_cursor(&scope.log.name(), entry));
        }
        Feed {
            query,
            key,
            room,
            before: request.before.map(str::to_owned),
            has_more: true,
            entries: VecDeque::new(),
            lines: Vec::new(),
        }
    }

    /// Runs a query under the snapshot of the calling statement, so that all portions show one state.
    fn reading<T>(&self, read: impl FnOnce() -> T) -> T {
        rewrite::reading(&[self.query.scope.log.table], || {
            latest_snapshot::keeping_active(|| preferring_indexes(read))
        })
    }

    fn next_entry(&mut self) -> Option<FeedEntry> {
        if self.entries.is_empty() && self.has_more {
            // Entries of a namesake in another schema yield no line, so a tiny portion could take many queries.
            let count = self.room.clamp(10, PORTION);
            self.entries = self
                .reading(|| self.query.entries(self.before.as_deref(), count))
                .into();
            self.has_more = self.entries.len() == count;
            self.before = self.entries.back().map(|last| last.id.clone());
        }
        self.entries.pop_front()
    }

    fn lines_of(&self, mut entry: FeedEntry) -> Vec<FeedLine> {
        let scope = &self.query.scope;
        let table = scope.table_of(EntryName {
            schema: entry.schema.as_ref(),
            table: entry.table.as_ref(),
            start: entry.start.map(TimestampWithTimeZone::into_inner),
        });
        if table.is_none() && !scope.is_whole_log {
            return Vec::new();
        }
        let keys = |images: &Images| {
            images
                .each_ref()
                .map(|image| key_in(table?, image.as_ref()?))
        };
        let rows = entry
            .images
            .take()
            .map(|images| vec![images])
            .unwrap_or_else(|| {
                let mut rows = self.reading(|| self.query.bulk_rows(&entry.id));
                rows.retain(|images| self.key.is_none() || keys(images).contains(&self.key));
                rows
            });
        let recorded_name = || {
            Some(quote_qualified(
                entry.schema.as_ref().unwrap_or(&scope.log.schema),
                entry.table.as_ref()?,
            ))
        };
        let name = table.map(|table| table.name.clone()).or_else(recorded_name);
        let entry = Rc::new(entry);
        let is_virtual =
            |name: &String| table.is_some_and(|table| table.virtual_columns.contains(name));
        let line = |mut images: Images| {
            for image in images.iter_mut().flatten() {
                image.retain(|name, value| value != "null" || !is_virtual(name));
            }
            let [old_key, new_key] = keys(&images);
            // The log has the hash of a long key, and a jsonb column has a string in quotes.
            let stored = entry
                .key
                .clone()
                .filter(|key| !key.starts_with("sha256:") && !key.starts_with('"'));
            let key = stored.or(new_key).or(old_key).or(entry.key.clone());
            let inferred = match (&key, &images) {
                (None, [None, None]) => Operation::Truncate,
                (_, [old, new]) => Operation::between(old.as_ref(), new.as_ref()),
            };
            FeedLine {
                entry: entry.clone(),
                table: name.clone(),
                key,
                operation: entry
                    .operation
                    .clone()
                    .unwrap_or(inferred.name().to_owned()),
                changes: changes(images),
            }
        };
        rows.into_iter().map(line).collect()
    }
}

impl Iterator for Feed {
    type Item = FeedLine;

    fn next(&mut self) -> Option<FeedLine> {
        while self.lines.is_empty() && self.room > 0 {
            let entry = self.next_entry()?;
            self.lines = self.lines_of(entry);
            self.room = self.room.saturating_sub(self.lines.len());
        }
        self.lines.pop()
    }
}

/// Returns an operation as entries spell it. Only a log of the application's own can have words of its own.
fn spelled<'a>(log: &Log, word: &'a str) -> &'a str {
    let columns = Vec::from_iter(log.column_types().into_keys());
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
        .map(key_text)
}

/// Spells the JSON values of a key as the readers take it.
fn key_text(values: Vec<String>) -> String {
    match &values[..] {
        [value] => serde_json::from_str(value).unwrap_or_else(|_| value.clone()),
        _ => format!("[{}]", values.join(", ")),
    }
}

fn changes(images: Images) -> Option<String> {
    images.iter().flatten().next()?;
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
