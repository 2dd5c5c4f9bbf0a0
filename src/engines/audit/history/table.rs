//! Reads a whole table beside its entries: the rows of an earlier time, and the rows that differ from their latest entry.
//!
//! PostgreSQL sorts the live rows and the changes by key, each as the owner of its table. This file merges both, and holds
//! the changes of one key at a time.

use super::image::{self, Image};
use super::reader::{Change, Reader};
use super::timeline::ChangeKind;
use super::{replay, statements};
use crate::engines::audit::log::{DATE_SETTINGS, TEXT_SETTINGS, table_name};
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::recording::{self, images};
use crate::engines::audit::source::Source;
use crate::error;
use crate::pg::catalog;
use crate::pg::context::with_settings;
use crate::pg::cursor::Cursor;
use crate::pg::keeper;
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;

const PORTION: u32 = 200;

/// Entries without a key have none, and come first.
type SortKey = Option<Vec<u8>>;

/// One key, with its live row and its changes, the oldest first.
struct Keyed {
    key: SortKey,
    live: Option<Image>,
    changes: Vec<Change>,
}

struct Merge {
    reader: Rc<Reader>,
    /// The names of the recorded columns.
    columns: Vec<String>,
    live_cursor: Cursor,
    live: VecDeque<(SortKey, Option<Image>)>,
    changes_cursor: Cursor,
    changes: VecDeque<(SortKey, Change)>,
}

impl Merge {
    fn open(reader: Rc<Reader>, after: Option<TimestampWithTimeZone>) -> Merge {
        let name = table_name(reader.table);
        let columns = images::columns(reader.table, &reader.recording);
        if reader
            .key
            .columns
            .iter()
            .any(|key| !columns.iter().any(|column| column.name == key.name))
        {
            error::raise(error::audit::no_key(&name));
        }
        let live = reader.sql(statements::LIVE, Some(&images::of_table(&name, &columns)));
        let changes = reader.sql(statements::BY_KEY, None);
        Merge {
            columns: columns.into_iter().map(|column| column.name).collect(),
            live_cursor: as_owner(reader.owner, || Cursor::open(&live, &[])),
            changes_cursor: as_owner(reader.log.owner, || Cursor::open(&changes, &[after.into()])),
            live: VecDeque::new(),
            changes: VecDeque::new(),
            reader,
        }
    }

    fn fetch(&mut self) {
        let Merge {
            reader,
            live,
            changes,
            ..
        } = self;
        if live.is_empty() && !self.live_cursor.is_over() {
            as_owner(reader.owner, || {
                self.live_cursor.fetch(PORTION, |row| {
                    live.push_back((row.get(1), row.text(2).as_deref().and_then(image::parse)))
                })
            });
        }
        while changes.is_empty() && !self.changes_cursor.is_over() {
            as_owner(reader.log.owner, || {
                self.changes_cursor.fetch(PORTION, |row| {
                    changes.extend(reader.change(row).map(|change| (row.get(15), change)))
                })
            });
        }
    }
}

impl Iterator for Merge {
    type Item = Keyed;

    fn next(&mut self) -> Option<Keyed> {
        self.fetch();
        let fronts = [
            self.live.front().map(|(key, _)| key),
            self.changes.front().map(|(key, _)| key),
        ];
        let key = fronts.into_iter().flatten().min()?.clone();
        let live = self
            .live
            .pop_front_if(|(own, _)| *own == key)
            .and_then(|(_, image)| image);
        let mut changes = Vec::new();
        while let Some((_, change)) = self.changes.pop_front_if(|(own, _)| *own == key) {
            changes.push(change);
            self.fetch();
        }
        replay::order(&self.reader, &mut changes);
        Some(Keyed { key, live, changes })
    }
}

/// Runs `work` as an owner, with the settings under which entries are written.
fn as_owner<T>(owner: Oid, work: impl FnOnce() -> T) -> T {
    let settings = [&DATE_SETTINGS[..], &TEXT_SETTINGS, &[(c"jit", "off")]].concat();
    keeper::as_owner(owner, || with_settings(&settings, work))
}

