//! Compares the published statistics with the true ones, for `benchmark_accuracy()`, `status()` and
//! a full refresh.
//!
//! [`truth`] reads people's values, and [`tolerance`] measures the difference of one average. A
//! *total*, the average over all groups, has a stricter limit than a group, and [`totals`] also
//! finds the cause of a wrong one. [`flaws`] finds the problems that these tolerances miss, such as
//! coarse rounding. Warnings reach logs and monitoring, so they contain no value, group or number
//! of people, unless they quote an error of the source query.

mod flaws;
mod tolerance;
pub mod totals;
mod truth;

use super::brackets;
use super::objects::name::BenchmarkName;
use super::objects::options;
use super::objects::triggers;
use super::reading::read::{self, PublishedBenchmark};
use crate::attachment::finding::{Finding, Severity};
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::error;
use crate::pg::catalog::{self, lookup};
use flaws::Flaw;
use pgrx::pg_sys::panic::ErrorReport;
use pgrx::{JsonB, PgLogLevel};
use std::collections::BTreeSet;
use totals::ErrorCause;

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
    /// The number of dimensions that the group specifies: 0 for a total, and 2 for nurses in Oslo.
    depth: usize,
}

#[derive(Default)]
pub struct Accuracy {
    pub groups: Vec<GroupAccuracy>,
    /// The main cause, such as outdated values, for each total that is wrong, or is missing while k
    /// values are outside the range.
    causes: Vec<ErrorCause>,
    flaws: Vec<Flaw>,
}

impl Accuracy {
    pub fn of(name: &BenchmarkName, basis: TruthSource) -> Accuracy {
        name.require_owner();
        let mut found =
            PublishedBenchmark::open(name, |benchmark| vec![compare(&benchmark, basis)]);
        found.pop().unwrap_or_default()
    }
}

