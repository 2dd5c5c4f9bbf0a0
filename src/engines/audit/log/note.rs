//! Notes: metadata about an audit log and its audited tables, such as a rename or a period with
//! disabled triggers. They are stored as JSON in `<log>_seal.erasure`, and form the hash chain
//! `~notes`, so they are as tamper-evident as the log's rows (entries). Point-in-time queries such
//! as `audit_row_at()` need them to interpret older entries. Times are in microseconds since 2000.
//!
//! Terms:
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - recording: the triggers that write an audited table's changes to a log
//! - pruning: deleting a chain's oldest entries, while their seals are retained

use super::Log;
use crate::attachment::options;
use crate::engines::audit::spec::{AuditLog, Mapping, Privacy, key_columns};
use crate::pg::OpenRelation;
use crate::pg::direct::last_number::last_number;
use crate::pg::query::{self, Snapshot};
use pgrx::datum::TimestampWithTimeZone;
use pgrx::datum::datetime_support::clock_timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub const CHAIN: &str = "~notes";

#[derive(Serialize, Deserialize)]
pub struct Note {
    #[serde(flatten)]
    pub event: NoteEvent,
    /// The log's qualified name when the note was written.
    pub log: String,
    pub by: String,
    /// The value of `clock_timestamp()` when the note was written.
    pub at: i64,
    /// The note's position in `~notes`, starting at 1. It is read from the seal, not from the JSON.
    #[serde(skip)]
    pub sequence: i64,
    /// The start of the transaction that wrote the note. It is read from the seal.
    #[serde(skip)]
    pub began: Option<i64>,
}

#[derive(Serialize, Deserialize)]
#[serde(tag = "note", rename_all = "snake_case")]
pub enum NoteEvent {
    /// Records the type of each log column, and the values that existing entries got in added
    /// columns. If several notes list a column, the first one applies.
    Shape {
        columns: BTreeMap<String, String>,
        fills: BTreeMap<String, Fill>,
    },
    LogRenamed {
        former: String,
    },
    LogDropped {
        definition: AuditLog,
    },
    LogContinued,
    TableRenamed {
        former: TableIdentity,
        table: TableIdentity,
    },
    /// The partition was dropped or detached. Its entries stay part of the table's history.
    PartitionLeft {
        partition: TableIdentity,
        table: TableIdentity,
        /// The partition constraint as SQL, which shows which rows left the table. Missing in notes
        /// of release 0.4.0.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        bounds: Option<String>,
        /// Whether the partition had no rows, and the log no TRUNCATE of it. If so, the table lost
        /// nothing, and point-in-time queries for earlier times still work.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        was_empty: bool,
    },
    /// A default partition was truncated. Adding partitions later narrows its constraint, so
    /// `bounds` stores the constraint of that time, which shows which rows were removed.
    DefaultTruncated {
        table: TableIdentity,
        bounds: String,
    },
    /// Written instead of a TRUNCATE's entry if the log's constraints reject that entry.
    TableTruncated {
        table: TableIdentity,
    },
    RecordingStarted {
        table: TableIdentity,
    },
    RecordingStopped {
        table: TableIdentity,
        /// The source of each log column's value, which a later erasure needs to find a row's
        /// entries without the triggers. Missing in notes of release 0.3.0.
        #[serde(default)]
        mapping: Option<Mapping>,
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        changes_only: bool,
        /// Settings such as the excluded columns, which `audit_tables()` restores if the table is
        /// audited again. Missing in notes of release 0.6.0.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        privacy: Option<Privacy>,
    },
    /// The audited table's primary key changed, so later entries identify rows differently.
    /// `table.key` has the previous key columns.
    KeyEnded {
        table: TableIdentity,
        /// Whether a key column's values were recomputed, as by `ALTER COLUMN … TYPE … USING`.
        is_rewritten: bool,
        changes_only: bool,
    },
    /// The option `record` was changed, which decides whether an UPDATE logs whole rows or only the
    /// changed columns.
    RecordSwitched {
        table: TableIdentity,
        changes_only: bool,
    },
    /// The audited table may have changed without entries, for example while its triggers were
    /// disabled.
    Gap {
        table: TableIdentity,
        cause: GapCause,
        detail: String,
        /// Set if columns were added, dropped, excluded or renamed, so that point-in-time queries
        /// can still interpret earlier entries. Missing in notes of release 0.4.0.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        columns: Option<ColumnChange>,
        /// The columns whose values a type change converted. Empty if one belongs to the primary
        /// key, or if the table's mapping to log columns or its inheritance changed too. Missing in
        /// notes of release 0.6.0.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        converted: Vec<String>,
        /// Settings such as the excluded columns, saved when a trigger is disabled or dropped, or
        /// the table is dropped. Otherwise they would be lost with the last trigger.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        privacy: Option<Privacy>,
    },
    /// `seal_audit` sealed entries that were written without seals.
    EntriesSealed {
        entries: i64,
    },
    /// The retention period (option `keep`) or the legal hold (option `hold`) was changed.
    Terms(Terms),
    /// The oldest entries of some chains were pruned.
    Cut {
        /// No pruned entry has a later transaction start or `happened_at` than this time.
        before: i64,
        entries: i64,
        /// For each chain, the sequence number up to which it is now pruned.
        chains: BTreeMap<String, i64>,
        /// A column that was added with a volatile default has one hash of its values per chain.
        /// Pruning changes those hashes, so this stores the new ones, by column and chain. `None`
        /// means that no such values remain.
        fills: BTreeMap<String, BTreeMap<String, Option<String>>>,
    },
    /// Free text that the log's owner passed to `seal_audit_note()`.
    Remark {
        text: String,
    },
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GapCause {
    TriggersOff,
    TriggersOn,
    ValuesRewritten,
    ColumnsChanged,
    PartitionAttached,
    TableDropped,
    MappingChanged,
    InheritanceChanged,
    /// The primary key changed. Only releases up to 0.6.0 wrote this; later ones write
    /// [`NoteEvent::KeyEnded`].
    KeyChanged,
}

impl NoteEvent {
    /// Returns the tables that the note mentions, with the names that they had at its time.
    pub fn tables(&self) -> Vec<&TableIdentity> {
        match self {
            NoteEvent::TableRenamed { former, table } => vec![former, table],
            NoteEvent::PartitionLeft {
                partition, table, ..
            } => vec![partition, table],
            NoteEvent::DefaultTruncated { table, .. }
            | NoteEvent::TableTruncated { table }
            | NoteEvent::RecordingStarted { table }
            | NoteEvent::RecordingStopped { table, .. }
            | NoteEvent::KeyEnded { table, .. }
            | NoteEvent::RecordSwitched { table, .. }
            | NoteEvent::Gap { table, .. } => vec![table],
            _ => Vec::new(),
        }
    }

