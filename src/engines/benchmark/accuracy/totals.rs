//! Finds the wrong totals of a benchmark, and the cause of each. A *total* is the published average
//! of all people, or of one series such as a survey question. It is wrong if its relative error
//! exceeds the option `max_error`.
//!
//! `status()` does not read the source query, so it misses the values outside the *range* from
//! `minimum` to `maximum`. Each full refresh therefore checks the totals too, and stores a
//! *verdict* for those that `status()` would judge differently. A verdict contains nobody's value.

use super::tolerance::relative_error;
use super::truth::{self, Truth, Truths};
use crate::attachment::daily::DailyCheck;
use crate::attachment::table::Table;
use crate::engines::benchmark::arithmetic::statistics::{Histogram, round};
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::options;
use crate::engines::benchmark::publish::scan::OutsideRange;
use crate::engines::benchmark::reading::read::{GroupStatistics, LabelTexts, PublishedBenchmark};
use crate::error;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::PgLogLevel;
use serde::{Deserialize, Serialize};
use std::cell::LazyCell;
use std::collections::BTreeMap;

/// Stores the verdicts in `community_state.daily_check`. It runs nothing itself, because the check
/// `benchmark_in_full` already runs a full refresh daily.
pub static VERDICTS: DailyCheck = DailyCheck {
    name: "benchmark_totals",
    subjects: Vec::new,
    run: |_| (),
};

/// Averages the exact values at the last refresh for each series, over only those people whom the
/// published total includes.
const OF_PUBLISHED: &str = "
WITH withdrawn AS (TABLE <withdrawn>), <hidden>
SELECT dimensions[<series>], avg(value) FROM <people> AS person
WHERE block IS NOT NULL AND NOT EXISTS (SELECT FROM hidden WHERE block = person.block) GROUP BY 1";

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ErrorCause {
    OutsideRange,
    LeftOut,
    Rounding,
    Outdated,
}

impl ErrorCause {
    pub fn text(self) -> &'static str {
        match self {
            ErrorCause::OutsideRange => "values are outside the range",
            ErrorCause::LeftOut => "people are left out",
            ErrorCause::Rounding => "the rounding is too coarse",
            ErrorCause::Outdated => "values are outdated",
        }
    }

    pub fn remedy(self) -> &'static str {
        match self {
            ErrorCause::OutsideRange => {
                "Correct the values or widen the range, and then run a full refresh. A range with another rounding step starts a cooldown."
            }
            ErrorCause::LeftOut => {
                "Read the reason in benchmark_coverage: wait for a cooldown to end, cap outliers, or use fewer dimensions for small groups. \
                 The option min_coverage suppresses such a total."
            }
            ErrorCause::Rounding => {
                "Set minimum and maximum closer to the values, which starts a cooldown."
            }
            ErrorCause::Outdated => "Wait until enough people have changed for a renewal.",
        }
    }
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct WrongTotal {
    pub cause: ErrorCause,
    /// The total's relative error in thousandths, rounded up. It lets `status()` ignore a stored
    /// verdict once `max_error` is raised to that value.
    permille: u32,
}

/// What a refresh has learned from reading the whole source, so that it need not be read again.
pub struct SourceFacts {
    pub outside: OutsideRange,
    /// The exact values of all people, after the first build of a benchmark without series.
    pub values: Option<Histogram>,
}

impl From<OutsideRange> for SourceFacts {
    fn from(outside: OutsideRange) -> SourceFacts {
        SourceFacts {
            outside,
            values: None,
        }
    }
}

pub type WrongTotals = BTreeMap<LabelTexts, WrongTotal>;
pub type Published = BTreeMap<LabelTexts, GroupStatistics>;
/// The totals that `status()` would misjudge, each with its verdict. `None` means that the total is
/// correct, although `status()` would report it.
type Verdicts = Vec<(LabelTexts, Option<WrongTotal>)>;

pub fn published(benchmark: &PublishedBenchmark) -> Published {
    let statistics = benchmark.statistics().into_iter();
    statistics
        .map(|group| (group.label.clone(), group))
        .collect()
}

