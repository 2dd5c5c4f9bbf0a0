//! Reads the published figures. A reader needs SELECT on the benchmark's view; the tables are read as their owner.

use super::figures::{Histogram, Rules, round};
use super::name::Name;
use super::triggers;
use crate::error;
use crate::pg::{catalog, claims, record::Record, statement::each_row};
use pgrx::prelude::*;
use pgrx::{AnyNumeric, JsonB};
use std::collections::{BTreeMap, BTreeSet};
use std::{cmp::Reverse, iter::zip};

/// The value of each dimension, or None where it can be any.
type Label = Vec<Option<String>>;

pub struct Benchmark {
    name: Name,
    dimensions: Vec<String>,
    rules: Rules,
}

/// The sums over the blocks of a group.
#[derive(Default)]
struct Sum {
    bins: Vec<(f64, i64)>,
    total: AnyNumeric,
    released_at: Option<TimestampWithTimeZone>,
}

pub struct Figures {
    pub label: Label,
    pub contributors: i64,
    /// The average, the median and the quantiles 0.25, 0.75 and 0.9.
    pub values: [Option<f64>; 5],
    pub released_at: Option<TimestampWithTimeZone>,
}

/// The blocks of people who withdrew since the last refresh.
const HIDDEN: &str = "
SELECT DISTINCT block FROM (SELECT DISTINCT subject, kept FROM <withdrawn>) AS withdrawn CROSS JOIN LATERAL (
    SELECT block FROM <people> AS person WHERE person.subject = withdrawn.subject AND released <> ALL (kept) OFFSET 0) AS person";

/// One statement, and so one snapshot: a refresh that commits meanwhile changes both parts.
const BLOCKS: &str = "
SELECT dimensions, buckets, counts, total, released_at FROM <groups>
WHERE buckets <> '{}' AND NOT EXISTS (SELECT FROM <withdrawn> WHERE subject IS NULL)
UNION ALL
SELECT hidden.* FROM (<hidden>) AS block CROSS JOIN LATERAL (
    SELECT label, buckets, ARRAY(SELECT -1::bigint FROM unnest(buckets)), -total, NULL::timestamptz
    FROM <blocks> AS hidden WHERE hidden.block = block.block OFFSET 0) AS hidden";

/// Counts the people of each combination of dimensions and, by the day on which they have rested, those who are in no
/// figure. People whose block is hidden rest from the next refresh on.
const PEOPLE: &str = "
SELECT dimensions, people, NULL::date AS day, 0::bigint FROM <groups> WHERE people > 0
UNION ALL
SELECT dimensions, 0, CASE WHEN rests_until > now() THEN rests_until::date END AS day, count(*) FROM (
    SELECT dimensions, CASE WHEN block IS NULL THEN rests_until ELSE now() + <memory_of> END AS rests_until
    FROM <people> WHERE block IS NULL OR EXISTS (SELECT FROM <withdrawn> WHERE subject IS NULL)
        OR block IN (<hidden>)) AS person
GROUP BY dimensions, day ORDER BY day NULLS FIRST";

const PERSON: &str = "
SELECT dimensions, value FROM <people>
WHERE subject = $1 AND NOT EXISTS (SELECT FROM <withdrawn> AS withdrawn WHERE withdrawn.subject = $1 OR withdrawn.subject IS NULL)";

impl Benchmark {
    fn sql(&self, statement: &str) -> String {
        self.name.sql(&statement.replace("<hidden>", HIDDEN))
    }

    /// Returns what the blocks of each group add up to. Every group is the sum of whole blocks.
    fn groups(&self) -> BTreeMap<Label, Sum> {
        let mut groups: BTreeMap<Label, Sum> = BTreeMap::new();
        each_row(&self.sql(BLOCKS), &[], |row| {
            let bins = Vec::from_iter(zip(row.value::<Vec<f64>>(2), row.value::<Vec<i64>>(3)));
            for group in groups_of(&row.value(1)) {
                let sum = groups.entry(group).or_default();
                sum.bins.extend_from_slice(&bins);
                sum.total += row.value::<AnyNumeric>(4);
                sum.released_at = sum.released_at.max(row.get(5));
            }
        });
        groups
    }

    /// Returns the published groups, those with the most dimensions first.
    fn figures(&self) -> Vec<Figures> {
        let Rules { k, band, step } = self.rules;
        let groups = self.groups().into_iter().filter_map(|(label, sum)| {
            let histogram = Histogram::new(sum.bins);
            let people = histogram.people();
            let average = f64::try_from(sum.total / people.max(1)).ok();
            let [median, p25, p75, p90] =
                [0.5, 0.25, 0.75, 0.9].map(|at| histogram.quantile(at, k));
            let values = [average, median, p25, p75, p90];
            (people >= k).then(|| Figures {
                label,
                contributors: people / band * band,
                values: values.map(|value| Some(round(value?, step))),
                released_at: sum.released_at,
            })
        });
        let mut figures: Vec<Figures> = groups.collect();
        figures.sort_by_key(|group| Reverse(group.label.iter().flatten().count()));
        figures
    }

    /// Returns the dimensions that a group names, as a JSON object.
    pub fn object(&self, label: &Label) -> JsonB {
        let named = self.dimensions.iter().zip(label);
        let named = named.filter_map(|(name, value)| Some((name.clone(), value.clone()?.into())));
        JsonB(serde_json::Value::Object(named.collect()))
    }
}

