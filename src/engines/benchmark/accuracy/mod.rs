//! Tells a benchmark's owner how good its statistics are. `benchmark_accuracy()` compares them with
//! the values that [`truth`] reads. `status()` and a full refresh report the [`flaws`].
//!
//! The comparison decides nothing, because a row that vanished at a certain true error would reveal
//! people's values. Warnings reach logs and monitoring, so they contain no value, group or number
//! of people.

mod flaws;
mod truth;

use super::arithmetic::margin;
use super::brackets;
use super::objects::name::BenchmarkName;
use super::objects::{layout, triggers};
use super::over_view::failure;
use super::reading::read::{self, HiddenReason, PublishedBenchmark};
use crate::attachment::finding::{Finding, Severity};
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::error::{self, ErrorReport};
use crate::pg::catalog::{self, lookup};
use crate::pg::query;
use pgrx::{JsonB, PgLogLevel};
use std::collections::{BTreeMap, BTreeSet};

/// Where the true values are read: from the benchmark's source query, or more cheaply from what the
/// last refresh stored.
#[derive(Clone, Copy, PartialEq)]
pub enum TruthSource {
    Source,
    LastRefresh,
}

/// A row of `benchmark_accuracy()`, which compares one group's published and true statistics.
pub struct GroupAccuracy {
    pub dimensions: JsonB,
    pub people: i64,
    pub covered: f64,
    pub published_average: Option<f64>,
    pub true_average: f64,
    pub published_median: Option<f64>,
    pub true_median: f64,
    pub is_far: bool,
}

pub fn compare(name: &BenchmarkName, basis: TruthSource) -> Vec<GroupAccuracy> {
    name.require_owner();
    PublishedBenchmark::open(name, |benchmark| {
        failure::require_readable(name);
        let published = benchmark.statistics().into_iter();
        let published: BTreeMap<_, _> = published.map(|one| (one.label.clone(), one)).collect();
        // With brackets, a refresh stores no values.
        let truths = if basis == TruthSource::Source || brackets::option::value(name).is_some() {
            truth::from_source(&benchmark)
        } else {
            truth::at_last_refresh(&benchmark)
        };

        let mut groups = Vec::new();
        for (label, values) in truths {
            let people = values.people();
            let statistics = published.get(&label);
            let [average, median, ..] = statistics.map_or([None; 5], |group| group.values);
            let percent_covered = 100 * statistics.map_or(0, |group| group.people) / people;

            let without_noise = values.noise_filter();
            let true_average = without_noise(values.average());
            let tolerance =
                margin::tolerance(true_average, benchmark.max_error, benchmark.rules.step);
            groups.push(GroupAccuracy {
                dimensions: benchmark.object(&label),
                people,
                covered: percent_covered as f64 / 100.0,
                published_average: average,
                true_average,
                published_median: median,
                true_median: without_noise(values.mean((people - 1) / 2..people / 2 + 1)),
                is_far: average.is_some_and(|average| (average - true_average).abs() > tolerance),
            });
        }
        groups
    })
}

/// Raises a WARNING for each flaw, after the full refresh of `refresh_benchmark()` or
/// `benchmark_table()`. The messages use the name `shown`, which differs from `name` for a dry
/// run's temporary benchmark.
pub fn warn(name: &BenchmarkName, shown: &BenchmarkName) {
    let find = |own: PublishedBenchmark| match own.brackets() {
        Some(brackets) if brackets.failure().is_some() => Vec::new(),
        Some(_) => Vec::from_iter(unfit_edges(&own, &shown.view())),
        None => flaws::find(&own, &shown.view()),
    };
    for flaw in PublishedBenchmark::open(name, find) {
        flaw.report(PgLogLevel::WARNING);
    }
}

/// Returns a warning with the remedy if the edges hide most of the averages and medians.
fn unfit_edges(benchmark: &PublishedBenchmark, view: &str) -> Option<ErrorReport> {
    let mut shown = 0;
    let mut beyond = 0;
    let mut too_wide = 0;
    for (_, statistics) in benchmark.all_statistics() {
        match statistics {
            Ok(group) => {
                let numbers = group.values[..2].iter().flatten().count();
                shown += numbers;
                if group
                    .brackets
                    .is_some_and(|one| one.has_people_beyond_edges())
                {
                    beyond += 2 - numbers;
                } else {
                    too_wide += 2 - numbers;
                }
            }
            Err(HiddenReason::BeyondEdges) => beyond += 2,
            Err(HiddenReason::WideBrackets) => too_wide += 2,
            Err(_) => (),
        }
    }

    if beyond + too_wide <= shown {
        None
    } else if beyond > too_wide {
        Some(error::brackets::mostly_beyond_edges(view))
    } else {
        Some(error::brackets::mostly_too_wide(view))
    }
}

/// Runs the check `benchmark_accuracy` of `status()`, with one result for each of the current
/// user's benchmarks.
pub fn findings() -> Vec<Finding> {
    let mut names: BTreeSet<_> = triggers::benchmarks().into_iter().collect();
    names.retain(|name| {
        name.oid("benchmark").is_some()
            && name.oid("").and_then(lookup::owner) == Some(catalog::current_user())
    });
    guard::each(&names, |name| {
        if !layout::is_usable(name) {
            let view = name.view();
            let message = error::benchmark::needs_migration(&view)
                .message()
                .to_owned();
            let literal = catalog::quote_literal(&view);
            let refresh = format!("SELECT community_core.refresh_benchmark({literal})");
            let finding = Finding::new(Severity::Error, view, message).with_value(1);
            return Some(finding.with_fix(Fix::repair("to migrate them", refresh)));
        }
        PublishedBenchmark::open(name, |benchmark| Vec::from_iter(finding(&benchmark))).pop()
    })
}

fn finding(benchmark: &PublishedBenchmark) -> Option<Finding> {
    let (view, _, category, _, refreshed_at) = read::listed(&benchmark.name)?;
    let (severity, flaws) = match benchmark.brackets() {
        Some(brackets) => match brackets.failure() {
            Some(failure) => (Severity::Error, vec![failure]),
            None => (
                Severity::Warn,
                Vec::from_iter(unfit_edges(benchmark, &view)),
            ),
        },
        None => (Severity::Warn, flaws::find(benchmark, &view)),
    };
    if !flaws.is_empty() {
        // The remedies reveal data or exclude people for 30 days. So offer them as advice, and not
        // as SQL that runs when a user pastes the hint.
        let remedies = flaws.iter().filter_map(|flaw| flaw.hint()).map(Fix::advice);
        let messages: Vec<_> = flaws.iter().map(|flaw| flaw.message()).collect();
        let finding = Finding::new(severity, view, messages.join("; "));
        return Some(finding.with_value(flaws.len() as i64).with_fixes(remedies));
    }

    let detail = if brackets::option::value(&benchmark.name).is_some() {
        "publishes brackets, which it computes at each read".to_owned()
    } else if !benchmark.statistics().is_empty() {
        "publishes the groups whose margin of error is within max_error".to_owned()
    } else if refreshed_at.is_none() {
        "publishes nothing before its first refresh".to_owned()
    } else if !query::is_true(&benchmark.sql("SELECT EXISTS (TABLE <groups>)"), &[]) {
        format!(
            "publishes nothing, because no person has both a value and a consent in the category \"{category}\""
        )
    } else {
        let literal = catalog::quote_literal(&view);
        format!(
            "publishes nothing, and benchmark_coverage({literal}) has the reason for each group"
        )
    };
    Some(Finding::new(Severity::Ok, view, detail).with_value(0))
}
