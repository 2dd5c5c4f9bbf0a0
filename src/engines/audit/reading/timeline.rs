//! Builds the timeline of an audited table from the notes of its audit log. Entries are the log's
//! rows, which record row changes. Notes are its metadata on other events, such as migrations.
//!
//! Suppose that auditing of `orders` began in January, its triggers were disabled in March, and its
//! primary key changed from `id` to `uuid` in May.
//!
//! - January and March are *breaks*: the entries alone cannot reconstruct the table across them.
//! - Entries before May are in *key period* 0, and identify rows by `id`. Later ones are in key
//!   period 1. Equal keys in different periods can mean different rows.
//!
//! The timeline also has the previous names of the table (aliases) and of its columns. All times
//! are in microseconds.

use super::columns::{ColumnHistory, ColumnMigration};
use super::entry::LogEntry;
use super::key;
use super::names::{NameTrail, TableAlias};
use crate::attachment::table::Table;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::{self, GapCause, Note, NoteEvent, TableIdentity};
use crate::engines::audit::log::notes;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Mapping;
use crate::error;
use crate::pg::catalog;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

#[derive(Clone, Copy, PartialEq)]
pub enum ChangeKind {
    Start,
    /// Older entries may not lead to the current rows, for example because the audit triggers were
    /// disabled, or a type change converted values.
    Gap,
    /// Older entries are correct for their own rows, but do not suffice to reconstruct the whole
    /// table, for example because a partition with rows was attached.
    IncompleteTable,
    /// The log's oldest entries were pruned.
    Pruned,
}

/// An event, such as disabling the audit triggers, that makes `audit_table_at` refuse earlier
/// times.
pub struct HistoryBreak {
    pub at: i64,
    pub kind: ChangeKind,
    pub cause: Option<GapCause>,
    /// If the break only converted the values of some columns, as ALTER COLUMN TYPE does: their
    /// names at that time. Empty if it may affect whole rows.
    pub converted: Vec<String>,
    what: String,
}

impl HistoryBreak {
    pub fn is_trigger_switch(&self) -> bool {
        matches!(
            self.cause,
            Some(GapCause::TriggersOff | GapCause::TriggersOn)
        )
    }

    pub fn reason(&self) -> String {
        format!("{} at {}", self.what, note::moment(self.at))
    }
}

/// The rows that a TRUNCATE, DROP or DETACH PARTITION may have removed from the table.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum RemovalExtent {
    /// All rows of this relation, which is the audited table or one of its current partitions.
    Table(Oid),
    /// The rows that satisfy this SQL condition: the constraint of a removed or truncated
    /// partition.
    Bounds(String),
}

/// An event that removed rows without DELETE entries: a partition was dropped or detached, an
/// earlier table of the same name was dropped or renamed, or a TRUNCATE was recorded in a note.
pub struct Removal {
    pub at: i64,
    pub extent: RemovalExtent,
}

/// A primary key that the table had until a migration replaced it.
pub struct FormerKey {
    pub until: i64,
    /// The key's column names when it was replaced. Empty in notes of releases up to 0.6.0.
    pub columns: Vec<String>,
    /// The migration recomputed the key's values, as with `USING id + 1000`.
    pub is_rewritten: bool,
}

#[derive(Default)]
pub struct Timeline {
    /// The current and previous names of the table and its partitions, sorted by their end. An
    /// entry belongs to the first one that matches its table name, and had not ended at its time.
    pub aliases: Vec<TableAlias>,
    pub breaks: Vec<HistoryBreak>,
    pub columns: ColumnHistory,
    /// The previous primary keys, oldest first. The index of each is its key period.
    pub former_keys: Vec<FormerKey>,
    /// The time of the last column change whose note does not list the columns, as in release
    /// 0.4.0. The table's columns before that time are unknown.
    pub columns_since: Option<i64>,
    /// UPDATE entries before this time may contain only the changed columns, even if whole rows are
    /// logged now. For example, the option `record` was then switched from `changes` to `rows`.
    pub partial_until: Option<i64>,
    /// Entries before this time may be whole rows, even if only changes are logged now.
    pub whole_until: Option<i64>,
    pub removals: Vec<Removal>,
    /// Another table's policies may cover some entries under this table's names: the table was
    /// detached from it, or may have taken its name.
    pub may_inherit_entries: bool,
    /// When the table last took the name of another audited table, as a copy does in a
    /// copy-and-swap migration. The entries of both tables before that time count as its history.
    pub swapped_at: Option<i64>,
    /// For each note of the log, latest first: when it was written, and when its transaction began.
    pub notes: Vec<(i64, Option<i64>)>,
    /// `Some` if auditing of the table in this log was ever stopped. The inner value says what each
    /// log column held until the last stop, such as the old row, or is `None` if the note omits it.
    pub left: Option<Option<Mapping>>,
}

