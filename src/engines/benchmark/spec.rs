//! The argument of a benchmark's triggers.

use serde::{Deserialize, Serialize};

/// A trigger of a benchmark.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Benchmark {
    /// The benchmark's schema, unless it is the table's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    pub name: String,
    /// The column with the person's id.
    pub subject: String,
    pub holds: Holds,
    /// The consent is a view, and this is the one table behind it whose owner the benchmark follows.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub stands_for_view: bool,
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
