//! Reads from a log's notes which names a table had, and when its entries stopped showing all that happened to it.

use super::columns::{ColumnHistory, ColumnMigration};
use super::entry::LogEntry;
use super::key;
use super::names::{NameTrail, TableAlias};
use super::notes;
use crate::attachment::table::Table;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::{self, GapCause, Note, NoteEvent, TableIdentity};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Mapping;
use crate::error;
use crate::pg::catalog;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

#[derive(Clone, Copy, PartialEq)]
pub enum ChangeKind {
    Start,
    /// Rows may have changed without entries.
    Gap,
    /// The entries before it are right, but lack what a reader of the whole table needs.
    Border,
    Cut,
}

/// An event across which the past cannot be read.
pub struct HistoryBreak {
    pub at: i64,
    pub kind: ChangeKind,
    pub cause: Option<GapCause>,
    /// The columns that it converted, under their names of that time. If it lists any, it left all others alone.
    pub converted: Vec<String>,
    what: String,
}

impl HistoryBreak {
    pub fn reason(&self) -> String {
        format!("{} at {}", self.what, note::moment(self.at))
    }
}

/// The rows that left a table together.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum RemovalExtent {
    /// All rows of the table, or of one of its present partitions.
    Table(Oid),
    /// The rows that meet the bounds in a note.
    Bounds(String),
}

/// Rows left the table without entries: with a partition, a table of this name, or a TRUNCATE.
pub struct Removal {
    pub at: i64,
    pub extent: RemovalExtent,
}

/// A primary key that has ended. Its *period* is its index among them, and the present key has the next one.
pub struct FormerKey {
    pub until: i64,
    /// The names at that time. Releases up to 0.6.0 sealed none.
    pub columns: Vec<String>,
    pub is_rewritten: bool,
}

#[derive(Default)]
pub struct Timeline {
    /// An entry belongs to the first alias that has its name, and that ended after it.
    pub aliases: Vec<TableAlias>,
    pub breaks: Vec<HistoryBreak>,
    pub columns: ColumnHistory,
    /// The oldest first.
    pub former_keys: Vec<FormerKey>,
    /// The last migration whose note does not name the columns, as those of release 0.4.0. Earlier columns are unknown.
    pub columns_since: Option<i64>,
    /// Entries of UPDATEs from before this time may hold only the changed columns.
    pub partial_until: Option<i64>,
    pub removals: Vec<Removal>,
    /// The time of each note and the start of its transaction, the latest first.
    pub notes: Vec<(i64, Option<i64>)>,
    /// The table left this log. It has the mapping of that time, if the note has it.
    pub left: Option<Option<Mapping>>,
}

impl Timeline {
    /// Returns the period of the key that an entry of this time has.
    pub fn key_period(&self, moment: Option<i64>) -> usize {
        self.former_keys
            .partition_point(|key| moment.is_none_or(|moment| key.until < moment))
    }

    pub fn has_former_key(&self, moment: Option<i64>) -> bool {
        self.key_period(moment) < self.former_keys.len()
    }

    /// Checks whether a row's entries of one period show that the present `columns` got its key of that time, as a copy does.
    pub fn kept_key(&self, entries: &[LogEntry], columns: &[String]) -> bool {
        for entry in entries.iter().rev() {
            let (Some(values), Some(moment)) =
                (entry.new.as_ref().or(entry.old.as_ref()), entry.moment)
            else {
                return false;
            };
            if let Some(key) =
                key::in_image(&self.columns.translate(values, moment, i64::MAX), columns)
            {
                return entry.key == Some(key) && !self.is_key_rewritten_since(moment);
            }
        }
        false
    }

    pub fn is_key_rewritten_since(&self, moment: i64) -> bool {
        self.former_keys
            .iter()
            .any(|key| key.is_rewritten && moment <= key.until)
    }

    /// Returns the cut that reaches furthest. Of the entries before its time, any may be gone.
    pub fn last_cut(&self) -> Option<&HistoryBreak> {
        let cuts = self.breaks.iter().filter(|one| one.kind == ChangeKind::Cut);
        cuts.max_by_key(|cut| cut.at)
    }