impl Timeline {
    /// Returns the key period of an entry written at `moment`. An entry without a time is assigned
    /// to the current period.
    pub fn key_period(&self, moment: Option<i64>) -> usize {
        self.former_keys
            .partition_point(|key| moment.is_none_or(|moment| key.until < moment))
    }

    pub fn has_former_key(&self, moment: Option<i64>) -> bool {
        self.key_period(moment) < self.former_keys.len()
    }

    /// Checks whether a row kept its key value when the primary key moved to `columns`, as after
    /// `UPDATE orders SET new_id = id`. `entries` are the row's entries under the old key, oldest
    /// first. The latest one with values for `columns` must show them equal to its own key.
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

    /// Returns the pruning of the log with the latest cutoff. Any entry before that time may have
    /// been deleted.
    pub fn last_cut(&self) -> Option<&HistoryBreak> {
        let cuts = self
            .breaks
            .iter()
            .filter(|one| one.kind == ChangeKind::Pruned);
        cuts.max_by_key(|cut| cut.at)
    }

    /// Returns the breaks after which changes may be missing from the log, oldest first.
    pub fn gaps(&self) -> Vec<&HistoryBreak> {
        let mut gaps: Vec<_> = self.breaks.iter().collect();
        gaps.retain(|one| matches!(one.kind, ChangeKind::Gap | ChangeKind::Pruned));
        gaps.sort_by_key(|one| one.at);
        gaps
    }

    /// Returns the breaks after `moment` (all, for `None`), latest note first. Omits those that
    /// only converted the values of specific columns.
    pub fn breaks_since(&self, moment: Option<i64>) -> impl Iterator<Item = &HistoryBreak> {
        let whole = self.breaks.iter().filter(|one| one.converted.is_empty());
        whole.filter(move |one| Some(one.at) > moment)
    }

    /// Returns the columns whose values logged at `moment` are outdated, because a later migration
    /// converted them or replaced the column. Maps each current name to a reason for messages.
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

    /// Returns an entry's time, or `i64::MIN` if it has none, so that it precedes all migrations. A
    /// missing time is an error if two columns have had the same name, since either could be meant.
    pub fn date(&self, log: &Log, moment: Option<i64>) -> i64 {
        if moment.is_none()
            && let Some(column) = self.columns.reused_name()
        {
            error::raise(error::audit::undated(&log.name(), column));
        }
        moment.unwrap_or(i64::MIN)
    }

    /// Reads the timeline of `tables`, a table and its partitions. `former` adds previous names
    /// known from another log: if the table was renamed after it left this log, no note here says
    /// so.
    pub fn read(log: &Log, tables: &[Oid], former: &[TableAlias]) -> Timeline {
        let present =
            |&table: &Oid| TableAlias::present(&Table::existing(catalog::open(table).oid()));
        let former = former.iter().filter(|alias| alias.until < i64::MAX);
        let known = tables.iter().map(present).chain(former.cloned()).collect();
        Timeline::of(&notes::of(log), known)
    }

    /// Builds the timeline by walking from the latest note to the first. `known` has the names with
    /// which the walk starts: the table's own first, and then those of its partitions.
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
            if let Some((_, privacy)) = note.event.privacy() {
                timeline.may_inherit_entries |= !privacy.limited.is_empty();
            }

