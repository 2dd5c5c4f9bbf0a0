//! The configuration of audit logs and recordings, which is stored as their triggers' JSON
//! argument.
//!
//! Terms:
//! - entry: a row of an audit log
//! - recording: the triggers that write an audited table's changes to a log
//! - image: a row's audited columns as `jsonb`, before or after a change
//! - note: metadata in the log's hash chain `~notes`, such as a rename
//! - side tables: `<log>_seal` and `<log>_head`, which store the hash chains

use super::source::Source;
use crate::attachment::store;
use crate::pg::catalog::{Column, columns, constraints, lookup};
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The argument of the triggers on an audit log and on its side tables.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditLog {
    /// The unqualified names of `<log>_seal` and `<log>_head`, in that order.
    pub side_tables: [String; 2],
    pub key: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub chain_by: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub erasable: Vec<String>,
    /// The columns, such as `created_at`, that a trigger sets to the start of the entry's
    /// transaction, whatever the INSERT supplies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub times: Vec<String>,
}

/// Maps each log column that a recording writes to the source of its value, such as `old_data` to
/// the old row.
pub type Mapping = BTreeMap<String, Source>;

/// Returns the log column of the first of `sources` that the mapping uses.
pub fn column_of<'a>(mapping: &'a Mapping, sources: &[Source]) -> Option<&'a String> {
    let filled = |wanted| mapping.iter().find(|(_, source)| *source == wanted);
    sources.iter().find_map(filled).map(|(column, _)| column)
}

/// The argument of the triggers that record the changes of a table.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Recording {
    /// The schema of the log, unless the table is in the same one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    pub log: String,
    pub mapping: Mapping,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub exclude: Vec<String>,
    /// Names that are excluded from the log, although their columns were dropped or renamed. If the
    /// excluded `pin` is dropped, a column `pin` that is added later is excluded too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub absent: Vec<String>,
    /// The columns of `exclude` that were excluded because they look secret. They stay excluded
    /// until the log's option `accepted` lists them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub secrets: Vec<String>,
    /// Logged columns that no call excludes by itself: a call removed them from `exclude`, or they
    /// look secret, and a release before 0.14.0 began to log them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accepted: Vec<String>,
    /// The table looks like one of sessions or tokens, and the owner has named it in a call, so
    /// `status()` does not report it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_log_tokens: bool,
    /// The columns by which the table has been recognized as a table of settings.
    #[serde(default, skip_serializing_if = "SettingColumns::is_empty")]
    pub settings: SettingColumns,
    /// Whether `erase_audit_record()` can erase one row's values from the log.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub erasable: bool,
    /// Whether `erasable => false` was passed explicitly. That suppresses the warning that people's
    /// rows cannot be erased from the log.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_permanent: bool,
    /// Whether the option `record` is `changes`. Unless an UPDATE changes the primary key, its
    /// images then contain only that key, the changed columns, and any that reference the account
    /// which owns the row. Has no effect without a primary key whose columns are all audited.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub changes_only: bool,
    /// The columns of a dropped primary key, by which entries identify rows until a new key is
    /// added.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dropped_key: Vec<String>,
    /// Excluded columns whose values reached the log under another name, as when a migration copies
    /// `password` to `tmp` and renames that to `password`. `status()` reports them until
    /// `audit_changes()` is called again with `log` or `exclude`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub leaked: Vec<String>,
    /// Whether `audit_tables()` was called for the whole schema. If so, `status()` reports the
    /// schema's unaudited tables, except skipped ones.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub covers_schema: bool,
    /// Set only in `community_state.rule`, when the table is dropped. Auditing a later table of
    /// that name is then no repair.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_dropped: bool,
}

/// The fields of a [`Recording`] that are saved in a note when its triggers are removed, so that
/// excluded columns can stay excluded if the table is audited again.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Privacy {
    pub exclude: Vec<String>,
    pub erasable: bool,
    pub absent: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub secrets: Vec<String>,
    #[serde(skip_serializing_if = "SettingColumns::is_empty")]
    pub settings: SettingColumns,
    pub leaked: Vec<String>,
    pub covers_schema: bool,
    /// The schemas and names of the table and its partitions, if it had row-level security. After
    /// they are dropped, only this shows that their entries are not meant for every reader of the
    /// log.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub limited: Vec<(String, String)>,
    /// That row-level security was forced, and so limited the owner too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub forced: bool,
    /// See [`Recording::may_log_tokens`]. It is not saved, because a restart names the table again.
    #[serde(skip)]
    pub may_log_tokens: bool,
}

impl Privacy {
    pub fn add(&mut self, other: &Privacy) {
        add_missing(&mut self.exclude, &other.exclude);
        add_missing(&mut self.absent, &other.absent);
        add_missing(&mut self.secrets, &other.secrets);
        self.settings.add(&other.settings);
        add_missing(&mut self.leaked, &other.leaked);
        self.covers_schema |= other.covers_schema;
    }

    pub fn excludes(&self, column: &String) -> bool {
        self.exclude.contains(column) || self.absent.contains(column)
    }
}

/// The columns of a table of settings, which `reading/settings.rs` recognizes. Both lists are empty
/// for any other table.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct SettingColumns {
    /// The text columns of the primary and unique keys, which name a setting.
    pub names: Vec<String>,
    /// The audited columns whose names end in `value`, and those that are generated from them,
    /// without numbers, booleans, times, key columns and those that the log accepts.
    pub values: Vec<String>,
}

impl SettingColumns {
    pub fn is_empty(&self) -> bool {
        self.names.is_empty() && self.values.is_empty()
    }

    pub fn add(&mut self, other: &SettingColumns) {
        add_missing(&mut self.names, &other.names);
        add_missing(&mut self.values, &other.values);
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
            secrets: self.secrets.clone(),
            settings: self.settings.clone(),
            leaked: self.leaked.clone(),
            covers_schema: self.covers_schema,
            may_log_tokens: self.may_log_tokens,
            ..Privacy::default()
        }
    }

    /// Checks whether this is the recording `other`, apart from excluded secrets. An application
    /// may add a column `portal_token` to a module's table, or drop it again.
    pub fn equals_apart_from_secrets(mut self, other: &Recording) -> bool {
        let secrets = std::mem::take(&mut self.secrets);
        self.exclude.retain(|name| !secrets.contains(name));
        self.absent.clear();
        self.settings.clone_from(&other.settings);
        self == *other
    }

    /// Returns the log column of the first of `sources` that the recording writes.
    pub fn column_of(&self, sources: &[Source]) -> Option<&String> {
        column_of(&self.mapping, sources)
    }

    /// Checks whether the values of a column of the table reach the log, in an image or in a column
    /// of their own. The caller must rule out virtual generated columns, which images omit.
    pub fn records(&self, column: &str) -> bool {
        self.copies(column) || self.mapping.values().any(Source::is_image) && !self.excludes(column)
    }

    /// Checks whether the audited table's `column` is copied to a separate log column, by the
    /// source `row.<column>`.
    pub fn copies(&self, column: &str) -> bool {
        self.mapping
            .values()
            .any(|source| source.column() == Some(column))
    }

    /// Returns the table's columns without the excluded ones, and without virtual generated
    /// columns, which have no value in the rows that a trigger receives.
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

/// Returns the columns by which new entries identify a table's rows: those of its primary key, or
/// of its dropped primary key if all of them still exist.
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