    /// Returns the table and its saved settings, such as excluded columns, if this note reports
    /// that a recording was stopped, a trigger was disabled or dropped, or the table was dropped.
    pub fn privacy(&self) -> Option<(&TableIdentity, &Privacy)> {
        match self {
            NoteEvent::RecordingStopped { table, privacy, .. }
            | NoteEvent::Gap { table, privacy, .. } => Some((table, privacy.as_ref()?)),
            _ => None,
        }
    }
}

/// The attribute numbers and names of the audited columns, before and after a migration. One number
/// with two names is a rename. Numbers are comparable only within one note, because a restore
/// renumbers columns.
#[derive(Clone, Serialize, Deserialize)]
pub struct ColumnChange {
    pub before: Vec<(i16, String)>,
    pub after: Vec<(i16, String)>,
    /// For columns that the migration added, the JSON text of the value that all existing rows got,
    /// by column name. Omits a column if the catalog does not show that value.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub fills: BTreeMap<String, String>,
}

/// The options that allow or forbid pruning: the retention period `keep`, and the reason for a
/// legal `hold`.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Terms {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keep: Option<String>,
    /// The retention period as a fixed duration, with 30 days to a month and 365.25 to a year, so
    /// that verifiers need no calendar arithmetic.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keep_microseconds: Option<i64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<String>,
}

/// The names by which entries refer to a table and its rows.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct TableIdentity {
    pub schema: String,
    pub name: String,
    pub key: Vec<String>,
}

impl TableIdentity {
    pub fn has_name_of(&self, other: &TableIdentity) -> bool {
        (&self.schema, &self.name) == (&other.schema, &other.name)
    }

    pub fn of(table: &OpenRelation) -> TableIdentity {
        TableIdentity {
            schema: table.namespace().to_owned(),
            name: table.name().to_owned(),
            key: key_columns(table.oid()),
        }
    }
}