    /// Returns the breaks after a time that concern whole rows, the latest first.
    pub fn breaks_since(&self, moment: Option<i64>) -> impl Iterator<Item = &HistoryBreak> {
        let whole = self.breaks.iter().filter(|one| one.converted.is_empty());
        whole.filter(move |one| Some(one.at) > moment)
    }

    /// Returns the present name of each column that was converted or replaced after a time, with the reason.
    pub fn conversions_since(&self, moment: i64) -> BTreeMap<String, String> {
        let mut reasons = BTreeMap::new();
        for one in self.columns.replacements(moment) {
            let reason = format!("another column replaced it at {}", note::moment(one.at));
            reasons.insert(one.present, reason);
        }
        for one in self.breaks.iter().filter(|one| one.at > moment) {
            let own: BTreeMap<_, _> = one
                .converted
                .iter()
                .map(|name| (name.clone(), one.reason()))
                .collect();
            reasons.extend(self.columns.translate(&own, one.at, i64::MAX));
        }
        reasons
    }

    /// Returns an entry's time. One without a time counts as older than each note, unless that could confuse two columns.
    pub fn date(&self, log: &Log, moment: Option<i64>) -> i64 {
        if moment.is_none()
            && let Some(column) = self.columns.reused_name()
        {
            error::raise(error::undo::undated(&log.name(), column));
        }
        moment.unwrap_or(i64::MIN)
    }

    /// Reads the timeline of a table and its partitions. `former` are names that they had when they were in another log.
    pub fn read(log: &Log, tables: &[Oid], former: &[TableAlias]) -> Timeline {
        let present =
            |&table: &Oid| TableAlias::present(&Table::existing(catalog::open(table).oid()));
        let former = former.iter().filter(|alias| alias.until < i64::MAX);
        let known = tables.iter().map(present).chain(former.cloned()).collect();
        Timeline::of(&notes::of(log), known)
    }

