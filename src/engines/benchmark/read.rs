//! Reads the published figures. A reader needs SELECT on the benchmark's view; the tables are read as their owner.

use super::figures::{Histogram, Rules, round};
use super::name::Name;
use super::subject::IdType;
use super::{definition, hidden, triggers};
use crate::pg::{catalog, keeper, record::Record, statement::each_row, transaction};
use crate::{error, settings};
use pgrx::prelude::*;
use pgrx::{AnyNumeric, JsonB};
use std::collections::{BTreeMap, BTreeSet};
use std::{cmp::Reverse, iter::zip};

/// The value of each dimension, or None where it can be any.
pub type Label = Vec<Option<String>>;

pub struct Benchmark {
    pub name: Name,
    dimensions: Vec<String>,
    pub rules: Rules,
}

/// The sums over the blocks of a group.
#[derive(Default)]
struct Sum {
    bins: Vec<(f64, i64)>,
    total: AnyNumeric,
    released_at: Option<TimestampWithTimeZone>,
    /// The reading transaction has hidden one of the blocks, and could still roll back.
    is_withheld: bool,
}

pub struct Figures {
    pub label: Label,
    pub people: i64,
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

/// Counts the people of each combination of dimensions and, by the day on which they have rested, those who are in no
/// figure. People whose block is hidden rest from the next refresh on. The members of a unanimous block count only for the
/// owner, $1: their rest would show readers that a group without a figure had blocks, and so equal values.
const PEOPLE: &str = "
WITH withdrawn AS (TABLE <withdrawn>), <hidden>
SELECT dimensions, people, NULL::date AS day, 0::bigint FROM <groups> WHERE people > 0
UNION ALL
SELECT dimensions, 0, CASE WHEN rests_until > now() THEN rests_until::date END AS day, count(*) FROM (
    SELECT dimensions, CASE WHEN block IS NULL THEN rests_until ELSE now() + <memory_of> END AS rests_until
    FROM <people> AS one
    WHERE (block IS NULL OR EXISTS (SELECT FROM <withdrawn> WHERE subject IS NULL) OR block IN (TABLE hidden))
      AND ($1 OR CASE WHEN block IS NULL THEN former IS NULL
                      ELSE (SELECT buckets[1] <> ANY (buckets) FROM <blocks> WHERE block = one.block) END)) AS person
GROUP BY dimensions, day ORDER BY day NULLS FIRST";

impl Benchmark {
    /// Runs `work` as the owner. A benchmark without a source, or with emptied tables, gives no rows.
    pub fn open<T>(name: &Name, work: impl FnOnce(Benchmark) -> Vec<T>) -> Vec<T> {
        if !name.is_complete() {
            return Vec::new();
        }
        name.as_owner(|| {
            let definition = "SELECT dimensions, <k>, band::bigint, step FROM <benchmark>";
            let mut found = name.rows(definition, &[], |row| Benchmark {
                name: name.clone(),
                dimensions: row.value(1),
                rules: Rules {
                    k: row.value(2),
                    band: row.value(3),
                    step: row.get(4),
                },
            });
            found.pop().map(work).unwrap_or_default()
        })
    }

    fn sql(&self, statement: &str) -> String {
        self.name.sql(&hidden::expand(&self.name, statement))
    }

    /// Returns what the blocks of each group add up to. Every group is the sum of whole blocks.
    fn groups(&self, sums: &str) -> BTreeMap<Label, Sum> {
        // The owner and the service can read the values themselves, unless they act for a person.
        let is_member =
            !keeper::is_service(catalog::current_user()) || IdType::Text.caller().is_some();
        let mut groups: BTreeMap<Label, Sum> = BTreeMap::new();
        each_row(&self.sql(sums), &[], |row| {
            let bins = Vec::from_iter(zip(row.value::<Vec<f64>>(2), row.value::<Vec<i64>>(3)));
            let mut writers = row.value::<Vec<i64>>(6).into_iter();
            let is_own = writers.any(|writer| transaction::is_own((writer as u32).into()));
            for group in groups_of(&row.value(1)) {
                let sum = groups.entry(group).or_default();
                sum.bins.extend_from_slice(&bins);
                sum.total += row.value::<AnyNumeric>(4);
                sum.released_at = [sum.released_at, row.get(5)].into_iter().flatten().min();
                sum.is_withheld |= is_member && is_own;
            }
        });
        groups
    }

