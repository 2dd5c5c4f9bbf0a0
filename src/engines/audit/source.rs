//! The sources from which a recording fills the columns of its log.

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
    /// A column of the row.
    Row(String),
    /// A text, or a call that each entry evaluates.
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
    /// Checks whether the source is a row as jsonb, or a part of it.
    pub fn is_image(&self) -> bool {
        matches!(
            self,
            Source::Old | Source::New | Source::OldChanged | Source::NewChanged
        )
    }

    pub fn is_key(&self) -> bool {
        matches!(self, Source::Key | Source::OldKey)
    }

    /// Returns the column of the row that the source copies.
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
