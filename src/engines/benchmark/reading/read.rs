//! Reads the published figures. A reader needs SELECT on the benchmark's view; the tables are read as their owner.

use super::statistics::{Histogram, QUANTILES, Rules, round};
use crate::engines::benchmark::changes::hidden;
use crate::engines::benchmark::compat::Layout;
use crate::engines::benchmark::name::BenchmarkName;
use crate::engines::benchmark::person_id::IdType;
use crate::engines::benchmark::setup::{definition, triggers};
use crate::engines::benchmark::{options, series};
use crate::pg::query::{self, Record};
use crate::pg::{catalog, owner_rights, transaction};
use crate::{error, settings};
use pgrx::prelude::*;
use pgrx::{AnyNumeric, JsonB};
use std::collections::{BTreeMap, BTreeSet};
use std::{cmp::Reverse, iter::zip};

/// The series, if the benchmark has them, and the value of each dimension, or None where it can be any.
pub type LabelTexts = Vec<Option<String>>;

pub struct PublishedBenchmark {
    pub name: BenchmarkName,
    /// The names of a label's elements.
    pub columns: Vec<String>,
    pub has_series: bool,
    pub rules: Rules,
    pub shows_unanimous: bool,
    min_coverage: f64,
}

/// The sums over the blocks of a group.
#[derive(Clone)]
struct Sum {
    histogram: Histogram,
    total: AnyNumeric,
    released_at: Option<TimestampWithTimeZone>,
    /// The reading transaction has hidden one of the blocks, and could still roll back.
    is_withheld: bool,
}

impl Sum {
    fn add(&mut self, other: &Sum) {
        self.histogram.add(&other.histogram);
        self.total += other.total.clone();
        let dates = [self.released_at, other.released_at];
        self.released_at = dates.into_iter().flatten().min();
        self.is_withheld |= other.is_withheld;
    }
}

/// The reason why a group with enough people in its blocks has no figure.
pub enum HiddenReason {
    Withheld,
    Unanimous,
    LowCoverage,
}

#[derive(Default)]
pub struct GroupStatistics {
    pub label: LabelTexts,
    pub people: i64,
    /// The sum of the published values before rounding, which readers must not see.
    pub sum: f64,
    /// The group's people outside of the figure at the last refresh. It is 0 unless they were counted.
    pub missing: i64,
    /// The people, rounded down for readers.
    pub contributors: i64,
    /// The average, the median and the quantiles 0.25, 0.75 and 0.9.
    pub values: [Option<f64>; 5],
    pub released_at: Option<TimestampWithTimeZone>,
}

/// The sums of the labels, unless a withdrawal is pending. This takes less time to plan than [`SUMS_LESS_HIDDEN`].
const SUMS: &str = "
SELECT dimensions, buckets, counts, total, date_trunc('day', released_at), NULL::bigint[] FROM <groups>
WHERE buckets <> '{}' AND NOT EXISTS (TABLE <withdrawn>)";

/// The sums of the labels, and the negated sums of the hidden blocks with the transactions that hid them. One statement,
/// and so one snapshot: a refresh that commits meanwhile changes both parts.
const SUMS_LESS_HIDDEN: &str = "
WITH withdrawn AS (SELECT DISTINCT xmin::text::bigint AS writer, * FROM <withdrawn>), <hidden>
SELECT dimensions, buckets, counts, total, date_trunc('day', released_at), NULL::bigint[] FROM <groups>
WHERE buckets <> '{}' AND NOT EXISTS (SELECT FROM withdrawn WHERE subject IS NULL)
UNION ALL
SELECT negated.*, writers FROM hidden
LEFT JOIN (SELECT block, array_agg(writer) AS writers FROM hit GROUP BY block) AS cause USING (block) CROSS JOIN LATERAL (
    SELECT label, buckets, ARRAY(SELECT -1::bigint FROM unnest(buckets)), -total, NULL::timestamptz
    FROM <blocks> WHERE block = hidden.block OFFSET 0) AS negated";

const SIZES: &str = "SELECT dimensions, people FROM <groups> WHERE people > 0";

impl PublishedBenchmark {
    /// Runs `work` as the owner. A benchmark without a source, or with emptied tables, gives no rows.
    pub fn open<T>(
        name: &BenchmarkName,
        work: impl FnOnce(PublishedBenchmark) -> Vec<T>,
    ) -> Vec<T> {
        if !name.is_complete() {
            return Vec::new();
        }
        name.owner_switch().run(|| {
            let definition = "SELECT dimensions, <k>, band::bigint, step FROM <benchmark>";
            let has_series = name.has_series();
            let shows_unanimous = options::shows_unanimous(name);
            let min_coverage = options::min_coverage(name);
            let series = has_series.then(|| series::COLUMN.to_owned());
            let mut found = name.rows(definition, &[], |row| PublishedBenchmark {
                name: name.clone(),
                columns: series
                    .iter()
                    .cloned()
                    .chain(row.value::<Vec<String>>(1))
                    .collect(),
                has_series,
                shows_unanimous,
                min_coverage,
                rules: Rules {
                    k: row.value(2),
                    band: row.value(3),
                    step: row.get(4),
                },
            });
            found.pop().map(work).unwrap_or_default()
        })
    }

    pub fn sql(&self, statement: &str) -> String {
        self.name.sql(&hidden::expand(&self.name, statement))
    }

