//! Notes: sealed facts about a log itself, such as its shape or a former name. They form a chain of their own.

use super::Log;
use crate::engines::audit::recording::Identity;
use crate::engines::audit::spec::AuditLog;
use crate::pg::catalog;
use pgrx::datum::datetime_support::clock_timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub const CHAIN: &str = "~notes";

#[derive(Serialize, Deserialize)]
pub struct Note {
    #[serde(flatten)]
    pub event: Event,
    /// The name that the log had then.
    pub log: String,
    pub by: String,
    /// The clock, in microseconds since 2000. The seal has the start of the transaction.
    pub at: i64,
}

#[derive(Serialize, Deserialize)]
#[serde(tag = "note", rename_all = "snake_case")]
pub enum Event {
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
        former: Identity,
        table: Identity,
    },
    /// The partition was dropped or detached. Its entries stay part of the table's history.
    PartitionLeft {
        partition: Identity,
        table: Identity,
    },
    /// Stands for an entry that the log's constraints refuse.
    TableTruncated {
        table: Identity,
    },
    RecordingStopped {
        table: Identity,
    },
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
    pub fn new(log: &Log, event: Event) -> Note {
        Note {
            event,
            log: log.name(),
            by: role(),
            at: clock_timestamp().into_inner(),
        }
    }
}

/// Returns the role that the session acts as.
pub fn role() -> String {
    let role = "SELECT coalesce(nullif(current_setting('role'), 'none'), session_user::text)";
    catalog::values::<String>(role, &[]).concat()
}

/// Returns the notes of a log, the oldest first.
pub fn all(log: &Log) -> Vec<Note> {
    log.as_owner(|| in_table(&log.seal))
}

/// Returns the notes in a table of seals. Call this as its owner.
pub fn in_table(seal: &str) -> Vec<Note> {
    let sql = format!("SELECT erasure::text FROM {seal} WHERE chain = $1 ORDER BY sequence");
    let texts = catalog::values::<String>(&sql, &[CHAIN.into()]);
    texts
        .iter()
        .filter_map(|text| serde_json::from_str(text).ok())
        .collect()
}

/// Returns the names that the log had before, the latest first.
pub fn former_names(log: &Log) -> Vec<String> {
    let mut names = Vec::new();
    for note in all(log).into_iter().rev() {
        names.push(note.log);
        if let Event::LogRenamed { former } = note.event {
            names.push(former);
        }
    }
    names.retain(|name| *name != log.name());
    names.dedup();
    names
}
