//! The arguments of the triggers of logs and recordings.

use super::source::Source;
use crate::attachment::store;
use crate::pg::catalog::{Column, columns, constraints, lookup};
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The argument of the triggers on an audit log and on the tables beside it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditLog {
    /// The tables beside the log: of the seals, and of the heads of the chains.
    pub side_tables: [String; 2],
    pub key: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub chain_by: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub erasable: Vec<String>,
    /// The columns that hold the time at which the transaction began.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub times: Vec<String>,
}

/// The source of each column of a log.
pub type Mapping = BTreeMap<String, Source>;

/// Returns the first log column that one of the sources fills.
pub fn column_of<'a>(mapping: &'a Mapping, sources: &[Source]) -> Option<&'a String> {
    let filled = |wanted| mapping.iter().find(|(_, source)| *source == wanted);
    sources.iter().find_map(filled).map(|(column, _)| column)
}

/// The argument of the triggers that record the changes of a table.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Recording {
    /// The schema of the log, unless the table is in the same one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    pub log: String,
    pub mapping: Mapping,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub exclude: Vec<String>,
    /// Excluded names whose columns were dropped or renamed. A new column of such a name is excluded.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub absent: Vec<String>,
    /// The recorded columns that looked like secrets at the last create call, or whose exclusion a call has ended.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accepted: Vec<String>,
    /// `erase_audit_record` can erase the entries of one row.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub erasable: bool,
    /// A call said `erasable => false`, so nothing warns that people's entries stay.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_permanent: bool,
    /// The option `record` is `changes`: the images of an UPDATE that keeps the key hold the key and the changed columns.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub changes_only: bool,
    /// The columns of the last primary key, while the table has none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dropped_key: Vec<String>,
    /// Excluded columns whose values reached the log through a copy. `status()` names them until `audit_changes` is repeated.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub leaked: Vec<String>,
    /// `audit_tables` started it for a whole schema, so `status()` names the schema's unrecorded tables.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub covers_schema: bool,
}

/// The fields of a [`Recording`] that outlast it in a note.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Privacy {
    pub exclude: Vec<String>,
    pub erasable: bool,
    pub absent: Vec<String>,
    pub leaked: Vec<String>,
    pub covers_schema: bool,
}

impl Privacy {
    pub fn add(&mut self, other: &Privacy) {
        add_missing(&mut self.exclude, &other.exclude);
        add_missing(&mut self.absent, &other.absent);
        add_missing(&mut self.leaked, &other.leaked);
        self.covers_schema |= other.covers_schema;
    }

    pub fn excludes(&self, column: &String) -> bool {
        self.exclude.contains(column) || self.absent.contains(column)
    }
}

pub fn add_missing(list: &mut Vec<String>, names: &[String]) {
    for name in names {
        if !list.contains(name) {
            list.push(name.clone());
        }
    }
}

impl Recording {
    pub fn privacy(&self) -> Privacy {
        Privacy {
            exclude: self.exclude.clone(),
            erasable: self.erasable,
            absent: self.absent.clone(),
            leaked: self.leaked.clone(),
            covers_schema: self.covers_schema,
        }
    }

    /// Returns the first log column that one of the sources fills.
    pub fn column_of(&self, sources: &[Source]) -> Option<&String> {
        column_of(&self.mapping, sources)
    }

    /// Checks whether the values of a column of the table reach the log, in an image or in a column of their own.
    pub fn records(&self, column: &str) -> bool {
        self.copies(column) || self.mapping.values().any(Source::is_image) && !self.excludes(column)
    }

    /// Checks whether the log has a column of its own for a column of the table.
    pub fn copies(&self, column: &str) -> bool {
        self.mapping
            .values()
            .any(|source| source.column() == Some(column))
    }

    /// Returns the columns that a whole image has. A virtual column has no value in the rows that a trigger gets.
    pub fn image_columns(&self, table: Oid) -> Vec<Column> {
        let mut all = columns::all(table);
        all.retain(|column| !column.is_virtual() && !self.excludes(&column.name));
        all
    }

    pub fn excludes(&self, column: &str) -> bool {
        self.exclude
            .iter()
            .chain(&self.absent)
            .any(|name| name == column)
    }
}

/// Returns the columns by which new entries name the rows of a table: its primary key, or a dropped one whose columns exist.
pub fn key_columns(table: Oid) -> Vec<String> {
    let key = constraints::key_columns(table);
    if key.is_empty()
        && let Some(Recording { dropped_key, .. }) = store::read(table)
        && dropped_key
            .iter()
            .all(|name| lookup::column_number(table, name).is_some())
    {
        return dropped_key;
    }
    key
}
