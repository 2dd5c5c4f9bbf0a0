//! Reads the published statistics. A reader needs SELECT on the benchmark's view; the tables are
//! read as their owner.
//!
//! A *group* is a row of the view, which is shown only if its margin of error is small enough.

use super::brackets::{BracketRules, groups as groups_in_brackets};
use super::group::JudgedGroup;
pub use super::group::{GroupStatistics, HiddenReason};
use super::sums::{self, LabelTexts};
use crate::engines::benchmark::arithmetic::margin;
use crate::engines::benchmark::arithmetic::statistics::{QUANTILES, Rules, round};
use crate::engines::benchmark::brackets::{self, source::SourceBrackets};
use crate::engines::benchmark::changes::{hidden, pending};
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::{layout, options, triggers};
use crate::engines::benchmark::over_view::failure;
use crate::engines::benchmark::setup::{definition, series, unwatched};
use crate::pg::catalog;
use crate::pg::query::{self, Record};
use crate::{error, settings};
use pgrx::JsonB;
use pgrx::prelude::*;
use std::cell::OnceCell;
use std::collections::BTreeSet;

pub struct PublishedBenchmark {
    pub name: BenchmarkName,
    /// The column name for each element of a label, such as `series`, `city` and `job`.
    pub columns: Vec<String>,
    pub has_series: bool,
    pub rules: Rules,
    pub shows_unanimous: bool,
    min_coverage: f64,
    pub max_error: f64,
    /// The last refresh is more than two days old.
    is_overdue: bool,
    /// The option `brackets`. If it is set, there are no blocks, and readers get brackets instead.
    edges: Option<String>,
    brackets: OnceCell<SourceBrackets>,
}

impl PublishedBenchmark {
    /// Reads the definition, and runs `work` as the benchmark's owner. Returns no rows if
    /// `<name>_source` was dropped, or if `<name>_benchmark` is missing or empty. The same holds
    /// if a changed comparison may include people who have refused.
    pub fn open<T>(
        name: &BenchmarkName,
        work: impl FnOnce(PublishedBenchmark) -> Vec<T>,
    ) -> Vec<T> {
        if !name.is_complete() || name.changed_comparison().is_some() {
            return Vec::new();
        }

        if !layout::is_usable(name) {
            error::raise(error::benchmark::needs_migration(&name.view()));
        }

        pending::check_before_reading(name);
        name.owner_switch().run(|| {
            let definition = format!(
                "SELECT dimensions, <k>, band::bigint, step, {} FROM <benchmark>",
                unwatched::IS_OVERDUE
            );
            let has_series = name.has_series();
            let shows_unanimous = options::shows_unanimous(name);
            let min_coverage = options::min_coverage(name);
            let max_error = options::max_error(name);
            let edges = brackets::option::value(name);
            let series =
                has_series.then(|| options::period(name).unwrap_or(series::COLUMN.to_owned()));
            let mut found = name.rows(&definition, &[], |row| PublishedBenchmark {
                name: name.clone(),
                columns: series
                    .iter()
                    .cloned()
                    .chain(row.value::<Vec<String>>(1))
                    .collect(),
                has_series,
                shows_unanimous,
                min_coverage,
                max_error,
                is_overdue: row.value(5),
                edges: edges.clone(),
                brackets: OnceCell::new(),
                rules: Rules {
                    k: row.value(2),
                    band: row.value(3),
                    step: row.get(4),
                },
            });
            found.pop().map(work).unwrap_or_default()
        })
    }

    pub fn brackets(&self) -> Option<&SourceBrackets> {
        let edges = self.edges.as_ref()?;
        Some(
            self.brackets
                .get_or_init(|| SourceBrackets::of(&self.name, edges)),
        )
    }

    pub fn sql(&self, statement: &str) -> String {
        if statement.contains("<hidden>") {
            return self.name.sql(&hidden::expand(&self.name, statement));
        }
        self.name.sql(statement)
    }

    /// Returns the published groups, those with the most dimensions first.
    pub fn statistics(&self) -> Vec<GroupStatistics> {
        let all = self.all_statistics().into_iter();
        all.filter_map(|(_, statistics)| statistics.ok()).collect()
    }

    /// Returns each group with at least k published people, with its statistics or the reason for
    /// not showing them. Groups with more dimensions come first.
    pub fn all_statistics(&self) -> Vec<(LabelTexts, Result<GroupStatistics, HiddenReason>)> {
        let groups = match self.brackets() {
            Some(brackets) => {
                let rules = BracketRules {
                    k: self.rules.k,
                    min_coverage: self.min_coverage,
                    has_range: self.rules.step.is_some(),
                    has_series: self.has_series,
                };
                groups_in_brackets(brackets, &rules)
            }
            None => self.statistics_of_blocks(),
        };

        let mut statistics = Vec::new();
        for (mut group, hidden) in groups {
            group.contributors = group.people / self.rules.band * self.rules.band;
            statistics.push((group.label.clone(), hidden.map_or(Ok(group), Err)));
        }
        statistics.sort_by(|(a, _), (b, _)| (self.depth(b), a).cmp(&(self.depth(a), b)));
        statistics
    }

    /// Checks whether nothing may be shown until a refresh has read the consents again.
    pub fn has_outdated_consents(&self) -> bool {
        self.is_overdue && unwatched::consent_can_end_unseen(&self.name)
    }

    fn has_low_coverage(&self, people: i64, missing: i64) -> bool {
        (people as f64 / (people + missing) as f64) < self.min_coverage
    }

