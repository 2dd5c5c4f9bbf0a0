//! Finds the problems of blocks that no hidden row solves: a benchmark that shows nothing, and a
//! rounding that conceals how the values differ.

use crate::engines::benchmark::arithmetic::margin::DEFAULT_MAX_ERROR;
use crate::engines::benchmark::arithmetic::statistics::Histogram;
use crate::engines::benchmark::objects::buckets;
use crate::engines::benchmark::reading::read::PublishedBenchmark;
use crate::error::ErrorReport;
use crate::error::benchmark as errors;
use crate::pg::query::{self, Record};
use std::cell::LazyCell;
use std::collections::BTreeMap;

/// Tells whether a benchmark without statistics has enough people for some. For each series, such
/// as a survey question, it checks that at least $1 were outside the 30-day cooldown after a
/// suppression, as of the last refresh. Members of blocks do not count while any withdrawal is
/// pending, because the next refresh may suppress their block.
const HAS_AVAILABLE_PEOPLE: &str = "
SELECT count(*) >= $1 FROM <people>
WHERE rests_until <= (SELECT refreshed_at FROM <benchmark>)
  AND (block IS NULL OR NOT EXISTS (TABLE <withdrawn>))
GROUP BY dimensions[<series>]";

/// Counts the people of each series by their exact value.
const EXACT: &str = "SELECT <series_name>::text, value, count(*) FROM <people> GROUP BY 1, 2";

/// Returns a warning for each problem. The messages call the benchmark `shown`.
pub fn find(benchmark: &PublishedBenchmark, shown: &str) -> Vec<ErrorReport> {
    let mut flaws = Vec::new();
    let enough = 10 * benchmark.rules.k;
    if benchmark.statistics().is_empty()
        && !benchmark.has_outdated_consents()
        && query::is_true(&benchmark.sql(HAS_AVAILABLE_PEOPLE), &[enough.into()])
    {
        flaws.push(errors::nothing_published(shown));
    }
    if benchmark.max_error <= DEFAULT_MAX_ERROR && is_too_coarse(benchmark) {
        flaws.push(errors::coarse_rounding(shown));
    }
    flaws
}

/// Checks whether the standard deviation of all values of a series, such as a survey question, is
/// less than one rounding step, as for birth years that are all rounded to 2000. Unpublished series
/// count too, because equal rounded values may be the reason why they are hidden. False for values
/// that are fewer than k, are exactly equal, or span 100 steps.
fn is_too_coarse(benchmark: &PublishedBenchmark) -> bool {
    let name = &benchmark.name;
    let read = |row: &Record| (row.text(1), row.value(2), row.value(3));
    let step = |values: &Histogram| benchmark.rules.step.unwrap_or(values.two_digit_step());

    // If the standard deviation of the rounded values exceeds two steps, the rounding is fine
    // enough. Read all people only otherwise.
    let exact = LazyCell::new(|| by_series(name.rows(EXACT, &[], read)));
    let rounded = buckets::by_series(name);
    rounded.iter().any(|(series, rounded)| {
        rounded.people() >= benchmark.rules.k
            && rounded.deviation() <= 2.0 * step(rounded)
            && exact
                .get(series)
                .is_some_and(|values| values.is_blurred_by(step(values)))
    })
}

fn by_series(rows: Vec<(Option<String>, f64, i64)>) -> BTreeMap<Option<String>, Histogram> {
    let mut bins: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (series, value, people) in rows {
        bins.entry(series).or_default().push((value, people));
    }
    let bins = bins.into_iter();
    bins.map(|(series, bins)| (series, Histogram::new(bins)))
        .collect()
}