/// Raises a WARNING for each cause of a wrong total and for each flaw, after the full refresh of
/// `refresh_benchmark()` or `benchmark_table()`. The messages use the name `shown`, which differs
/// from `name` for a dry run's temporary benchmark.
pub fn warn(name: &BenchmarkName, shown: &BenchmarkName) {
    // The causes and flaws are those of blocks.
    if brackets::option::value(name).is_some() {
        if let Some(Ok(1..)) = cut_off_groups(name) {
            error::brackets::cut_off(&shown.view()).report(PgLogLevel::WARNING);
        }
        return;
    }
    let Accuracy { causes, flaws, .. } = Accuracy::of(name, TruthSource::LastRefresh);
    for cause in causes.iter().collect::<BTreeSet<_>>() {
        error::benchmark::wrong_total(&shown.view(), cause.text(), cause.remedy())
            .report(PgLogLevel::WARNING);
    }
    for flaw in flaws {
        flaw.warning(shown).report(PgLogLevel::WARNING);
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
    guard::each(&names, finding)
}

/// Reads the source of a benchmark with the option `brackets`, as each of its readers does.
fn cut_off_groups(name: &BenchmarkName) -> Option<Result<i64, ErrorReport>> {
    let count = |benchmark: PublishedBenchmark| Some(benchmark.brackets()?.cut_off_groups());
    PublishedBenchmark::open(name, |benchmark| vec![count(benchmark)]).pop()?
}

fn finding_of_brackets(name: &BenchmarkName) -> Option<Finding> {
    let view = name.view();
    let (severity, groups, report) = match cut_off_groups(name)? {
        Ok(0) => {
            let detail = "publishes brackets, which it computes at each read";
            return Some(Finding::new(Severity::Ok, view, detail).with_value(0));
        }
        Ok(groups) => (Severity::Warn, groups, error::brackets::cut_off(&view)),
        Err(failure) => (Severity::Error, 1, failure),
    };
    let finding = Finding::new(severity, view, report.message())
        .with_heading("The statistics of a benchmark are misleading or missing.");
    Some(
        finding
            .with_value(groups)
            .with_fixes(report.hint().map(Fix::advice)),
    )
}

fn finding(name: &BenchmarkName) -> Option<Finding> {
    if brackets::option::value(name).is_some() {
        return finding_of_brackets(name);
    }

    let (view, _, category, _, refreshed_at) = read::listed(name)?;
    let accuracy = Accuracy::of(name, TruthSource::LastRefresh);
    let literal = catalog::quote_literal(&view);
    let groups = &accuracy.groups;
    // Do not report a group of several dimensions with fewer than 100 people, such as the nurses of
    // Oslo, because its average often differs by chance.
    let is_reported =
        |group: &&GroupAccuracy| group.is_far && (group.people >= 100 || group.depth <= 1);
    let far = groups.iter().filter(is_reported).count();

    // The remedies for flaws reveal data or exclude people for 30 days. So offer them as advice,
    // and not as SQL that runs when a user pastes the hint.
    let flaws: Vec<_> = accuracy
        .flaws
        .iter()
        .map(|flaw| flaw.warning(name))
        .collect();
    let remedies = flaws.iter().filter_map(|flaw| flaw.hint()).map(Fix::advice);
    if far == 0 && accuracy.causes.is_empty() {
        if !flaws.is_empty() {
            let messages: Vec<_> = flaws.iter().map(|flaw| flaw.message()).collect();
            let finding = Finding::warning(view, messages.join("; "))
                .with_heading("The statistics of a benchmark are misleading or missing.");
            return Some(finding.with_value(flaws.len() as i64).with_fixes(remedies));
        }

        let detail = if groups.iter().any(|group| group.published_average.is_some()) {
            "the published averages are near the true ones".to_owned()
        } else if refreshed_at.is_none() {
            "publishes nothing before its first refresh".to_owned()
        } else if groups.is_empty() {
            format!(
                "publishes nothing, because no person has both a value and a consent in the category \"{category}\""
            )
        } else {
            format!(
                "publishes nothing, and benchmark_coverage({literal}) has the reason for each group"
            )
        };
        return Some(Finding::new(Severity::Ok, view, detail).with_value(0));
    }

    let (detail, rows) = if far > 0 {
        ("a published average is far from the true one", "is_far")
    } else {
        (
            "a total is missing, and values are outside the range",
            "published_average IS NULL",
        )
    };
    let mut fixes = vec![Fix::repair(
        "to compare the published averages with the true ones",
        format!("SELECT * FROM community_core.benchmark_accuracy({literal}) WHERE {rows}"),
    )];
    for cause in accuracy.causes.iter().collect::<BTreeSet<_>>() {
        let text = cause.text();
        let remedy = cause.remedy();
        fixes.push(Fix::advice(format!(
            "A total is wrong or missing, because {text}. {remedy}"
        )));
    }
    fixes.extend(remedies);
    fixes.push(Fix::advice(
        "To accept the difference, raise the option max_error with set_option.",
    ));

    let count = far.max(accuracy.causes.len()) as i64;
    Some(
        Finding::warning(view, detail)
            .with_value(count)
            .with_fixes(fixes),
    )
}

fn compare(benchmark: &PublishedBenchmark, basis: TruthSource) -> Accuracy {
    let rules = benchmark.rules;
    let max_error = options::max_error(&benchmark.name);
    let published = totals::published(benchmark);
    // With brackets, a refresh stores no values.
    let basis = match brackets::option::value(&benchmark.name) {
        Some(_) => TruthSource::Source,
        None => basis,
    };
    let truths = match basis {
        TruthSource::Source => truth::from_source(benchmark),
        TruthSource::LastRefresh => truth::at_last_refresh(benchmark),
    };

    let mut wrong_totals = totals::judge(benchmark, &published, &truths);
    if basis == TruthSource::LastRefresh {
        totals::apply_verdicts(&benchmark.name, &mut wrong_totals);
    }
    let flaws = flaws::find(benchmark, &published, &truths);

    let mut groups = Vec::new();
    for (label, truth) in truths {
        let latest = truth.latest();
        let people = latest.people();
        let depth = benchmark.depth(&label);
        if people <= 0 {
            continue;
        }

        let statistics = published.get(&label);
        let [average, median, ..] = statistics.map_or([None; 5], |group| group.values);
        let percent_covered = 100 * statistics.map_or(0, |group| group.people) / people;
        let is_far = |average| {
            if depth == 0 {
                return wrong_totals.contains_key(&label);
            }
            tolerance::exceeds_group_tolerance(average, &truth.in_range, rules)
                && tolerance::relative_error(average, &truth, rules) > max_error
        };

        let without_noise = latest.noise_filter();
        groups.push(GroupAccuracy {
            dimensions: benchmark.object(&label),
            people,
            covered: percent_covered as f64 / 100.0,
            published_average: average,
            true_average: without_noise(latest.average()),
            published_median: median,
            true_median: without_noise(latest.mean((people - 1) / 2..people / 2 + 1)),
            is_far: average.is_some_and(is_far),
            depth,
        });
    }

    let causes = wrong_totals.values().map(|total| total.cause).collect();
    Accuracy {
        groups,
        causes,
        flaws,
    }
}
