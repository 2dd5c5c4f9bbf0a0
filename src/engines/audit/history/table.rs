//! Implements `audit_table_at`, which rebuilds a table as of an earlier time, and
//! `verify_recording`, which finds the rows that differ from their logged values.
//!
//! PostgreSQL sorts the table's current (*live*) rows and the audit log's rows (*entries*) by
//! primary key, each as the owner of its table. This file merges the two cursors, and processes one
//! key at a time. Each migration of the audited columns begins a new, numbered *column version*.

use super::instant::{self, Instant};
use super::live_row::LiveRow;
use super::order::UndecidedColumn;
use super::reader::{HistoryReader, parsed};
use super::removals::Removals;
use super::replay::Replay;
use super::{live_row, order, statements};
use crate::engines::audit::log::audited_tables::refuse_partition;
use crate::engines::audit::log::sealing::lane;
use crate::engines::audit::log::{self, in_entry_format, table_name};
use crate::engines::audit::reading::entry::{LogEntry, OWN_COLUMNS};
use crate::engines::audit::reading::image::{self, Image};
use crate::engines::audit::reading::scope;
use crate::engines::audit::reading::timeline::ChangeKind;
use crate::engines::audit::recording;
use crate::engines::audit::source::Source;
use crate::error::{self, ErrorReport};
use crate::pg::query::{self, Cursor, Snapshot};
use crate::pg::rows::jsonb_text::JsonbText;
use crate::pg::rows::stored_jsonb::StoredJsonb;
use crate::pg::transaction::{self, rewrite};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use std::collections::VecDeque;
use std::rc::Rc;

const BATCH_SIZE: u32 = 200;

/// A row's primary key as UTF-8 text. It is `None` for an entry without a key, such as a TRUNCATE,
/// which sorts first.
type EntrySortKey = Option<Vec<u8>>;

/// One primary key, with its live row if there is one, and its logged changes, oldest first.
struct RowWithChanges {
    key: EntrySortKey,
    live: Option<LiveRow>,
    changes: Vec<LogEntry>,
    undecided: Vec<UndecidedColumn>,
}

struct MergeJoin {
    reader: Rc<HistoryReader>,
    live_cursor: Cursor,
    live: VecDeque<(EntrySortKey, LiveRow)>,
    changes_cursor: Cursor,
    changes: VecDeque<(EntrySortKey, LogEntry)>,
    /// The TRUNCATE entries, oldest first. They have no key, and so are read before any row.
    truncations: Vec<LogEntry>,
}

impl MergeJoin {
    /// Opens the two cursors. With `after`, reads only the entries after that time, and those of
    /// the transactions that began at `starts`.
    fn open(
        reader: Rc<HistoryReader>,
        after: Option<TimestampWithTimeZone>,
        starts: Vec<TimestampWithTimeZone>,
    ) -> MergeJoin {
        let live = live_row::all_sql(&reader);
        let changes = reader.sql(statements::BY_KEY);
        MergeJoin {
            live_cursor: in_entry_format(reader.owner, || {
                Cursor::open(&live, &[after.is_none().into()])
            }),
            changes_cursor: in_entry_format(reader.log.owner, || {
                Cursor::open(&changes, &[after.into(), starts.into()])
            }),
            live: VecDeque::new(),
            changes: VecDeque::new(),
            truncations: Vec::new(),
            reader,
        }
    }

    fn fetch(&mut self) {
        let MergeJoin {
            reader,
            live,
            changes,
            ..
        } = self;
        if live.is_empty() && !self.live_cursor.is_over() {
            in_entry_format(reader.owner, || {
                self.live_cursor.fetch(BATCH_SIZE, |row| {
                    live.push_back((row.bytes(1).map(Vec::from), LiveRow::of(row)))
                })
            });
        }

        while changes.is_empty() && !self.changes_cursor.is_over() {
            in_entry_format(reader.log.owner, || {
                self.changes_cursor.fetch(BATCH_SIZE, |row| {
                    let key = row.bytes(OWN_COLUMNS + 3).map(Vec::from);
                    changes.extend(reader.change(row).map(|change| (key, parsed(change))))
                })
            });
        }
    }
}

impl Iterator for MergeJoin {
    type Item = RowWithChanges;