const ACCESS: &str = "
SELECT has_table_privilege(oid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE'), row_security_active(oid)
FROM pg_class WHERE oid = $1";

/// Returns the reader of a table if the caller may see all of its rows and entries.
fn reader_of(table: Oid) -> Rc<Reader> {
    let require = |table: Oid| match catalog::rows(ACCESS, &[table.into()], |row| {
        Ok((row.get(1)?, row.get(2)?))
    })
    .pop()
    {
        Some((Some(true), Some(false))) => (),
        Some((Some(true), _)) => error::raise(error::audit::filtered_rows(&table_name(table))),
        _ => error::raise(error::audit::unreadable_table(&table_name(table))),
    };
    require(table);
    let reader = Reader::of(table, None);
    require(reader.log.table);
    reader
}

/// Returns the live rows with the later changes undone.
pub fn rows_at(table: Oid, at: TimestampWithTimeZone) -> impl Iterator<Item = Image> {
    let (reader, name) = (reader_of(table), table_name(table));
    replay::require_time(&reader);
    if !reader.has(Source::Old) || !reader.has(Source::New) && !reader.has(Source::Key) {
        let (what, columns) = (
            "the whole old and new rows",
            "old_data jsonb and new_data jsonb",
        );
        error::raise(error::audit::no_history(&reader.log.name(), what, columns));
    }
    if let Some(reason) = obstacle(&reader, at) {
        error::raise(error::audit::unknown_past(&name, &reason));
    }
    let (mut merge, mut erased) = (Merge::open(reader, Some(at)), 0);
    std::iter::from_fn(move || {
        while let Some(Keyed {
            key,
            live,
            mut changes,
        }) = merge.next()
        {
            changes.retain(|change| change.moment > Some(at.into_inner()));
            if changes
                .iter()
                .any(|change| change.operation == Operation::Truncate)
            {
                error::raise(error::audit::unknown_past(
                    &name,
                    "the table was truncated later",
                ));
            }
            let whole = |old: &Image| {
                Option::<Image>::from_iter(
                    merge
                        .columns
                        .iter()
                        .map(|name| Some((name.clone(), old.get(name)?.clone()))),
                )
            };
            match changes.first() {
                None if live.is_some() => return live,
                _ if key.is_none() => {
                    erased += changes.iter().filter(|change| change.existed).count() as i64
                }
                Some(first) if first.existed => match first.old.as_ref().and_then(whole) {
                    Some(row) => return Some(row),
                    None => erased += 1,
                },
                _ => (),
            }
        }
        if erased > 0 {
            error::audit::erased_past(&name, std::mem::take(&mut erased))
                .report(PgLogLevel::WARNING);
        }
        None
    })
}

/// Returns the reason why the entries do not lead back to a time.
fn obstacle(reader: &Reader, at: TimestampWithTimeZone) -> Option<String> {
    let breaks = &reader.timeline.breaks;
    if let Some(later) = breaks
        .iter()
        .filter(|one| one.at > at.into_inner())
        .max_by_key(|one| one.at)
    {
        return Some(format!("{}, which is later", later.reason()));
    }
    if !recording::is_on(reader.table) {
        return Some("a trigger of the recording is missing or disabled".to_owned());
    }
    let has_earlier = || {
        let sql = reader.sql(statements::HAS_EARLIER, None);
        !reader
            .log
            .with_text_settings(|| catalog::values::<bool>(&sql, &[at.into()]))
            .is_empty()
    };
    let has_started = at.into_inner() >= crate::pg::transaction::start()
        || breaks
            .iter()
            .any(|one| matches!(one.kind, ChangeKind::Start | ChangeKind::Cut))
        || has_earlier();
    (!has_started).then(|| "the first entry of its recording is later".to_owned())
}

/// Returns key, latest entry and differing columns of each live row that is not as this entry left it.
pub fn differences(table: Oid) -> impl Iterator<Item = (String, String, Vec<String>)> {
    let reader = reader_of(table);
    replay::require_new_values(&reader);
    let is_whole = reader.has(Source::New);
    let cut = reader.timeline.last_cut().map(|cut| cut.at);
    Merge::open(reader, None).filter_map(move |Keyed { key, live, changes }| {
        // A cut can leave an entry in one lane, and remove the row's next one from another.
        let latest = changes
            .last()
            .filter(|last| last.moment.is_none() || last.moment >= cut);
        let (live, latest) = (live?, latest?);
        let differs = |logged: &Image, name: &String| {
            // An erasure puts pseudonyms in the place of people's ids.
            logged
                .get(name)
                .is_some_and(|value| *value != live[name] && !replay::has_pseudonym(value))
        };
        let columns: BTreeSet<&String> =
            match (latest.exists, replay::replay(None, &changes, is_whole)) {
                (false, _) => live.keys().collect(),
                (true, logged) => {
                    let logged = logged?;
                    live.keys().filter(|name| differs(&logged, name)).collect()
                }
            };
        let key = String::from_utf8_lossy(&key?).into_owned();
        (!columns.is_empty()).then(|| {
            (
                key,
                latest.entry.clone(),
                columns.into_iter().cloned().collect(),
            )
        })
    })
}
