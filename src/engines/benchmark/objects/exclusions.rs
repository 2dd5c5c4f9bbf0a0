//! The column `exclusions` of `<name>_benchmark`, which counts the consenting people whose latest
//! value the last refresh could not use. `publish::excluded` writes it.

use super::layout;
use super::name::BenchmarkName;
use serde::Deserialize;

#[derive(Deserialize)]
pub struct Exclusions {
    pub outside: Vec<OutsideRange>,
    /// The number of people who have different values in several rows with their latest time.
    pub tied: i64,
}

/// Counts the people with the same dimension values whose latest value is unusable.
#[derive(Deserialize)]
pub struct OutsideRange {
    pub dimensions: Vec<Option<String>>,
    /// Those whose latest value is outside the range.
    pub people: i64,
    /// Those who have no row in `<name>_people`, because they are tied or have no earlier value
    /// within the range.
    pub unlisted: i64,
}

impl Exclusions {
    /// Returns `None` until a refresh has filled the column, together with the columns `drifts` and
    /// `drift_counts` of `<name>_groups`.
    pub fn of(name: &BenchmarkName) -> Option<Exclusions> {
        if !layout::is_current(name) {
            return None;
        }
        let mut stored = name.rows("SELECT exclusions FROM <benchmark>", &[], |row| row.text(1));
        serde_json::from_str(&stored.pop()??).ok()
    }
}