    fn next(&mut self) -> Option<RowWithChanges> {
        self.fetch();
        let fronts = [
            self.live.front().map(|(key, _)| key),
            self.changes.front().map(|(key, _)| key),
        ];
        let key = fronts.into_iter().flatten().min()?.clone();

        let live = self
            .live
            .pop_front_if(|(own, _)| *own == key)
            .map(|(_, row)| row);
        let mut changes = Vec::new();
        while let Some((_, change)) = self.changes.pop_front_if(|(own, _)| *own == key) {
            changes.push(change);
            self.fetch();
        }

        let reader = &self.reader;
        let mut undecided = Vec::new();
        if changes.len() > 1 {
            undecided = order::order(reader, &mut changes, &self.truncations, || match &live {
                Some(row) => row.values(),
                None => live_row::absent(reader),
            });
        }
        if key.is_none() {
            let truncations = changes.iter().filter(|one| one.is_truncation());
            self.truncations = truncations.cloned().collect();
        }
        Some(RowWithChanges {
            key,
            live,
            changes,
            undecided,
        })
    }
}

/// Checks whether the caller may read table $1, and whether its policies may hide rows. A policy
/// USING (true) shows all rows, unless a restrictive one applies too.
const ACCESS: &str = "
SELECT has_table_privilege(oid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE'),
       row_security_active(oid) AND (
           SELECT bool_and(polpermissive) AND bool_or(pg_get_expr(polqual, polrelid) = 'true') FROM pg_policy
           WHERE polrelid = $1 AND polcmd IN ('r', '*')
             AND EXISTS (SELECT FROM unnest(polroles) role WHERE role = 0 OR pg_has_role(role, 'USAGE'))) IS NOT TRUE
FROM pg_class WHERE oid = $1";

/// Returns an error if the caller lacks the privileges to read the table, or if row-level security
/// may hide rows from the caller.
fn access_error(table: Oid) -> Option<ErrorReport> {
    let read = || query::rows(ACCESS, &[table.into()], |row| (row.get(1), row.get(2)));
    let access = Snapshot::Latest.run(read);
    match access.first() {
        Some((Some(true), Some(false))) => None,
        Some((Some(true), _)) => Some(error::audit::filtered_rows(&table_name(table))),
        _ => Some(error::audit::unreadable_table(&table_name(table))),
    }
}

/// Checks whether the caller may read the table, although perhaps not all its rows.
pub fn may_select(table: Oid) -> bool {
    query::rows(ACCESS, &[table.into()], |row| row.get(1)) == [Some(true)]
}

/// Locks a table and its log, and runs `work` under one snapshot of both. Raises an error unless
/// the caller may read all their rows. Policies on the log bind its owner only if `shows_values`.
fn open<T>(table: Oid, shows_values: bool, work: impl FnOnce(Rc<HistoryReader>) -> T) -> T {
    let require = |table| {
        if let Some(refusal) = access_error(table) {
            error::raise(refusal);
        }
    };
    refuse_partition(table, None);
    require(table);
    let reader = HistoryReader::of(table, None);
    let log = reader.log.table;
    if shows_values || !log::access::owns(log) {
        require(log);
    }
    scope::require_visible(log, table, &reader.timeline);
    rewrite::lock_and_read(&[table, log], || {
        // Get the reader again, because a migration may have committed while we waited for the
        // locks.
        Snapshot::Active.run(|| work(HistoryReader::of(table, None)))
    })
}

/// Returns the rows as of `at`, by reverting the later changes in memory. Omits rows for which that
/// needs erased values, and warns about them at the end.
pub fn rows_at(table: Oid, at: TimestampWithTimeZone) -> impl Iterator<Item = StoredJsonb> {
    let (instant, mut merge) = open(table, true, |reader| {
        reader.require_time();
        if !reader.has(Source::Old) || !reader.has(Source::New) && !reader.has(Source::Key) {
            reader.lacks(
                "the whole old and new rows",
                "old_data jsonb and new_data jsonb",
            );
        }
        if let Some(reason) = unknown_past_reason(&reader, at) {
            error::raise(error::audit::unknown_past(&table_name(table), &reason));
        }
        let instant = Instant::of_log(&reader, at);
        let merge = MergeJoin::open(reader, Some(at), instant.starts());
        (instant, merge)
    });

    let reader = merge.reader.clone();
    let name = table_name(table);
    let mut erased = 0;
    let version = instant.version(&reader);
    let names = lasting_columns(&reader, version);

    std::iter::from_fn(move || {
        for RowWithChanges {
            key, live, changes, ..
        } in merge.by_ref()
        {
            let later = &changes[instant.count(&changes)..];
            if later.iter().any(LogEntry::is_truncation) {
                let reason = "the table was truncated later";
                error::raise(error::audit::unknown_past(&name, reason));
            }

            if key.is_none() {
                erased += later.iter().filter(|change| change.existed).count() as i64;
            } else if later.first().map_or(live.is_some(), |first| first.existed) {
                if let Some(row) = row_before(&reader, version, &names, later, live) {
                    return Some(row);
                }
                erased += 1;
            }
        }

        if erased > 0 {
            error::audit::erased_past(&name, std::mem::take(&mut erased))
                .report(PgLogLevel::WARNING);
        }
        None
    })
}

/// Returns the columns `names` of a row before its `later` changes, or `None` if a value was erased.
fn row_before(
    reader: &HistoryReader,
    version: usize,
    names: &[String],
    later: &[LogEntry],
    mut live: Option<LiveRow>,
) -> Option<StoredJsonb> {
    // Most of the time would go into printing and parsing the live row. The replay needs its values
    // only to rename columns and to recognize secret settings.
    let needs_live_values =
        version != reader.timeline.columns.present() || !reader.settings.values.is_empty();
    if later.is_empty() && !needs_live_values {
        return live.map(|row| row.image);
    }
    let mut unparsed = None;
    let mut replay = Replay::new(reader, version);
    replay.fill_from_later(later, None, || {
        if !needs_live_values {
            unparsed = live.take();
        }
        live.map(|row| row.values())
    });

    let is_complete = match unparsed {
        Some(_) => !replay.has_lost_any(names),
        None => replay.has(names),
    };
    if !is_complete {
        return None;
    }
    replay.values.retain(|name, _| names.contains(name));
    let logged = StoredJsonb::parse(JsonbText(image::json(&replay.values)))?;
    match unparsed {
        Some(live) => Some(live.image.with_values_of(&logged)),
        None => Some(logged),
    }
}

/// Returns the columns of a column version that are still audited, under their names of that time.
/// Warns about each one that was dropped or excluded since.
fn lasting_columns(reader: &HistoryReader, version: usize) -> Vec<String> {
    let columns = &reader.timeline.columns;
    let lasts = |name: &String| {
        columns
            .name(name.clone(), version, columns.present())
            .is_some()
    };
    let (lasting, dropped): (Vec<_>, Vec<_>) = reader.names(version).into_iter().partition(lasts);
    for column in dropped {
        error::audit::dropped_past(&table_name(reader.table), &column).report(PgLogLevel::WARNING);
    }
    lasting
}

/// Returns the reason why the table cannot be rebuilt as of `at`, for example that auditing began
/// later or was interrupted. Later TRUNCATE entries are left for the caller to detect.
fn unknown_past_reason(reader: &HistoryReader, at: TimestampWithTimeZone) -> Option<String> {
    let breaks = &reader.timeline.breaks;
    let settled = instant::notes_cutoff(reader, at);
    if let Some(later) = breaks
        .iter()
        .filter(|one| match one.kind {
            ChangeKind::Start | ChangeKind::Pruned => one.at > at.into_inner(),
            ChangeKind::Gap | ChangeKind::IncompleteTable => one.at > settled,
        })
        .max_by_key(|one| one.at)
    {
        return Some(format!("{}, which is later", later.reason()));
    }

    if let Some(swap) = reader.timeline.swapped_at.filter(|swap| *swap > settled) {
        return Some(swap_reason(swap));
    }

    let mut key = reader.key.columns.iter().map(|one| &one.name);
    if let Some(name) = key.find(|name| !reader.timeline.columns.existed(name, settled)) {
        return Some(format!("column {name} of its primary key was added later"));
    }

    // Refuse if the primary key was replaced later, and one of its columns was renamed, as `new_id`
    // to `id`. Entries are matched with rows by column name, and their `id` may be the previous
    // key.
    let columns = &reader.timeline.columns;
    let is_renamed = |name: &str| columns.all_names(name, i64::MAX).len() > 1;
    if reader.timeline.has_former_key(Some(settled))
        && reader.key.columns.iter().any(|one| is_renamed(&one.name))
    {
        return Some("its primary key was changed later".to_owned());
    }

    if !recording::is_on(reader.table) {
        return Some("a trigger of the recording is missing or disabled".to_owned());
    }

    (!has_started(reader, at)).then(|| NOT_STARTED.to_owned())
}

pub const NOT_STARTED: &str = "the first entry of its recording is later";

/// Checks whether the table was audited by `at`. Callers must check for a later note on its start.
pub fn has_started(reader: &HistoryReader, at: TimestampWithTimeZone) -> bool {
    let breaks = &reader.timeline.breaks;
    let has_earlier = || {
        let sql = reader.sql(statements::HAS_EARLIER);
        reader
            .log
            .with_text_settings(|| query::is_true(&sql, &[at.into()]))
    };
    at.into_inner() >= transaction::start()
        || breaks
            .iter()
            .any(|one| matches!(one.kind, ChangeKind::Start | ChangeKind::Pruned))
        || has_earlier_chain(reader, at)
        || has_earlier()
}

pub fn swap_reason(at: i64) -> String {
    format!(
        "it took the name of another table at {}",
        log::note::moment(at)
    )
}

/// Checks quickly whether the table had an entry by `at`, by looking up the first link of each hash
/// chain that protects its entries. Returns false unless the log has separate chains for each table
/// name. The caller then searches the entries themselves.
fn has_earlier_chain(reader: &HistoryReader, at: TimestampWithTimeZone) -> bool {
    let column = reader.recording.column_of(&[Source::Table]);
    let aliases = reader.timeline.aliases.iter();
    let chains: Vec<_> = aliases
        .flat_map(|alias| lane::with_lanes(&alias.identity.name))
        .collect();
    let sql = reader.log.sql(log::statements::HAS_BEGUN);
    let found = || query::is_true(&sql, &[chains.into(), at.into()]);
    column.is_some_and(|column| reader.log.spec.chain_by == [column.as_str()])
        && reader.log.owner_switch().run(found)
}

/// Returns the key, the id of the latest entry and the differing columns of each row that does not
/// match its logged values. Rows without entries under the current primary key are not reported.
pub fn differences(table: Oid) -> impl Iterator<Item = (String, String, Vec<String>)> {
    let merge = open(table, false, |reader| {
        reader.require_new_values();
        MergeJoin::open(reader, None, Vec::new())
    });
    let reader = merge.reader.clone();
    let mut removals = Removals::new(reader.clone());
    let cut = reader.timeline.last_cut().map(|cut| cut.at);

    merge.filter_map(
        move |RowWithChanges {
                  key,
                  live,
                  mut changes,
                  undecided,
              }| {
            let Some(key) = key else {
                changes.retain(LogEntry::is_truncation);
                removals.truncations = changes;
                return None;
            };

            changes.retain(|change| !reader.timeline.has_former_key(change.moment));
            // Skip a row whose last entry is older than the cutoff up to which the log was pruned.
            // Parts of the log (hash chains) are pruned separately, so a newer entry of the row may
            // be gone, and the difference would be a false alarm.
            let latest = changes
                .last()
                .filter(|last| last.moment.is_none() || last.moment >= cut)?;
            let mut replay = Replay::new(&reader, reader.timeline.columns.present());
            let has_values = replay.apply(&changes, false);
            for name in undecided
                .iter()
                .filter_map(|one| still_undecided(&reader, one, &changes))
            {
                replay.values.remove(&name);
            }
            let logged = has_values.then_some(replay.values);

            let columns: Vec<_> = match (live, logged) {
                (Some(live), _) if !latest.exists => live.values().into_keys().collect(),
                (Some(live), Some(logged)) => {
                    // Keep the columns that differ. A logged hash of the live value is no
                    // difference, and neither is a pseudonym that has replaced an erased person's
                    // id.
                    let mut values = live.values();
                    values.retain(|name, now| {
                        let value = logged
                            .get(name)
                            .filter(|value| live.hashes.get(name) != Some(value));
                        value.is_some_and(|value| value != now && !order::has_pseudonym(value))
                    });
                    values.into_keys().collect()
                }
                (None, Some(logged))
                    if has_key(&reader, &logged) && !removals.was_removed(latest, &logged) =>
                {
                    logged.into_keys().collect()
                }
                _ => return None,
            };

            let key = String::from_utf8_lossy(&key).into_owned();
            (!columns.is_empty()).then(|| (key, latest.id.clone(), columns))
        },
    )
}

/// Returns the current name of an undecided column, unless one of the later `changes` has set it.
fn still_undecided(
    reader: &HistoryReader,
    column: &UndecidedColumn,
    changes: &[LogEntry],
) -> Option<String> {
    let columns = &reader.timeline.columns;
    let name_in =
        |version| columns.name(column.name.clone(), columns.version(column.moment), version);
    for change in changes
        .iter()
        .filter(|one| one.moment > Some(column.moment))
    {
        let name = name_in(reader.version_of(change))?;
        if change
            .new
            .as_ref()
            .is_some_and(|new| new.contains_key(&name))
        {
            return None;
        }
    }
    name_in(columns.present())
}

/// Checks whether logged values contain the whole current primary key. If they predate that key, or
/// it was erased, they cannot be matched with a live row, which is then not reported as missing.
fn has_key(reader: &HistoryReader, logged: &Image) -> bool {
    reader.key.columns.iter().all(|column| {
        let value = logged.get(&column.name);
        value.is_some_and(|value| value != "null" && !order::has_pseudonym(value))
    })
}
