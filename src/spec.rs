//! Types of the arguments of triggers. Each trigger has one argument, a JSON text, so a trigger describes itself, also
//! in a dump. This file also reads JSON documents of users.

use crate::error;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_path_to_error::Segment;
use std::collections::BTreeMap;

/// The text of a trigger's argument.
pub fn write(spec: &impl Serialize) -> String {
    serde_json::to_string(spec).expect("a spec consists of strings, numbers and lists")
}

/// Reads a trigger's arguments, or raises 39P01 with the name of the trigger.
pub fn read<T: DeserializeOwned>(trigger: &str, table: &str, arguments: &[String]) -> T {
    let text = arguments.first().map_or("", String::as_str);
    serde_json::from_str(text).unwrap_or_else(|failure| {
        error::raise(error::invalid_trigger(trigger, table, &failure.to_string()))
    })
}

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

/// The argument of the triggers that record the changes of a table.
#[derive(Serialize, Deserialize)]
pub struct Recording {
    /// The schema of the log, unless the table is in the same one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    pub log: String,
    /// The source of each column of the log.
    pub mapping: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub exclude: Vec<String>,
    /// Excluded names whose columns were dropped or renamed. A new column of such a name is excluded.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub absent: Vec<String>,
    /// `erase_audit_record` can erase the entries of one row.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub erasable: bool,
}

/// The comment on a counter's column. It tells `status()` which columns nothing maintains after DROP EXTENSION … CASCADE.
pub const COUNTER_COMMENT: &str = "Maintained by community_core.";

/// The counters of a child table: the argument of `maintain_counter`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Counters {
    pub counters: Vec<Counter>,
    /// For the triggers of a partition: the partitioned table that has the counters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub partition_of: Option<String>,
}

/// A column of a parent that counts, sums or averages its children. Tables are qualified and quoted as in SQL.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Counter {
    pub parent: String,
    pub column: String,
    pub kind: CounterKind,
    /// Columns of the child, each with the column of the parent that it refers to.
    pub key: Vec<(String, String)>,
    /// The column of the child that is summed or averaged; for a count, the column that must not be NULL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// A condition over the child's columns, with each operator qualified.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub filter: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum CounterKind {
    Count,
    Sum,
    Average,
}

/// The tables whose rows a parent counts: the argument of `maintain_new_parent`.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Children {
    pub children: Vec<String>,
}

/// Reads a user's JSON text, or returns where it departs from the type, and how.
pub fn parse<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    let document = &mut serde_json::Deserializer::from_str(text);
    serde_path_to_error::deserialize(document).map_err(|failure| {
        let step = |step: &Segment| match step {
            Segment::Seq { index } => format!("[{index}]"),
            step => format!(".{step}"),
        };
        let path: String = failure.path().iter().map(step).collect();
        let reason = failure.inner().to_string();
        // The place in the text says less than the path.
        let reason = reason.split(" at line ").next().unwrap_or_default();
        format!("${path}: {reason}")
    })
}

/// Defines how serde reads values of checked types: the type that it reads first, a condition, what to say if it is not
/// met, and the value.
macro_rules! checked {
    ($($source:ty => $type:ident, |$value:ident| $condition:expr, $message:literal, $result:expr;)*) => {$(
        impl TryFrom<$source> for $type {
            type Error = String;
            fn try_from($value: $source) -> Result<$type, String> {
                if $condition { Ok($result) } else { Err(format!($message)) }
            }
        }
    )*};
}
pub(crate) use checked;

/// The protected columns of a table, by kind of protection.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Protection {
    pub maintained: Vec<String>,
    pub immutable: Vec<String>,
    pub server: Vec<String>,
    pub initial: Vec<String>,
    /// Columns that only functions change, with the call that a hint names.
    pub functions: BTreeMap<String, String>,
}

/// The columns of a table whose pairs are kept in order: the argument of `canonicalize_pair`.
#[derive(Serialize, Deserialize)]
pub struct CanonicalPair {
    pub low: String,
    pub high: String,
}

/// The argument of the triggers on a table of choices.
#[derive(Serialize, Deserialize)]
pub struct MutualChoice {
    /// The table with one row per pair, beside the choices.
    pub side_tables: [String; 1],
    /// The schema of the matches, unless it is that of the choices.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    pub matches: String,
    /// Columns of the matches, for the two people of a pair.
    pub low: String,
    pub high: String,
    pub chooser: String,
    pub target: String,
    pub choice: String,
    /// Columns of both tables.
    pub scope: Vec<String>,
    /// The names of these columns in the matches, if a rename made them differ.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub match_scope: Option<Vec<String>>,
}

impl MutualChoice {
    pub fn choice_key(&self) -> impl Iterator<Item = &String> + Clone {
        self.scope.iter().chain([&self.chooser, &self.target])
    }

    pub fn match_key(&self) -> impl Iterator<Item = &String> {
        let scope = self.match_scope.as_ref().unwrap_or(&self.scope);
        scope.iter().chain([&self.low, &self.high])
    }
}

/// A retention policy: the argument of the trigger that it is. Expressions are those of a user, with each name qualified.
#[derive(Serialize, Deserialize)]
pub struct Retention {
    pub age_column: String,
    /// An interval.
    pub keep: String,
    /// `delete`, `null`, `anonymize` or `summarize`.
    pub action: String,
    /// The new value of each column: of the summary if there is one, else of the table.
    pub columns: BTreeMap<String, String>,
    /// The table that deleted rows are counted in, as SQL writes it.
    pub summary: Option<String>,
    pub condition: Option<String>,
    /// The audit log.
    pub log: String,
    /// The schema of the log, unless the table is in the same one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log_schema: Option<String>,
    /// The caller chose the policy's name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_named: bool,
}

/// A trigger of a benchmark.
#[derive(Default, Serialize, Deserialize)]
pub struct Benchmark {
    /// The benchmark's schema, unless it is the table's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    pub name: String,
    /// The column with the person's id.
    pub subject: String,
    pub holds: Holds,
    /// The category of the consent that counts.
    pub category: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub side_tables: Vec<String>,
    /// The consent table's column `category`, if it was renamed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub category_column: Option<String>,
    /// The consent table's column `enabled`, if it was renamed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub enabled_column: Option<String>,
}

/// The kind of data about a person that a table of a benchmark's source holds.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Holds {
    Consent,
    /// The group, and perhaps the value.
    Group,
    #[default]
    Value,
}
