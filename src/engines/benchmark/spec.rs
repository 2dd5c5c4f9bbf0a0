//! The JSON argument of the triggers that a benchmark has on each table that it watches.

use serde::{Deserialize, Serialize};

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Benchmark {
    /// The schema of the benchmark's view and tables. `None` means the watched table's schema.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    pub name: String,
    /// The watched table's column with the person's id, such as `user_id`.
    pub subject: String,
    pub holds: Holds,
    /// If the consents come from a view, this is true for one of the tables that the view reads.
    /// When that table gets a new owner, the benchmark's tables and views get that owner too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub stands_for_view: bool,
    /// The benchmark only uses the consent rows of this category, such as `benchmarks`.
    pub category: String,
    /// The benchmark's tables, such as `pay_people`, for `side_tables()`. Only the triggers of an
    /// unpartitioned consent table in the benchmark's schema list them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub side_tables: Vec<String>,
    /// The current name of the consent table's column `category`, if it was renamed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub category_column: Option<String>,
    /// The current name of the consent table's column `enabled`, if it was renamed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub enabled_column: Option<String>,
    /// If `benchmark_table()` reads a view, the columns that tell whom a row of this table affects.
    /// `subject` repeats the first of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ties: Vec<Tie>,
}

/// A column with a person's id, or with a key from which `link` finds the person.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Tie {
    pub column: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub link: Option<Link>,
}

/// For the column `items.order_id`, this is the table `public.orders` with its unique `key` `id` and
/// the `person` `user_id`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Link {
    pub table: String,
    pub key: String,
    pub person: String,
}

/// What a watched table stores about a person: the consent, a dimension such as the city, or
/// neither (`Value`). A table behind a consent view is never `Consent`.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Holds {
    Consent,
    /// The table has a column with the name of a dimension, such as `city`, so an inserted row can
    /// move a person to another group. It may have the published value too.
    Group,
    #[default]
    Value,
}
