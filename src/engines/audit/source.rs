//! The sources from which audit triggers fill the columns of a log. For example, the mapping
//! `{"before": "old", "shop": "row.shop_id"}` writes the old row to the log column `before`, and
//! the changed row's `shop_id` to `shop`.

use serde::{Deserialize, Serialize};
use std::fmt;

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Source {
    Operation,
    Table,
    Schema,
    Old,
    New,
    OldChanged,
    NewChanged,
    User,
    Role,
    Key,
    OldKey,
    Transaction,
    Context,
    /// `row.<column>`: one column of the changed row.
    Row(String),
    /// `default.<text>`: a constant, or a supported call such as `now()`, which is evaluated for
    /// each entry.
    Default(String),
}

const NAMES: [(Source, &str); 13] = [
    (Source::Operation, "operation"),
    (Source::Table, "table"),
    (Source::Schema, "schema"),
    (Source::Old, "old"),
    (Source::New, "new"),
    (Source::OldChanged, "old.changed"),
    (Source::NewChanged, "new.changed"),
    (Source::User, "user"),
    (Source::Role, "role"),
    (Source::Key, "key"),
    (Source::OldKey, "old.key"),
    (Source::Transaction, "transaction"),
    (Source::Context, "context"),
];

impl Source {
    /// Checks whether the source is the old or new row as `jsonb`, whole or only its changed
    /// columns.
    pub fn is_image(&self) -> bool {
        matches!(
            self,
            Source::Old | Source::New | Source::OldChanged | Source::NewChanged
        )
    }

    pub fn is_key(&self) -> bool {
        matches!(self, Source::Key | Source::OldKey)
    }

    /// Returns the audited table's column for a source `row.<column>`.
    pub fn column(&self) -> Option<&str> {
        match self {
            Source::Row(column) => Some(column),
            _ => None,
        }
    }
}

impl TryFrom<String> for Source {
    type Error = String;

    fn try_from(text: String) -> Result<Source, String> {
        match text.split_once('.') {
            Some(("row", column)) => Ok(Source::Row(column.to_owned())),
            Some(("default", value)) => Ok(Source::Default(value.to_owned())),
            _ => match NAMES.into_iter().find(|(_, name)| *name == text) {
                Some((source, _)) => Ok(source),
                None => Err(format!("{text:?} is not a source")),
            },
        }
    }
}

impl fmt::Display for Source {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Source::Row(column) => write!(out, "row.{column}"),
            Source::Default(value) => write!(out, "default.{value}"),
            _ => NAMES
                .iter()
                .filter(|(source, _)| source == self)
                .try_for_each(|(_, name)| out.write_str(name)),
        }
    }
}

impl From<Source> for String {
    fn from(source: Source) -> String {
        source.to_string()
    }
}