/// Returns the groups that a block with this label counts in.
fn groups_of(label: &Label) -> BTreeSet<Label> {
    let kept = 0..1u32 << label.len();
    let group = |kept: u32| {
        let values = label.iter().enumerate();
        let values = values.map(|(place, value)| value.clone().filter(|_| kept >> place & 1 == 1));
        values.collect()
    };
    kept.map(group).collect()
}

/// Runs `work` as the owner, for a role that may SELECT from the view.
fn as_reader<T>(name: &str, work: impl FnOnce(Benchmark) -> T) -> T {
    let name = Name::find(name);
    if !name.oid("").is_some_and(catalog::may_select) {
        error::raise(error::benchmark::may_not_read(&name.view()));
    }
    name.as_owner(|| {
        let definition = "SELECT dimensions, <k>, band::bigint, step FROM <benchmark>";
        let benchmark = name.rows(definition, &[], |row| Benchmark {
            name: name.clone(),
            dimensions: row.value(1),
            rules: Rules {
                k: row.value(2),
                band: row.value(3),
                step: row.get(4),
            },
        });
        let missing = || error::raise(error::benchmark::no_such_benchmark(&name.view()));
        work(benchmark.into_iter().next().unwrap_or_else(missing))
    })
}

pub fn groups(name: &str) -> (Benchmark, Vec<Figures>) {
    as_reader(name, |benchmark| {
        let figures = benchmark.figures();
        (benchmark, figures)
    })
}

/// Returns the caller's place in each published group. It follows from the published figures and the caller's own
/// value, so that trying out values tells nothing more.
pub fn position(name: &str) -> Vec<(JsonB, &'static str)> {
    as_reader(name, |benchmark| {
        let read = |row: &Record| (row.get::<Label>(1), row.get::<f64>(2));
        let person = benchmark.name.rows(PERSON, &[claims::user().into()], read);
        let Some((Some(label), Some(value))) = person.into_iter().next() else {
            return Vec::new();
        };
        let own = groups_of(&label);
        let groups = benchmark
            .figures()
            .into_iter()
            .filter(|group| own.contains(&group.label));
        let places = groups.map(|group| {
            let [_, median, p25, p75, _] = group.values;
            let place = match value {
                _ if p75.is_some_and(|p75| value >= p75) => "top quarter",
                _ if median.is_some_and(|median| value >= median) => "upper half",
                _ if p25.is_some_and(|p25| value <= p25) => "bottom quarter",
                _ => "lower half",
            };
            (benchmark.object(&group.label), place)
        });
        places.collect()
    })
}

/// The dimensions, the reason why nothing is published, the day from which on enough people have rested, the number of
/// people and how many are published.
pub type Coverage = (
    JsonB,
    Option<&'static str>,
    Option<Date>,
    Option<i64>,
    Option<i64>,
);

/// Returns which groups are published. Only the owner learns of groups with fewer than k people, and the numbers.
pub fn coverage(name: &str) -> Vec<Coverage> {
    #[derive(Default)]
    struct Group {
        people: i64,
        /// Those in no figure, and the day on which k of them have rested.
        waiting: i64,
        back_on: Option<Date>,
    }
    let caller = catalog::current_user();
    as_reader(name, |benchmark| {
        let k = benchmark.rules.k;
        let mut groups: BTreeMap<Label, Group> = BTreeMap::new();
        each_row(&benchmark.sql(PEOPLE), &[], |row| {
            for group in groups_of(&row.value(1)) {
                let group = groups.entry(group).or_default();
                group.people += row.value::<i64>(2);
                if group.waiting < k {
                    group.back_on = row.get(3);
                }
                group.waiting += row.value::<i64>(4);
            }
        });
        let is_owner = catalog::is_owner(&benchmark.name.definition(), caller);
        let figures = benchmark.groups();
        groups.retain(|_, group| is_owner || group.people >= k);
        let groups = groups.into_iter().map(|(label, group)| {
            let published = figures
                .get(&label)
                .map_or(0, |sum| sum.bins.iter().map(|bin| bin.1).sum());
            let back_on = group
                .back_on
                .filter(|_| published < k && group.waiting >= k);
            let reason = match back_on {
                _ if published >= k => None,
                Some(_) => Some("people rest"),
                None => Some("too few people"),
            };
            let [people, published] =
                [group.people, published].map(|count| is_owner.then_some(count));
            (benchmark.object(&label), reason, back_on, people, published)
        });
        groups.collect()
    })
}

/// The name, k, the category, the dimensions and the time of the last refresh.
pub type Listed = (
    String,
    i64,
    String,
    Vec<String>,
    Option<TimestampWithTimeZone>,
);

/// Returns the benchmarks that the caller may read.
pub fn benchmarks() -> Vec<Listed> {
    let names = triggers::all().into_iter().map(|trigger| trigger.benchmark);
    let names: BTreeSet<Name> = names
        .filter(|name| {
            name.oid("benchmark").is_some() && name.oid("").is_some_and(catalog::may_select)
        })
        .collect();
    let listed = names.iter().flat_map(|name| {
        let statement = "SELECT <k>, category, dimensions, refreshed_at FROM <benchmark>";
        let read = |r: &Record| (name.view(), r.value(1), r.value(2), r.value(3), r.get(4));
        name.as_owner(|| name.rows(statement, &[], read))
    });
    listed.collect()
}
