//! Notes: sealed facts about a log itself, such as its shape or a former name. They form a chain of their own.

use super::Log;
use crate::attachment::options;
use crate::engines::audit::spec::{AuditLog, Mapping, Privacy, key_columns};
use crate::pg::query::{self, Snapshot};
use pgrx::PgRelation;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::datum::datetime_support::clock_timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub const CHAIN: &str = "~notes";

#[derive(Serialize, Deserialize)]
pub struct Note {
    #[serde(flatten)]
    pub event: NoteEvent,
    /// The name that the log had then.
    pub log: String,
    pub by: String,
    /// The clock, in microseconds since 2000. The seal has the start of the transaction.
    pub at: i64,
    /// Its number in the chain of notes.
    #[serde(skip)]
    pub sequence: i64,
    /// The start of its transaction.
    #[serde(skip)]
    pub began: Option<i64>,
}

#[derive(Serialize, Deserialize)]
#[serde(tag = "note", rename_all = "snake_case")]
pub enum NoteEvent {
    /// The type of each column, and the values that older entries got in new ones. The first note on a column counts.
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
        /// The condition that its rows met, as SQL. Release 0.4.0 sealed none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        bounds: Option<String>,
        /// It took no rows along, so the past stays readable.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        was_empty: bool,
    },
    /// A default partition of the table was truncated. Each new partition narrows its bounds, so the entry is not enough.
    DefaultTruncated {
        table: TableIdentity,
        bounds: String,
    },
    /// Stands for an entry that the log's constraints refuse.
    TableTruncated {
        table: TableIdentity,
    },
    RecordingStarted {
        table: TableIdentity,
    },
    RecordingStopped {
        table: TableIdentity,
        /// Lets a later erasure find the entries. Release 0.3.0 sealed none.
        #[serde(default)]
        mapping: Option<Mapping>,
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        changes_only: bool,
        /// Lets `audit_tables` restart the recording as it was. Release 0.6.0 sealed none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        privacy: Option<Privacy>,
    },
    /// Later entries name their rows by another primary key. `table` has the former columns.
    KeyEnded {
        table: TableIdentity,
        /// The statement computed one of them anew.
        is_rewritten: bool,
        changes_only: bool,
    },
    /// The option `record` was changed.
    RecordSwitched {
        table: TableIdentity,
        changes_only: bool,
    },
    /// The entries do not show all that happened to the table.
    Gap {
        table: TableIdentity,
        cause: GapCause,
        detail: String,
        /// With these, a change of the columns alone does not end the past. Release 0.4.0 sealed none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        columns: Option<ColumnChange>,
        /// The converted columns, if these are the only cause and none is part of the key. Release 0.6.0 sealed none.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        converted: Vec<String>,
        /// Outlasts the recording's last trigger.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        privacy: Option<Privacy>,
    },
    /// `seal_audit` sealed entries that were written without seals.
    EntriesSealed {
        entries: i64,
    },
    /// The option `keep` or `hold` was changed.
    Terms(Terms),
    Cut {
        /// No removed entry was written later.
        before: i64,
        entries: i64,
        /// The number of the last removed seal of each chain.
        chains: BTreeMap<String, i64>,
        /// For each column with a [`Fill::Each`], the new hashes of these chains.
        fills: BTreeMap<String, BTreeMap<String, Option<String>>>,
    },
    /// The words of `seal_audit_note`.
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
    /// Releases up to 0.6.0 sealed this in the place of [`NoteEvent::KeyEnded`].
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

    /// Returns the table and the choices of a recording that ended or lost a trigger.
    pub fn privacy(&self) -> Option<(&TableIdentity, &Privacy)> {
        match self {
            NoteEvent::RecordingStopped { table, privacy, .. }
            | NoteEvent::Gap { table, privacy, .. } => Some((table, privacy.as_ref()?)),
            _ => None,
        }
    }
}

/// The recorded columns of a table before and after a migration. A number pairs a column's two names within this note only,
/// because a restore renumbers columns.
#[derive(Clone, Serialize, Deserialize)]
pub struct ColumnChange {
    pub before: Vec<(i16, String)>,
    pub after: Vec<(i16, String)>,
    /// The JSON text of the value that all rows got in an added column.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub fills: BTreeMap<String, String>,
}

/// The options that allow or forbid a cut.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Terms {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keep: Option<String>,
    /// The verifiers count with this, so they need no calendar.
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
    /// The columns of the primary key.
    pub key: Vec<String>,
}

impl TableIdentity {
    pub fn has_name_of(&self, other: &TableIdentity) -> bool {
        (&self.schema, &self.name) == (&other.schema, &other.name)
    }

    pub fn of(table: &PgRelation) -> TableIdentity {
        TableIdentity {
            schema: table.namespace().to_owned(),
            name: table.name().to_owned(),
            key: key_columns(table.oid()),
        }
    }
}

/// The values of a column in the entries that are older than the column, unless all are NULL.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Fill {
    /// The bytes of the one value, in hexadecimal digits.
    Same(String),
    /// For each chain, a hash of the values that a volatile default gave to its entries.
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

/// Returns the role that the session acts as.
pub fn role() -> String {
    let role = "SELECT coalesce(nullif(current_setting('role'), 'none'), session_user::text)";
    query::values::<String>(role, &[]).concat()
}

/// Returns the notes of a log, the oldest first.
pub fn all(log: &Log) -> Vec<Note> {
    log.owner_switch().run(|| in_table(&log.seal))
}

/// Returns the terms of the last note on them. Reads the latest notes, whatever the transaction's snapshot shows.
pub fn terms(log: &Log) -> Option<Terms> {
    let mut notes = Snapshot::Latest.run(|| all(log)).into_iter().rev();
    notes.find_map(|note| match note.event {
        NoteEvent::Terms(terms) => Some(terms),
        _ => None,
    })
}

/// Checks whether the log is on hold. The stored option counts only without a note, because a logical copy lacks it.
pub fn is_on_hold(log: &Log) -> bool {
    let stored = || options::stored(log.table, "hold");
    terms(log).map_or_else(stored, |terms| terms.hold).is_some()
}

/// Returns the number of the log's last note, or 0.
pub fn last(log: &Log) -> i64 {
    let mut last = 0;
    log.owner_switch()
        .run(|| query::for_each(&log.last_note, &[], |row| last = row.value(1)));
    last
}

/// Returns the notes in a table of seals. Call this as its owner.
pub fn in_table(seal: &str) -> Vec<Note> {
    let sql = format!(
        "SELECT erasure::text, sequence, written_at FROM {seal} WHERE chain = $1 AND erasure IS NOT NULL ORDER BY sequence"
    );
    let mut notes = Vec::new();
    query::for_each(&sql, &[CHAIN.into()], |row| {
        // The verifier reports a text that was changed.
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

/// Returns a time as a `timestamptz` reads it.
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
