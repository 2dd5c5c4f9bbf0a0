//! The arguments of the triggers on a child and on a parent.

use serde::{Deserialize, Serialize};

/// The function of a child's triggers. Their names add the event: insert, update, delete or truncate.
pub const CHILD: &str = "maintain_counter";

/// The name of a parent's trigger and of its function.
pub const PARENT: &str = "maintain_new_parent";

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
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Children {
    pub children: Vec<String>,
}
