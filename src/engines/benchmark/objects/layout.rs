//! Supports benchmarks whose tables were created by an earlier release, and lack some columns. They
//! keep working until the upgrade or `migrate_modules()` adds these.
//!
//! A *block* is a fixed set of at least k people who are published and suppressed together. A
//! block's *label* is the dimension values that its members share, such as `{Oslo,NULL}` for Oslo
//! and any job.

/// The set of columns that a benchmark's tables have, named after the release that introduced it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Layout {
    V0_2,
    /// Adds the columns for publishing new values of several blocks jointly, such as `renewed_at`
    /// in `<name>_groups` and `seen` in `<name>_withdrawn`.
    V0_3,
    /// Adds the columns for the monthly regrouping (`deal_in`, `depth`), for failed attempts to
    /// form blocks (`tried`), and for counting people with several groups (`ambiguous_people`).
    V0_4,
}

impl Layout {
    /// Detects the layout. `has_column` gets a table's suffix, such as `people` for
    /// `<name>_people`, and a column name.
    pub fn of(has_column: impl Fn(&str, &str) -> bool) -> Layout {
        if has_column("benchmark", "deal_in") {
            Layout::V0_4
        } else if has_column("withdrawn", "seen") {
            Layout::V0_3
        } else {
            Layout::V0_2
        }
    }
}

pub const MIGRATIONS: [&str; 2] = [
    include_str!("../../../../sql/extension/migrations/0.3.0/20_benchmark.sql"),
    include_str!("../../../../sql/extension/migrations/0.4.0/20_benchmark.sql"),
];

/// Placeholders for columns that release 0.4.0 added. Each has its name, its SQL for current
/// tables, and the NULL that replaces it for older ones.
pub const COLUMNS_SINCE_0_4: [(&str, &str, &str); 3] = [
    ("tried", "tried", "NULL::float8"),
    ("depth", "depth", "NULL::integer"),
    ("deal_in", "deal_in", "NULL::interval"),
];

/// Sets `released_at` of each changed label, where it is NULL, to that of the label's oldest block.
/// Used for tables of release 0.2.0, which lack the columns that the current statement needs.
pub const UPDATE_DATES_WITHOUT_REVIEW: &str = "
UPDATE <groups> SET released_at = oldest FROM (SELECT label, min(released_at) AS oldest FROM <blocks> GROUP BY label) AS block
WHERE label = dimensions AND released_at IS NULL";

/// An empty substitute for the query of the labels whose older blocks are due for their daily check
/// for changed values. Tables of release 0.2.0 lack `reviewed_at`, so they get no such check.
pub const NONE_DUE: &str =
    "SELECT '{}'::text[] COLLATE \"C\" AS label, now() AS reviewed_at WHERE false";