            let mut remove = |table: &TableIdentity, bounds: Option<String>| {
                let place = earliest
                    .iter()
                    .rposition(|alias| alias.identity.has_name_of(table));
                // A note's partition bounds are later run as SQL, so use them only if it is about
                // the table itself, and was written since auditing last started. An older note may
                // come from another table of this name. Otherwise assume that any row was removed.
                let is_trusted = place == Some(0)
                    && timeline
                        .breaks
                        .iter()
                        .all(|one| one.kind != ChangeKind::Start);
                let extent = match (bounds, place.map(|place| earliest[place].table)) {
                    (Some(bounds), _) if is_trusted => RemovalExtent::Bounds(bounds),
                    // Skip an unrelated table. Also skip a partition that was later dropped or
                    // detached, because the note on that event already covers its rows.
                    (_, None | Some(Oid::INVALID)) => return,
                    (_, Some(table)) => RemovalExtent::Table(table),
                };
                timeline.removals.push(Removal {
                    at: note.at,
                    extent,
                });
            };

            let mut at = note.at;
            let (kind, what) = match &note.event {
                NoteEvent::TableRenamed { former, .. } => {
                    // Another table `orders` may have been renamed before ours took that name. Its
                    // older entries then count as our history, but our table lacks its rows, so
                    // treat them as removed.
                    if !changes_own_names {
                        remove(former, None);
                        timeline.may_inherit_entries = true;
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
                    (ChangeKind::Gap, what)
                }
                NoteEvent::PartitionLeft { partition, .. } if is_own(partition) => {
                    timeline.may_inherit_entries = true;
                    continue;
                }
                NoteEvent::RecordingStarted { table } if is_own(table) => {
                    (ChangeKind::Start, "the recording started".to_owned())
                }
                NoteEvent::RecordSwitched {
                    table,
                    changes_only,
                } if is_own(table) => {
                    if *changes_only {
                        timeline.whole_until.get_or_insert(at);
                    } else {
                        timeline.partial_until.get_or_insert(at);
                    }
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
                        timeline.partial_until.get_or_insert(at);
                    } else {
                        timeline.whole_until.get_or_insert(at);
                    }
                    timeline.left.get_or_insert(mapping.clone());
                    (ChangeKind::Gap, "the recording was stopped".to_owned())
                }
                // With `record = changes`, a new primary key is a break: older UPDATE entries
                // contain only the old key and the changed columns, so they lack the new key's
                // columns.
                NoteEvent::KeyEnded {
                    table,
                    changes_only: true,
                    ..
                } if is_own(table) => (ChangeKind::Gap, "the primary key was changed".to_owned()),
                NoteEvent::TableTruncated { table } if is_own(table) => {
                    remove(table, None);
                    (ChangeKind::Gap, "the table was truncated".to_owned())
                }
                NoteEvent::Gap {
                    table,
                    cause,
                    detail,
                    columns,
                    ..
                } if is_own(table) => {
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
                            (ChangeKind::IncompleteTable, detail.clone())
                        }
                        GapCause::MappingChanged => {
                            timeline.partial_until.get_or_insert(at);
                            (ChangeKind::Gap, detail.clone())
                        }
                        GapCause::TableDropped => {
                            remove(table, None);
                            (ChangeKind::Gap, detail.clone())
                        }
                        _ => (ChangeKind::Gap, detail.clone()),
                    }
                }
                NoteEvent::Cut { before, .. } => {
                    at = *before;
                    (
                        ChangeKind::Pruned,
                        "the cut part of the log ends".to_owned(),
                    )
                }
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
        timeline.swapped_at = trail.swapped_at;
        timeline.aliases = trail.into_aliases();
        timeline
    }
}

/// Returns the previous primary key if the table's key changed at `note`, or while auditing was
/// stopped by it. Notes are visited latest first, so `started_key` carries the key at a restart
/// back to the preceding stop, where the two are compared.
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
            // Migrations write no notes while auditing is stopped. If a key column has another name
            // afterwards and its old name no longer exists, assume a rename rather than a new key.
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
