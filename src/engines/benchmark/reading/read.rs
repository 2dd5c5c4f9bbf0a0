//! Reads the published statistics. A reader needs SELECT on the benchmark's view; the tables are
//! read as their owner.
//!
//! A *block* is a fixed set of at least k people who are published and suppressed together. A
//! block's *label* is the dimension values that its members share, such as `{Oslo,NULL}` for Oslo
//! and any job. `<name>_groups` has the sum of each label's blocks. A *group* is a row of the view:
//! Oslo adds up `{Oslo,NULL}`, `{Oslo,nurse}` and so on. A withdrawal in `<name>_withdrawn` can
//! *hide* a block, which is then subtracted. Each *series*, such as a survey question, has separate
//! statistics.

use crate::engines::benchmark::arithmetic::statistics::{Histogram, QUANTILES, Rules, round};
use crate::engines::benchmark::brackets::{
    self,
    source::{BracketGroup, SourceBrackets},
};
use crate::engines::benchmark::changes::{hidden, pending};
use crate::engines::benchmark::objects::layout::Layout;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::options;
use crate::engines::benchmark::objects::person_id::IdType;
use crate::engines::benchmark::objects::triggers;
use crate::engines::benchmark::setup::definition;
use crate::engines::benchmark::setup::series;
use crate::pg::query::{self, Record};
use crate::pg::{catalog, owner_rights, transaction};
use crate::{error, settings};
use pgrx::prelude::*;
use pgrx::{AnyNumeric, JsonB};
use std::collections::{BTreeMap, BTreeSet};
use std::iter::zip;

/// A label or a group: the series, if the benchmark has series, and then each dimension's value, or
/// `None` for any value.
pub type LabelTexts = Vec<Option<String>>;

pub struct PublishedBenchmark {
    pub name: BenchmarkName,
    /// The column name for each element of a label, such as `series`, `city` and `job`.
    pub columns: Vec<String>,
    pub has_series: bool,
    pub rules: Rules,
    pub shows_unanimous: bool,
    min_coverage: f64,
    /// The option `brackets`. If it is set, there are no blocks, and readers get brackets instead.
    edges: Option<String>,
}

/// The sums over the blocks of a group.
#[derive(Clone)]
struct Sum {
    histogram: Histogram,
    total: AnyNumeric,
    released_at: Option<TimestampWithTimeZone>,
    /// The reading transaction has itself hidden one of the blocks, so the group is not shown. A
    /// member could otherwise withdraw, learn the block's sum from the difference, and roll back.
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

/// The reason why a group is not shown although its blocks have at least k people.
pub enum HiddenReason {
    /// The reading transaction has withdrawn a member of the group, and has not committed yet.
    Withheld,
    Unanimous,
    LowCoverage,
}

#[derive(Default)]
pub struct GroupStatistics {
    pub label: LabelTexts,
    pub people: i64,
    /// The unrounded sum of the published values, for the accuracy checks. Readers must not see it.
    pub sum: f64,
    /// How many of the group's people at the last refresh are not in its statistics. It is 0 unless
    /// the caller asked for it with `counts_missing`, or the option `min_coverage` is set.
    pub missing: i64,
    /// The number of people that readers see, rounded down to a multiple of `band` (k by default).
    pub contributors: i64,
    /// The average, the median and the quantiles 0.25, 0.75 and 0.9.
    pub values: [Option<f64>; 5],
    pub released_at: Option<TimestampWithTimeZone>,
}

impl From<BracketGroup> for GroupStatistics {
    fn from(group: BracketGroup) -> GroupStatistics {
        GroupStatistics {
            label: group.label,
            people: group.people,
            values: [group.average, group.median, None, None, None],
            ..GroupStatistics::default()
        }
    }
}

/// Returns each label's sums, or no rows if any withdrawal is pending. It is tried first, because
/// it takes less time to plan than [`SUMS_LESS_HIDDEN`].
const SUMS: &str = "
SELECT dimensions, buckets, counts, total, date_trunc('day', released_at), NULL::bigint[] FROM <groups>
WHERE buckets <> '{}' AND NOT EXISTS (TABLE <withdrawn>)";

/// Returns each label's sums, and the negated sums of the hidden blocks with the ids of the
/// transactions that hid them. Both must come from one snapshot, and so from one statement, because
/// a concurrent refresh subtracts the same blocks from the labels' sums.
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

const SIZES_IN_BRACKETS: &str = "SELECT dimensions, count(*) FROM (<people>) AS person GROUP BY 1";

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