    /// Returns what the blocks of each group add up to. Every group is the sum of whole blocks.
    fn groups(&self, sums: &str) -> BTreeMap<LabelTexts, Sum> {
        // The owner and the service can read the values themselves, unless they act for a person.
        let is_member =
            !owner_rights::is_service(catalog::current_user()) || IdType::Text.caller().is_some();
        let mut groups: BTreeMap<LabelTexts, Sum> = BTreeMap::new();
        query::for_each(&self.sql(sums), &[], |row| {
            let bins = zip(row.numbers::<f64>(2), row.numbers::<i64>(3)).collect();
            let mut writers = row.value::<Vec<i64>>(6).into_iter();
            let is_own = writers.any(|writer| transaction::is_own((writer as u32).into()));
            let part = Sum {
                histogram: Histogram::new(bins),
                total: row.required(4),
                released_at: row.get(5),
                is_withheld: is_member && is_own,
            };
            for group in self.groups_of(&row.value(1)) {
                let sum = groups.entry(group).and_modify(|sum| sum.add(&part));
                sum.or_insert_with(|| part.clone());
            }
        });
        groups
    }

    /// Returns the published groups, those with the most dimensions first.
    pub fn statistics(&self) -> Vec<GroupStatistics> {
        let all = self.all_statistics(false).into_iter();
        all.filter_map(|(_, statistics)| statistics.ok()).collect()
    }

    /// Returns the groups with k people in their blocks, those with the most dimensions first.
    pub fn all_statistics(
        &self,
        counts_missing: bool,
    ) -> Vec<(LabelTexts, Result<GroupStatistics, HiddenReason>)> {
        let Rules { k, band, step } = self.rules;
        let mut groups = self.groups(SUMS);
        if groups.is_empty() {
            groups = self.groups(SUMS_LESS_HIDDEN);
        }
        let sizes = (counts_missing || self.min_coverage > 0.0).then(|| self.sizes());
        // Before the update, the founders' views cannot put the average in place of a missing median themselves.
        let is_current = self.name.layout() >= Layout::V0_4;
        let groups = groups.into_iter().filter_map(|(label, sum)| {
            let histogram = sum.histogram;
            let people = histogram.people();
            if people < k {
                return None;
            }
            let size = sizes.as_ref().and_then(|sizes| sizes.get(&label));
            let missing = size.map_or(0, |size| (size - people).max(0));
            let hidden = if sum.is_withheld {
                Some(HiddenReason::Withheld)
            } else if histogram.is_unanimous() && !self.shows_unanimous {
                Some(HiddenReason::Unanimous)
            } else {
                let share = people as f64 / (people + missing) as f64;
                (share < self.min_coverage).then_some(HiddenReason::LowCoverage)
            };
            let average = Some(f64::try_from(sum.total / people).ok()?);
            let [median, p25, p75, p90] = QUANTILES.map(|at| histogram.quantile(at, k));
            let median = if is_current {
                median
            } else {
                median.or(average)
            };
            let statistics = GroupStatistics {
                label: label.clone(),
                people,
                sum: average? * people as f64,
                missing,
                contributors: people / band * band,
                values: [average, median, p25, p75, p90].map(|value| Some(round(value?, step))),
                released_at: sum.released_at,
            };
            Some((label, hidden.map_or(Ok(statistics), Err)))
        });
        let mut statistics: Vec<_> = groups.collect();
        statistics.sort_by_key(|(label, _)| Reverse(label.iter().flatten().count()));
        statistics
    }

    /// Counts the people of each group at the last refresh.
    fn sizes(&self) -> BTreeMap<LabelTexts, i64> {
        let mut sizes = BTreeMap::new();
        query::for_each(&self.name.sql(SIZES), &[], |row| {
            for group in self.groups_of(&row.value(1)) {
                *sizes.entry(group).or_default() += row.value::<i64>(2);
            }
        });
        sizes
    }

    /// Returns the series and the dimensions that a group names, as a JSON object.
    pub fn object(&self, label: &LabelTexts) -> JsonB {
        let named = self.columns.iter().zip(label);
        let named = named.filter_map(|(name, value)| Some((name.clone(), value.clone()?.into())));
        JsonB(serde_json::Value::Object(named.collect()))
    }

    /// Returns the number of dimensions that a group specifies, which is 0 for a total.
    pub fn depth(&self, label: &LabelTexts) -> usize {
        label.iter().skip(self.has_series.into()).flatten().count()
    }

    /// Returns the groups that a block with this label counts in. No group spans two series.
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

/// Runs `work` as the owner, for a role that may SELECT from the view.
pub fn as_reader<T>(name: &str, work: impl FnOnce(PublishedBenchmark) -> Vec<T>) -> Vec<T> {
    let name = BenchmarkName::find(name);
    if !name.oid("").is_some_and(catalog::may_select) {
        error::raise(error::benchmark::may_not_read(&name.view()));
    }
    if settings::is_anonymous_guest() {
        return Vec::new();
    }
    PublishedBenchmark::open(&name, work)
}

pub fn groups(name: &str) -> Vec<(JsonB, GroupStatistics)> {
    as_reader(name, |benchmark| {
        let groups = benchmark.statistics().into_iter();
        groups
            .map(|group| (benchmark.object(&group.label), group))
            .collect()
    })
}

/// The name, k, the category, the dimensions and the time of the last refresh.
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