    /// Follows the notes back from the names that the table and its partitions are `known` by.
    pub fn of(notes: &[Note], known: Vec<TableAlias>) -> Timeline {
        let mut trail = NameTrail::new(known);
        let mut timeline = Timeline::default();
        let mut started_key = None;
        for note in notes.iter().rev() {
            let changes_own_names = trail.step_back(note);
            if let Some(key) = ended_key(note, &trail, &mut started_key) {
                timeline.former_keys.push(key);
            }
            let earliest = &trail.earliest;
            let is_own = |table: &TableIdentity| trail.has(table);
            timeline.notes.push((note.at, note.began));
            let mut remove = |table: &TableIdentity, bounds: Option<String>| {
                let place = earliest
                    .iter()
                    .rposition(|alias| alias.identity.has_name_of(table));
                // Bounds run as SQL, so they count only if this very recording has sealed them.
                let is_trusted = place == Some(0)
                    && timeline
                        .breaks
                        .iter()
                        .all(|one| one.kind != ChangeKind::Start);
                let extent = match (bounds, place.map(|place| earliest[place].table)) {
                    (Some(bounds), _) if is_trusted => RemovalExtent::Bounds(bounds),
                    // The rows of a former partition have a later note.
                    (_, None | Some(Oid::INVALID)) => return,
                    (_, Some(table)) => RemovalExtent::Table(table),
                };
                timeline.removals.push(Removal {
                    at: note.at,
                    extent,
                });
            };
            let (at, kind, what) = match &note.event {
                NoteEvent::TableRenamed { former, .. } => {
                    // Another table had this name, and took its rows along.
                    if !changes_own_names {
                        remove(former, None);
                    }
                    continue;
                }
                NoteEvent::DefaultTruncated { table, bounds } => {
                    remove(table, Some(bounds.clone()));
                    continue;
                }
                NoteEvent::PartitionLeft {
                    partition,
                    table,
                    bounds,
                    was_empty,
                } if is_own(table) => {
                    remove(table, bounds.clone());
                    if *was_empty {
                        continue;
                    }
                    let what = format!("partition {} left the table", partition.name);
                    (note.at, ChangeKind::Gap, what)
                }
                NoteEvent::RecordingStarted { table } if is_own(table) => (
                    note.at,
                    ChangeKind::Start,
                    "the recording started".to_owned(),
                ),
                NoteEvent::RecordSwitched {
                    table,
                    changes_only: false,
                } if is_own(table) => {
                    timeline.partial_until.get_or_insert(note.at);
                    continue;
                }
                NoteEvent::RecordingStopped {
                    table,
                    mapping,
                    changes_only,
                    ..
                } if is_own(table) => {
                    let mut sources = mapping.iter().flat_map(Mapping::values);
                    if *changes_only || sources.any(|source| *source == Source::NewChanged) {
                        timeline.partial_until.get_or_insert(note.at);
                    }
                    timeline.left.get_or_insert(mapping.clone());
                    (
                        note.at,
                        ChangeKind::Gap,
                        "the recording was stopped".to_owned(),
                    )
                }
                // Entries with only the changed columns lack the columns of a later key.
                NoteEvent::KeyEnded {
                    table,
                    changes_only: true,
                    ..
                } if is_own(table) => (
                    note.at,
                    ChangeKind::Gap,
                    "the primary key was changed".to_owned(),
                ),
                NoteEvent::TableTruncated { table } if is_own(table) => {
                    remove(table, None);
                    (
                        note.at,
                        ChangeKind::Gap,
                        "the table was truncated".to_owned(),
                    )
                }
                NoteEvent::Gap {
                    table,
                    cause,
                    detail,
                    columns,
                    ..
                } if is_own(table) => {
                    let at = note.at;
                    let is_followed = columns.is_some();
                    if let Some(change) = columns {
                        timeline.columns.0.push(ColumnMigration {
                            at,
                            began: note.began,
                            change: change.clone(),
                        });
                    }
                    if !is_followed && matches!(cause, GapCause::ColumnsChanged) {
                        timeline.columns_since.get_or_insert(at);
                    }
                    match cause {
                        GapCause::ColumnsChanged if is_followed => continue,
                        GapCause::ColumnsChanged | GapCause::PartitionAttached => {
                            (at, ChangeKind::Border, detail.clone())
                        }
                        GapCause::MappingChanged => {
                            timeline.partial_until.get_or_insert(at);
                            (at, ChangeKind::Gap, detail.clone())
                        }
                        GapCause::TableDropped => {
                            remove(table, None);
                            (at, ChangeKind::Gap, detail.clone())
                        }
                        _ => (at, ChangeKind::Gap, detail.clone()),
                    }
                }
                NoteEvent::Cut { before, .. } => (
                    *before,
                    ChangeKind::Cut,
                    "the cut part of the log ends".to_owned(),
                ),
                _ => continue,
            };
            let (cause, converted) = match &note.event {
                NoteEvent::Gap {
                    cause, converted, ..
                } => (Some(*cause), converted.clone()),
                _ => (None, Vec::new()),
            };
            timeline.breaks.push(HistoryBreak {
                at,
                kind,
                cause,
                converted,
                what,
            });
        }
        timeline.columns.0.reverse();
        timeline.former_keys.reverse();
        timeline.aliases = trail.into_aliases();
        timeline
    }
}

/// Returns the key that ends with a note. `started_key` carries the key of a recording's start back to the stop before it.
fn ended_key(
    note: &Note,
    trail: &NameTrail,
    started_key: &mut Option<Vec<String>>,
) -> Option<FormerKey> {
    let (table, is_rewritten) = match &note.event {
        NoteEvent::KeyEnded {
            table,
            is_rewritten,
            ..
        } => (table, *is_rewritten),
        NoteEvent::Gap {
            table,
            cause: GapCause::KeyChanged,
            ..
        } => (table, false),
        NoteEvent::RecordingStarted { table } if trail.has(table) => {
            *started_key = Some(table.key.clone());
            return None;
        }
        NoteEvent::RecordingStopped { table, .. } if trail.has(table) => {
            let own = &trail.earliest[0];
            let next = started_key.as_ref().unwrap_or(&own.identity.key);
            // No note tells of the migrations during a stop. A column whose name is gone counts as renamed.
            let is_gone = |name: &str| catalog::lookup::column_number(own.table, name).is_none();
            let mut pairs = table.key.iter().zip(next);
            let is_same = table.key.len() == next.len()
                && pairs.all(|(then, now)| then == now || is_gone(then));
            if is_same || table.key.is_empty() {
                return None;
            }
            (table, false)
        }
        _ => return None,
    };
    trail.has(table).then(|| FormerKey {
        until: note.at,
        columns: table.key.clone(),
        is_rewritten,
    })
}
