//! `benchmark_coverage()` explains why a group, such as Oslo, has no statistics.
//! `benchmark_shares()` returns the share of a group's people that its statistics include.
//!
//! An assignment to new blocks *fails* if their values would be too equal, or one or two would
//! dominate.

use super::read::{GroupStatistics, HiddenReason, PublishedBenchmark, as_reader};
use super::sums::LabelTexts;
use crate::engines::benchmark::arithmetic::distribution::{self, BucketedValue};
use crate::engines::benchmark::arithmetic::labels::least_for_total;
use crate::engines::benchmark::arithmetic::statistics::is_scale;
use crate::engines::benchmark::objects::exclusions::Exclusions;
use crate::engines::benchmark::objects::range;
use crate::pg::catalog;
use crate::pg::query::{self, Record};
use pgrx::prelude::*;
use pgrx::{AnyNumeric, JsonB};
use std::collections::BTreeMap;

/// Returns two kinds of rows for each set of dimension values: one with the number of all its
/// people, and others that count its unpublished people by the day on which their cooldown ends.
/// The last column has the values of failed assignments. A block with a pending withdrawal counts
/// as suppressed now.
///
/// The members of a suppressed block whose rounded values were all equal count as unpublished only
/// if $1 is true, as it is for the owner. A cooldown in a group that never had statistics would
/// tell a reader that it had enough people, and so that it was hidden for its equal values.
const PEOPLE: &str = "
WITH withdrawn AS (TABLE <withdrawn>), <hidden>
SELECT dimensions, people, NULL::date AS day, 0::bigint, NULL::float8[] FROM <groups> WHERE people > 0
UNION ALL
SELECT dimensions, 0, CASE WHEN rests_until > now() THEN rests_until::date END AS day, count(*),
       array_agg(tried) FILTER (WHERE tried IS NOT NULL) FROM (
    SELECT dimensions, CASE WHEN block IS NULL THEN rests_until ELSE now() + <cooldown> END AS rests_until, tried
    FROM <people> AS one
    WHERE (block IS NULL OR EXISTS (SELECT FROM <withdrawn> WHERE subject IS NULL) OR block IN (TABLE hidden))
      AND ($1 OR CASE WHEN block IS NULL THEN former IS NULL
                      ELSE (SELECT buckets[1] <> ANY (buckets) FROM <blocks> WHERE block = one.block) END)) AS person
GROUP BY dimensions, day ORDER BY day NULLS FIRST";

const EQUAL_VALUES: &str = "equal values";

/// A row of `benchmark_coverage()`: the dimensions, the reason why nothing is published, the day on
/// which k people are out of their cooldown, the number of people, and how many are published.
pub type Coverage = (
    JsonB,
    Option<&'static str>,
    Option<Date>,
    Option<i64>,
    Option<i64>,
);

#[derive(Default)]
struct CoveredGroup {
    people: i64,
    /// The number of further people, who have no usable value.
    unusable: i64,
    /// The number of the group's people who are in no visible block, including those in a cooldown.
    waiting: i64,
    /// The day on which k of the unpublished people are out of their cooldown. `None` if they
    /// already are. Meaningless if there are fewer than k.
    back_on: Option<Date>,
    /// The rounded values that the group's people had when their assignment failed.
    tried: Vec<BucketedValue>,
}

/// Lists the groups, each with the reason if it is unpublished. Only the owner gets the numbers of
/// people, and the groups that are neither published nor in a cooldown. A reader could otherwise
/// tell a group that is too small from one that is hidden because all its values are equal.
pub fn coverage(name: &str) -> Vec<Coverage> {
    let caller = catalog::current_user();
    as_reader(name, |benchmark| {
        let k = benchmark.rules.k;
        let is_owner = benchmark.name.is_owned_by(caller);
        let mut statistics = BTreeMap::from_iter(benchmark.all_statistics());
        let groups = groups(&benchmark, is_owner || benchmark.shows_unanimous).into_iter();

        let groups = groups.filter_map(|(label, group)| {
            let found = statistics.remove(&label);
            let published = found.as_ref().and_then(|found| found.as_ref().ok());
            let published = published.map_or(0, |found| found.people);
            let back_on = if published < k && group.waiting >= k {
                group.back_on
            } else {
                None
            };
            let reason = match back_on {
                _ if published >= k => None,
                Some(_) => Some("people rest"),
                None if is_owner => {
                    Some(group.reason(&benchmark, &label, found.and_then(Result::err)))
                }
                None => return None,
            };

            let [people, published] =
                [group.people + group.unusable, published].map(|count| is_owner.then_some(count));
            Some((benchmark.object(&label), reason, back_on, people, published))
        });
        groups.collect()
    })
}