    fn statistics_of_blocks(&self) -> Vec<JudgedGroup> {
        let Rules { k, step, .. } = self.rules;
        let has_outdated_consents = self.has_outdated_consents();
        let judge = |(label, sum): (LabelTexts, sums::Sum)| {
            let histogram = sum.histogram;
            let people = histogram.people();
            if people < k {
                return None;
            }

            let without_noise = histogram.noise_filter();
            let rounded = |value: f64| round(without_noise(value), step);
            let average = rounded(f64::try_from(sum.total? / people).ok()?);
            let [median, p25, p75, p90] =
                QUANTILES.map(|at| histogram.quantile(at, k).map(rounded));

            let missing = (sum.omissions.people - people).max(0);
            let tolerance = margin::tolerance(average, self.max_error, step);
            let hidden = if sum.is_withheld {
                Some(HiddenReason::Withheld)
            } else if has_outdated_consents {
                Some(HiddenReason::Overdue)
            } else if histogram.is_unanimous() && !self.shows_unanimous {
                Some(HiddenReason::Unanimous)
            } else if self.has_low_coverage(people, missing) {
                Some(HiddenReason::LowCoverage)
            } else if !sum
                .omissions
                .are_within(tolerance, self.max_error, &histogram)
            {
                Some(HiddenReason::WideMargin)
            } else {
                None
            };

            let statistics = GroupStatistics {
                label,
                people,
                missing,
                values: [Some(average), median, p25, p75, p90],
                quartiles: [p25, p75],
                released_at: sum.released_at,
                ..GroupStatistics::default()
            };
            Some((statistics, hidden))
        };
        sums::by_group(&self.name, |label| self.groups_of(label))
            .into_iter()
            .filter_map(judge)
            .collect()
    }

    /// Returns a group as a JSON object, such as `{"city": "Oslo"}`, without the dimensions that
    /// can have any value.
    pub fn object(&self, label: &LabelTexts) -> JsonB {
        let named = self.columns.iter().zip(label);
        let named = named.filter_map(|(name, value)| Some((name.clone(), value.clone()?.into())));
        JsonB(serde_json::Value::Object(named.collect()))
    }

    /// Returns the number of dimensions that a group specifies, which is 0 for a total.
    pub fn depth(&self, label: &LabelTexts) -> usize {
        label.iter().skip(self.has_series.into()).flatten().count()
    }

    /// Returns the groups in which a label counts: for `{Oslo,nurse}`, the total, Oslo, all nurses,
    /// and the nurses of Oslo. Each group keeps the label's series.
    pub fn groups_of(&self, label: &LabelTexts) -> BTreeSet<LabelTexts> {
        let kept = (0..1u32 << label.len()).filter(|kept| !self.has_series || kept & 1 == 1);
        let group = |kept: u32| {
            let values = label.iter().enumerate();
            let values = values.map(|(index, value)| {
                if kept >> index & 1 == 1 {
                    value.clone()
                } else {
                    None
                }
            });
            values.collect()
        };
        kept.map(group).collect()
    }
}

/// Runs `work` as the benchmark's owner. Raises an error if the current user lacks SELECT on the
/// view, and returns no rows to an anonymous sign-in, unless those are allowed.
pub fn as_reader<T>(name: &str, work: impl FnOnce(PublishedBenchmark) -> Vec<T>) -> Vec<T> {
    let name = BenchmarkName::find(name);
    if !name.oid("").is_some_and(catalog::may_select) {
        error::raise(error::benchmark::may_not_read(&name.view()));
    }
    as_permitted_reader(&name, work)
}

/// Like [`as_reader`], for a caller whose privileges have been checked.
pub fn as_permitted_reader<T>(
    name: &BenchmarkName,
    work: impl FnOnce(PublishedBenchmark) -> Vec<T>,
) -> Vec<T> {
    if settings::is_anonymous_guest() {
        return Vec::new();
    }
    brackets::unread::remove(name);
    PublishedBenchmark::open(name, |benchmark| {
        failure::require_readable(name);
        work(benchmark)
    })
}

pub fn groups(name: &str) -> Vec<(JsonB, GroupStatistics)> {
    as_reader(name, |benchmark| {
        let groups = benchmark.statistics().into_iter();
        groups
            .map(|group| (benchmark.object(&group.label), group))
            .collect()
    })
}

/// A row of `benchmarks()`: the name, k, the consent category, the dimensions and the time of the
/// last refresh.
pub type ListedBenchmark = (
    String,
    i64,
    String,
    Vec<String>,
    Option<TimestampWithTimeZone>,
);

/// Returns the benchmarks that the caller may read.
pub fn benchmarks() -> Vec<ListedBenchmark> {
    let names = triggers::benchmarks().into_iter();
    let names: BTreeSet<BenchmarkName> = names
        .filter(|name| {
            name.oid("benchmark").is_some() && name.oid("").is_some_and(catalog::may_select)
        })
        .collect();
    names.iter().filter_map(listed).collect()
}

pub fn listed(name: &BenchmarkName) -> Option<ListedBenchmark> {
    let statement = name.sql("SELECT <k>, category, dimensions, refreshed_at");
    let read = |r: &Record| (name.view(), r.value(1), r.value(2), r.value(3), r.get(4));
    let from = |relation: &str| {
        let mut found = None;
        query::for_each(&format!("{statement} FROM {relation}"), &[], |row| {
            found = Some(read(row))
        });
        found
    };
    let defaults = || {
        from(&format!(
            "(SELECT {}) AS defaults",
            definition::defaults(name)?
        ))
    };
    name.owner_switch()
        .run(|| from(&name.sql("<benchmark>")).or_else(defaults))
}