    /// Returns the published groups, those with the most dimensions first.
    pub fn figures(&self) -> Vec<Figures> {
        let Rules { k, band, step } = self.rules;
        let mut groups = self.groups(SUMS);
        if groups.is_empty() {
            groups = self.groups(SUMS_LESS_HIDDEN);
        }
        let groups = groups.into_iter().filter_map(|(label, sum)| {
            let histogram = Histogram::new(sum.bins);
            let people = histogram.people();
            if people < k || sum.is_withheld || histogram.is_unanimous() {
                return None;
            }
            let average = f64::try_from(sum.total / people).ok()?;
            let [median, p25, p75, p90] =
                [0.5, 0.25, 0.75, 0.9].map(|at| histogram.quantile(at, k, average));
            let values = [Some(average), median, p25, p75, p90];
            Some(Figures {
                label,
                people,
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
pub fn groups_of(label: &Label) -> BTreeSet<Label> {
    let kept = 0..1u32 << label.len();
    let group = |kept: u32| {
        let values = label.iter().enumerate();
        let values = values.map(|(place, value)| value.clone().filter(|_| kept >> place & 1 == 1));
        values.collect()
    };
    kept.map(group).collect()
}

/// Runs `work` as the owner, for a role that may SELECT from the view.
pub fn as_reader<T>(name: &str, work: impl FnOnce(Benchmark) -> Vec<T>) -> Vec<T> {
    let name = Name::find(name);
    if !name.oid("").is_some_and(catalog::may_select) {
        error::raise(error::benchmark::may_not_read(&name.view()));
    }
    if settings::is_anonymous_guest() {
        return Vec::new();
    }
    Benchmark::open(&name, work)
}

pub fn groups(name: &str) -> Vec<(JsonB, Figures)> {
    as_reader(name, |benchmark| {
        let groups = benchmark.figures().into_iter();
        groups
            .map(|group| (benchmark.object(&group.label), group))
            .collect()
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

/// Returns which groups are published. Only the owner gets the numbers, and rows for groups that are neither published
/// nor resting. Such a row would tell a reader that the group has k people, and so that their values are equal.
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
        let is_owner = benchmark.name.is_owned_by(caller);
        let mut groups: BTreeMap<Label, Group> = BTreeMap::new();
        each_row(&benchmark.sql(PEOPLE), &[is_owner.into()], |row| {
            for group in groups_of(&row.value(1)) {
                let group = groups.entry(group).or_default();
                group.people += row.value::<i64>(2);
                if group.waiting < k {
                    group.back_on = row.get(3);
                }
                group.waiting += row.value::<i64>(4);
            }
        });
        let figures = benchmark.figures().into_iter();
        let figures = BTreeMap::from_iter(figures.map(|group| (group.label, group.people)));
        let groups = groups.into_iter().filter_map(|(label, group)| {
            let published = figures.get(&label).copied().unwrap_or(0);
            let back_on = group
                .back_on
                .filter(|_| published < k && group.waiting >= k);
            let reason = match back_on {
                _ if published >= k => None,
                Some(_) => Some("people rest"),
                None if is_owner => Some("too few people"),
                None => return None,
            };
            let [people, published] =
                [group.people, published].map(|count| is_owner.then_some(count));
            Some((benchmark.object(&label), reason, back_on, people, published))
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
    let names = triggers::benchmarks().into_iter();
    let names: BTreeSet<Name> = names
        .filter(|name| {
            name.oid("benchmark").is_some() && name.oid("").is_some_and(catalog::may_select)
        })
        .collect();
    let listed = names.iter().flat_map(|name| {
        let statement = "SELECT <k>, category, dimensions, refreshed_at";
        let read = |r: &Record| (name.view(), r.value(1), r.value(2), r.value(3), r.get(4));
        let from = |relation: &str| {
            name.rows(&format!("{statement} FROM {relation}"), &[], read)
                .pop()
        };
        let defaults = || {
            from(&format!(
                "(SELECT {}) AS defaults",
                definition::defaults(name)?
            ))
        };
        name.as_owner(|| from("<benchmark>").or_else(defaults))
    });
    listed.collect()
}