fn groups(
    benchmark: &PublishedBenchmark,
    with_unanimous: bool,
) -> BTreeMap<LabelTexts, CoveredGroup> {
    let mut groups: BTreeMap<LabelTexts, CoveredGroup> = BTreeMap::new();
    let mut add = |label: &LabelTexts, counted: CoveredGroup| {
        for group in benchmark.groups_of(label) {
            let group = groups.entry(group).or_default();
            group.people += counted.people;
            group.unusable += counted.unusable;
            if group.waiting < benchmark.rules.k {
                group.back_on = counted.back_on;
            }
            group.waiting += counted.waiting;
            group.tried.extend_from_slice(&counted.tried);
        }
    };

    if let Some(brackets) = benchmark.brackets() {
        // Everybody with a bracket counts as waiting, so that a group returns on the day on which k
        // of its people are out of their cooldown.
        let mut all = brackets.count();
        all.sort_by_key(|counted| counted.back_on.map(Date::into_inner));
        for counted in all {
            let waiting = counted.brackets.people();
            let group = CoveredGroup {
                people: waiting + counted.tied,
                unusable: counted.outside_range,
                waiting,
                back_on: counted.back_on,
                ..CoveredGroup::default()
            };
            add(&counted.dimensions, group);
        }
        groups.retain(|_, group| group.people + group.unusable > 0);
        return groups;
    }

    let statement = benchmark.sql(PEOPLE);
    query::for_each(&statement, &[with_unanimous.into()], |row: &Record| {
        let tried = row.value::<Vec<f64>>(5).into_iter();
        let group = CoveredGroup {
            people: row.value(2),
            waiting: row.value(4),
            back_on: row.get(3),
            tried: tried.map(BucketedValue::rounded).collect(),
            unusable: 0,
        };
        add(&row.value(1), group);
    });

    for excluded in Exclusions::of(&benchmark.name)
        .iter()
        .flat_map(|all| &all.outside)
    {
        for group in benchmark.groups_of(&excluded.dimensions) {
            groups.entry(group).or_default().unusable += excluded.unlisted;
        }
    }
    groups
}

impl CoveredGroup {
    /// Returns the reason, such as `too few people`, that the owner sees for a group that is
    /// unpublished and not in a cooldown.
    fn reason(
        &self,
        benchmark: &PublishedBenchmark,
        label: &LabelTexts,
        hidden: Option<HiddenReason>,
    ) -> &'static str {
        let k = benchmark.rules.k;
        let is_small_total = label.iter().all(Option::is_none)
            && self.people < least_for_total(k, benchmark.has_series);
        let has_fresh = self.waiting - self.tried.len() as i64 >= k;

        match hidden {
            Some(HiddenReason::Unanimous) => EQUAL_VALUES,
            Some(HiddenReason::LowCoverage) => "below min_coverage",
            Some(HiddenReason::WideMargin) => "margin of error above max_error",
            Some(HiddenReason::WideBrackets) => "brackets are too wide",
            Some(HiddenReason::BeyondEdges) => "values are beyond the edges",
            Some(HiddenReason::Overdue) => "not refreshed for two days",
            Some(HiddenReason::Withheld) => "this transaction has withdrawn a member",
            None if self.people < k => "too few people",
            None if self.waiting < k => "people are in wider groups",
            None if has_fresh && is_small_total => "too few people for a total",
            None if has_fresh => "waiting for the monthly deal",
            None if is_scale(range::of(&benchmark.name)) => EQUAL_VALUES,
            None if benchmark.shows_unanimous
                || distribution::shared_bucket(&self.tried).is_none() =>
            {
                "a value dominates"
            }
            None => EQUAL_VALUES,
        }
    }
}

/// Returns the share of each published group's people that its statistics include, rounded down to
/// tenths.
pub fn shares(name: &str) -> Vec<(JsonB, AnyNumeric)> {
    as_reader(name, |benchmark| {
        let share = |group: GroupStatistics| {
            let tenths = 10 * group.people / (group.people + group.missing);
            let share = format!("{}.{}", tenths / 10, tenths % 10).parse().ok()?;
            Some((benchmark.object(&group.label), share))
        };
        let statistics = benchmark.all_statistics().into_iter();
        let statistics = statistics.filter_map(|(_, statistics)| share(statistics.ok()?));
        statistics.collect()
    })
}