/// Returns the totals whose error exceeds `max_error`. An unpublished total has an error of 100 %
/// if enough values for a statistic (k) are outside the range.
pub fn judge(
    benchmark: &PublishedBenchmark,
    published: &Published,
    truths: &Truths,
) -> WrongTotals {
    let rules = benchmark.rules;
    let max_error = options::max_error(&benchmark.name);
    let of_published = LazyCell::new(|| {
        let mut averages = BTreeMap::<Option<String>, f64>::new();
        query::for_each(&benchmark.sql(OF_PUBLISHED), &[], |row| {
            averages.insert(row.text(1), row.value(2));
        });
        averages
    });

    let mut wrong = WrongTotals::new();
    for (label, truth) in truths {
        if benchmark.depth(label) > 0 {
            continue;
        }
        let average = published.get(label).and_then(|total| total.values[0]);
        let error = match average {
            Some(average) => relative_error(average, truth, rules),
            None if truth.outside.len() as i64 >= rules.k => 1.0,
            None => 0.0,
        };

        if error > max_error {
            let cause = average.map_or(ErrorCause::OutsideRange, |average| {
                let current = of_published.get(label.first().unwrap_or(&None));
                main_cause(truth, *current.unwrap_or(&average), average, rules.step)
            });
            let permille = (1000.0 * error).ceil() as u32;
            wrong.insert(label.clone(), WrongTotal { cause, permille });
        }
    }
    wrong
}

/// Returns the cause of the largest of four steps that lead from the true average to `published`:
///
/// 1. dropping the values outside the range;
/// 2. dropping the unpublished people, which gives the average `of_published`;
/// 3. rounding that average;
/// 4. using the published people's outdated values instead of their current ones.
fn main_cause(truth: &Truth, of_published: f64, published: f64, step: Option<f64>) -> ErrorCause {
    let latest = truth.latest().average();
    let in_range = truth.in_range.average();
    let rounded = round(of_published, step);
    let mut parts = [
        (ErrorCause::OutsideRange, latest - in_range),
        (ErrorCause::LeftOut, in_range - of_published),
        (ErrorCause::Rounding, of_published - rounded),
        (ErrorCause::Outdated, rounded - published),
    ];
    parts.sort_by(|a, b| b.1.abs().total_cmp(&a.1.abs()));
    parts[0].0
}

/// Corrects `wrong`, which was computed without reading the source: adds the totals that a stored
/// verdict found wrong, and removes those that it found within `max_error`.
pub fn apply_verdicts(name: &BenchmarkName, wrong: &mut WrongTotals) {
    let max_error = options::max_error(name);
    for (label, verdict) in stored(name) {
        match verdict {
            Some(total) if f64::from(total.permille) / 1000.0 > max_error => {
                wrong.insert(label, total)
            }
            _ => wrong.remove(&label),
        };
    }
}

/// Computes and stores the verdicts at the end of a full refresh. An error, as from a source that
/// fails for a row outside the range, becomes a warning and does not stop the refresh. A
/// cancellation, lock timeout or deadlock does.
pub fn store_verdicts(name: &BenchmarkName, facts: SourceFacts) {
    let found = attempt_unless_locked(|| {
        PublishedBenchmark::open(name, |benchmark| verdicts(benchmark, facts))
    });
    match (found, view(name)) {
        (Ok(found), Some(view)) if found != stored(name) => VERDICTS.store_finding(&view, &found),
        (Ok(_), _) => (),
        (Err(reason), _) => {
            error::benchmark::unchecked_totals(&name.view(), &reason).report(PgLogLevel::WARNING);
        }
    }
}

fn verdicts(benchmark: PublishedBenchmark, facts: SourceFacts) -> Verdicts {
    // If no value is outside the range, `status()` needs no verdicts for a small benchmark, whose
    // exact values it reads itself.
    if facts.outside == OutsideRange::Absent && truth::is_small(&benchmark) {
        return Verdicts::new();
    }

    let published = published(&benchmark);
    let truths = true_totals(&benchmark, &published, facts);
    let exact = judge(&benchmark, &published, &truths);
    let quick = judge(&benchmark, &published, &truth::at_last_refresh(&benchmark));
    let mut verdicts = Verdicts::new();
    for label in truths.into_keys() {
        let verdict = exact.get(&label).copied();
        if verdict.map(|total| total.cause) != quick.get(&label).map(|total| total.cause) {
            verdicts.push((label, verdict));
        }
    }
    verdicts
}

/// Returns the true values of the totals, in as much detail as [`judge`] needs.
fn true_totals(
    benchmark: &PublishedBenchmark,
    published: &Published,
    facts: SourceFacts,
) -> Truths {
    // On most days, the averages alone show that each total is right.
    if facts.values.is_none() && facts.outside == OutsideRange::Absent {
        let averages = truth::average_totals(benchmark);
        if judge(benchmark, published, &averages).is_empty() {
            return averages;
        }
    }

    let truths = match facts.values {
        Some(values) => truth::of_total(benchmark, values),
        None => truth::exact_totals(benchmark),
    };
    match facts.outside {
        OutsideRange::Possible => truth::with_outside(benchmark, truths),
        OutsideRange::Absent => truths,
    }
}

fn stored(name: &BenchmarkName) -> Verdicts {
    let found = view(name).and_then(|view| VERDICTS.finding(&view));
    found.unwrap_or_default()
}

fn view(name: &BenchmarkName) -> Option<Table> {
    Table::of(name.oid("")?)
}