/// The values that existing entries got when a column was added to the log. A column in which they
/// all got NULL has no `Fill`.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Fill {
    /// All existing entries got one value in the added column. Contains its bytes in hexadecimal.
    Same(String),
    /// Existing entries got different values in the added column, as with `DEFAULT random()`.
    /// Contains one hash of those values for each chain.
    Each(BTreeMap<String, String>),
}

impl Note {
    pub fn new(log: &Log, event: NoteEvent) -> Note {
        Note {
            event,
            log: log.name(),
            by: role(),
            at: clock_timestamp().into_inner(),
            sequence: 0,
            began: None,
        }
    }
}

/// Returns the role chosen by SET ROLE, or else the session user. Unlike `current_user`, it does
/// not change while the extension acts as a table's owner.
pub fn role() -> String {
    let role = "SELECT coalesce(nullif(current_setting('role'), 'none'), session_user::text)";
    query::values::<String>(role, &[]).concat()
}

/// Returns the notes of a log, the oldest first.
pub fn all(log: &Log) -> Vec<Note> {
    log.owner_switch().run(|| in_table(&log.seal))
}

/// Returns the retention period and legal hold from the last note that changed them, even if that
/// note is newer than the transaction's snapshot.
pub fn terms(log: &Log) -> Option<Terms> {
    last_terms(|| all(log))
}

/// Like [`terms`], for the notes that `read` returns.
pub fn last_terms(read: impl FnOnce() -> Vec<Note>) -> Option<Terms> {
    let mut notes = Snapshot::Latest.run(read).into_iter().rev();
    notes.find_map(|note| match note.event {
        NoteEvent::Terms(terms) => Some(terms),
        _ => None,
    })
}

/// Checks whether the log is under a legal hold. Notes have priority over the option `hold`,
/// because a logical replica receives the notes but not the trigger that stores options.
pub fn is_on_hold(log: &Log) -> bool {
    let stored = || options::stored(log.table, "hold");
    terms(log).map_or_else(stored, |terms| terms.hold).is_some()
}

/// Returns the sequence number of the log's last note, or 0 if it has none.
pub fn last(log: &Log) -> i64 {
    let mut last = 0;
    log.owner_switch()
        .run(|| query::for_each(&log.last_note, &[], |row| last = row.value(1)));
    last
}

/// Like [`last`], but counts every commit so far. Each call of a cached reader asks for this.
pub fn latest(log: &Log) -> i64 {
    let direct = |seal| last_number(seal, CHAIN);
    Snapshot::Latest.run(|| log.sides[0].and_then(direct).unwrap_or_else(|| last(log)))
}

/// Returns the notes in the `<log>_seal` table with the quoted name `seal`, the oldest first. Call
/// this as that table's owner.
pub fn in_table(seal: &str) -> Vec<Note> {
    let sql = format!(
        "SELECT erasure::text, sequence, written_at FROM {seal} WHERE chain = $1 AND erasure IS NOT NULL ORDER BY sequence"
    );
    let mut notes = Vec::new();
    query::for_each(&sql, &[CHAIN.into()], |row| {
        // Skip a note that cannot be parsed. If it was tampered with, `verify_audit` reports that.
        if let Some(Ok(note)) = row.text(1).as_deref().map(serde_json::from_str) {
            notes.push(Note {
                sequence: row.required(2),
                began: row.get(3).map(TimestampWithTimeZone::into_inner),
                ..note
            });
        }
    });
    notes
}

/// Returns the day of a time in UTC, as in `2031-05-17`.
pub fn day(microseconds: i64) -> String {
    formatted(microseconds, "YYYY-MM-DD")
}

/// Formats a time as input for `timestamptz`, as in `2031-05-17 09:30:00.000000 UTC`.
pub fn moment(microseconds: i64) -> String {
    formatted(microseconds, "YYYY-MM-DD HH24:MI:SS.US") + " UTC"
}

fn formatted(microseconds: i64, pattern: &str) -> String {
    let text = "SELECT to_char(timestamp '2000-01-01' + make_interval(secs => $1 / 1e6), $2)";
    query::values::<String>(text, &[microseconds.into(), pattern.into()]).concat()
}

/// Returns the names that the log had before, the latest first.
pub fn former_names(log: &Log) -> Vec<String> {
    let mut names = Vec::new();
    for note in all(log).into_iter().rev() {
        names.push(note.log);
        if let NoteEvent::LogRenamed { former } = note.event {
            names.push(former);
        }
    }
    names.retain(|name| *name != log.name());
    names.dedup();
    names
}