        pending::check_before_reading(name);
        name.owner_switch().run(|| {
            let definition = "SELECT dimensions, <k>, band::bigint, step FROM <benchmark>";
            let has_series = name.has_series();
            let shows_unanimous = options::shows_unanimous(name);
            let min_coverage = options::min_coverage(name);
            let edges = brackets::option::value(name);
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
                edges: edges.clone(),
                rules: Rules {
                    k: row.value(2),
                    band: row.value(3),
                    step: row.get(4),
                },
            });
            found.pop().map(work).unwrap_or_default()
        })
    }

    pub fn brackets(&self) -> Option<SourceBrackets<'_>> {
        Some(SourceBrackets::of(&self.name, self.edges.as_ref()?))
    }

    pub fn sql(&self, statement: &str) -> String {
        self.name.sql(&hidden::expand(&self.name, statement))
    }

    /// Runs the query `sums`, which returns sums by label, and adds each row to every group in
    /// which its label counts.
    fn groups(&self, sums: &str) -> BTreeMap<LabelTexts, Sum> {
        // A member sees no group from which their own uncommitted transaction has withdrawn
        // somebody, or they could learn the block's sum from the difference and roll back. The
        // owner and `service_role` can read the values anyway, so they count as members only if the
        // request has the claim `sub`.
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

    /// Returns each group with at least k people in its blocks, with its statistics or the reason
    /// for not showing them. Groups with more dimensions come first. `counts_missing` also counts
    /// each group's unpublished people.
    pub fn all_statistics(
        &self,
        counts_missing: bool,
    ) -> Vec<(LabelTexts, Result<GroupStatistics, HiddenReason>)> {
        let brackets = self.brackets();
        let groups = match &brackets {
            Some(brackets) => brackets
                .groups()
                .into_iter()
                .map(|group| (group.into(), None))
                .collect(),
            None => self.statistics_of_blocks(),
        };
        let sizes = (counts_missing || self.min_coverage > 0.0).then(|| self.sizes(brackets));

        let mut statistics = Vec::new();
        for (mut group, hidden) in groups {
            let people = group.people;
            let size = sizes.as_ref().and_then(|sizes| sizes.get(&group.label));
            group.missing = size.map_or(0, |size| (size - people).max(0));
            group.contributors = people / self.rules.band * self.rules.band;

            let share = people as f64 / (people + group.missing) as f64;
            let hidden =
                hidden.or((share < self.min_coverage).then_some(HiddenReason::LowCoverage));
            statistics.push((group.label.clone(), hidden.map_or(Ok(group), Err)));
        }
        statistics.sort_by(|(a, _), (b, _)| (self.depth(b), a).cmp(&(self.depth(a), b)));
        statistics
    }

    /// Returns each group with at least k people in its blocks, and the reason if it is hidden.
    fn statistics_of_blocks(&self) -> Vec<(GroupStatistics, Option<HiddenReason>)> {
        let Rules { k, step, .. } = self.rules;
        let mut groups = self.groups(SUMS);
        if groups.is_empty() {
            groups = self.groups(SUMS_LESS_HIDDEN);
        }

        // With tables older than 0.4.0, a group that is too small for a median reports its average
        // instead, because the `founders` views of those releases expect a median.
        let is_current = self.name.layout() >= Layout::V0_4;
        let groups = groups.into_iter().filter_map(|(label, sum)| {
            let histogram = sum.histogram;
            let people = histogram.people();
            if people < k {
                return None;
            }

            let hidden = if sum.is_withheld {
                Some(HiddenReason::Withheld)
            } else if histogram.is_unanimous() && !self.shows_unanimous {
                Some(HiddenReason::Unanimous)
            } else {
                None
            };

            let average = Some(f64::try_from(sum.total / people).ok()?);
            let [median, p25, p75, p90] = QUANTILES.map(|at| histogram.quantile(at, k));
            let median = if is_current {
                median
            } else {
                median.or(average)
            };
            let without_noise = histogram.noise_filter();
            let statistics = GroupStatistics {
                label,
                people,
                sum: average? * people as f64,
                values: [average, median, p25, p75, p90]
                    .map(|value| Some(round(without_noise(value?), step))),
                released_at: sum.released_at,
                ..GroupStatistics::default()
            };
            Some((statistics, hidden))
        });
        groups.collect()
    }

    /// Counts the people of each group, whether or not they are published. Without `brackets`, they
    /// are those of the last refresh.
    fn sizes(&self, brackets: Option<SourceBrackets>) -> BTreeMap<LabelTexts, i64> {
        let mut sizes = BTreeMap::new();
        let add = |row: &Record| {
            for group in self.groups_of(&row.value(1)) {
                *sizes.entry(group).or_default() += row.value::<i64>(2);
            }
        };
        match brackets {
            Some(brackets) => brackets.for_each(SIZES_IN_BRACKETS, add),
            None => query::for_each(&self.name.sql(SIZES), &[], add),
        }
        sizes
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
    if settings::is_anonymous_guest() {
        return Vec::new();
    }
    brackets::unread::remove(&name);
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
