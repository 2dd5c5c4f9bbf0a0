//! Finds misleading or missing statistics that the comparison of published and true averages would
//! accept, such as a mistyped salary that is still published after its correction.
//!
//! A *block* is a fixed set of at least k people who are published and suppressed together. A
//! block's *label* is the dimension values that its members share, such as `{Oslo,NULL}` for Oslo
//! and any job. In `<name>_people`, `bucket` is a person's current rounded value, and `released`
//! the published one.

use super::totals::Published;
use super::truth::{self, Truths};
use crate::engines::benchmark::arithmetic::statistics::Histogram;
use crate::engines::benchmark::changes::hidden;
use crate::engines::benchmark::objects::name::{BenchmarkName, fill_placeholder};
use crate::engines::benchmark::objects::options;
use crate::engines::benchmark::reading::read::PublishedBenchmark;
use crate::error::benchmark as errors;
use crate::pg::query::{self, Record};
use pgrx::pg_sys::panic::ErrorReport;
use std::cell::LazyCell;
use std::iter::zip;

/// True if a person's current and published values differ at least threefold, or in their signs.
const THREEFOLD: &str =
    "bucket <> released AND abs(bucket - released) >= 2 * least(abs(bucket), abs(released))";

/// Finds the people whose current and published values differ at least threefold, and returns their
/// blocks and differences, in one row per label. Skips the blocks that readers no longer see
/// because a member has withdrawn.
const LARGE_CHANGES: &str = "
WITH withdrawn AS (TABLE <withdrawn>), <hidden>
SELECT (SELECT label FROM <blocks> WHERE block = person.block), array_agg(block), array_agg(bucket - released)
FROM <people> AS person WHERE <threefold> AND block NOT IN (TABLE hidden) GROUP BY 1";

/// Tells whether a benchmark without statistics has enough people for some. For each series, such
/// as a survey question, it checks that at least $1 were outside the 30-day cooldown after a
/// suppression, as of the last refresh. Members of blocks do not count while any withdrawal is
/// pending, because the next refresh may suppress their block.
const HAS_AVAILABLE_PEOPLE: &str = "
SELECT count(*) >= $1 FROM <people>
WHERE rests_until <= (SELECT refreshed_at FROM <benchmark>)
  AND (block IS NULL OR NOT EXISTS (TABLE <withdrawn>))
GROUP BY dimensions[<series>]";

/// The hint for an unpublished large change lists at most this many block numbers.
const MOST_LISTED: usize = 20;

pub enum Flaw {
    /// The numbers of the blocks in which one person's published value is so far from the current
    /// one that it alone distorts an average.
    UnpublishedChange(Vec<i32>),
    NothingPublished,
    CoarseRounding,
}

impl Flaw {
    pub fn warning(&self, name: &BenchmarkName) -> ErrorReport {
        let view = name.view();
        match self {
            Flaw::UnpublishedChange(blocks) => {
                let people = name.sql("<people>");
                let search = format!(
                    "SELECT subject FROM {people} WHERE block = ANY (ARRAY{blocks:?}) AND {THREEFOLD}"
                );
                errors::unpublished_change(&view, &search)
            }
            Flaw::NothingPublished => errors::nothing_published(&view),
            Flaw::CoarseRounding => errors::coarse_rounding(&view),
        }
    }
}

pub fn find(benchmark: &PublishedBenchmark, published: &Published, truths: &Truths) -> Vec<Flaw> {
    let mut flaws = Vec::new();
    let enough = 10 * benchmark.rules.k;
    if published.is_empty()
        && query::is_true(&benchmark.sql(HAS_AVAILABLE_PEOPLE), &[enough.into()])
    {
        flaws.push(Flaw::NothingPublished);
    }

    let max_error = options::max_error(&benchmark.name);
    if benchmark.rules.step.is_none() {
        let blocks = distorting_blocks(benchmark, published, max_error.max(0.1));
        if !blocks.is_empty() {
            flaws.push(Flaw::UnpublishedChange(blocks));
        }
    }
    if max_error <= options::DEFAULT_MAX_ERROR && is_too_coarse(benchmark, truths) {
        flaws.push(Flaw::CoarseRounding);
    }
    flaws
}

/// Returns up to [`MOST_LISTED`] blocks in which one person's unpublished, at least threefold
/// change would move a group's average by more than the fraction `tolerance`.
fn distorting_blocks(
    benchmark: &PublishedBenchmark,
    published: &Published,
    tolerance: f64,
) -> Vec<i32> {
    let name = &benchmark.name;
    let query = hidden::expand(
        name,
        &fill_placeholder(LARGE_CHANGES, "threefold", THREEFOLD),
    );
    let read = |row: &Record| (row.value(1), row.numbers::<i32>(2), row.numbers::<f64>(3));

    let mut found = Vec::new();
    for (label, blocks, changes) in name.indexed_rows(&query, &[], read) {
        let groups = benchmark.groups_of(&label);
        for group in groups.iter().filter_map(|group| published.get(group)) {
            for (block, change) in zip(&blocks, &changes) {
                if change.abs() > tolerance * group.sum.abs().min((group.sum + change).abs()) {
                    found.push(*block);
                }
            }
        }
    }

    found.sort_unstable();
    found.dedup();
    found.truncate(MOST_LISTED);
    found
}

/// Checks whether the standard deviation of all values of a series, such as a survey question, is
/// less than one rounding step, as for birth years that are all rounded to 2000. Unpublished series
/// count too, because equal rounded values may be the reason why they are hidden. False for values
/// that are fewer than k, are exactly equal, or span 100 steps.
fn is_too_coarse(benchmark: &PublishedBenchmark, truths: &Truths) -> bool {
    let step = |values: &Histogram| benchmark.rules.step.unwrap_or(values.two_digit_step());
    // In a large benchmark, `truths` may have rounded values. If their standard deviation exceeds
    // two steps, the rounding is fine enough. Read the exact values only otherwise.
    let exact = LazyCell::new(|| truth::exact_totals(benchmark));
    truths.iter().any(|(label, truth)| {
        let rounded = &truth.in_range;
        if benchmark.depth(label) > 0
            || rounded.people() < benchmark.rules.k
            || rounded.deviation() > 2.0 * step(rounded)
        {
            return false;
        }
        let values = exact.get(label).map(|truth| &truth.in_range);
        values.is_some_and(|values| values.is_blurred_by(step(values)))
    })
}
