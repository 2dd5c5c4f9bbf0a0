//! Serves benchmarks whose tables have an earlier layout. They go on working until the upgrade or `migrate_modules()`.

pub mod missed_withdrawals;

/// The columns that a benchmark's tables have, named after the release that brought them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Layout {
    V0_2,
    /// Adds joint renewals, and the refresh that a withdrawal saw.
    V0_3,
    /// Adds the monthly deal, failed deals and the count of ambiguous people.
    V0_4,
}

impl Layout {
    /// `has_column` gets the part of a table's name, such as `people`, and a column.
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

/// Columns that release 0.4.0 adds, and what stands for them in older tables.
pub const COLUMNS_SINCE_0_4: [(&str, &str, &str); 3] = [
    ("tried", "tried", "NULL::float8"),
    ("depth", "depth", "NULL::integer"),
    ("deal_in", "deal_in", "NULL::interval"),
];

/// Dates the changed labels in the tables of release 0.2.0.
pub const UPDATE_DATES_WITHOUT_REVIEW: &str = "
UPDATE <groups> SET released_at = oldest FROM (SELECT label, min(released_at) AS oldest FROM <blocks> GROUP BY label) AS block
WHERE label = dimensions AND released_at IS NULL";

/// Tables of release 0.2.0 cannot record a joint renewal.
pub const NONE_DUE: &str =
    "SELECT '{}'::text[] COLLATE \"C\" AS label, now() AS reviewed_at WHERE false";
