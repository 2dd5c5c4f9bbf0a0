//! Reads the true values of each group, to compare them with the published statistics. They come
//! from the benchmark's source query, or from what the last refresh stored in `<name>_people`.
//!
//! A *combination* is a person's values in all dimensions, such as `{Oslo,nurse}`. Each *series*,
//! such as a survey question, has separate statistics. The *range* is the optional `minimum` and
//! `maximum`; the benchmark ignores rows outside it.

use crate::engines::benchmark::arithmetic::statistics::Histogram;
use crate::engines::benchmark::objects::anonymous;
use crate::engines::benchmark::objects::name::{SOURCE, collect_rows};
use crate::engines::benchmark::over_view::PersonView;
use crate::engines::benchmark::reading::read::{LabelTexts, PublishedBenchmark};
use crate::engines::benchmark::setup::views;
use crate::pg::limited::{MemoryGrowth, require_free_memory};
use crate::pg::query::{self, Record};
use crate::pg::transaction::rewrite;
use std::collections::BTreeMap;
use std::iter::zip;

/// Selects each consenting person's latest row in the source, once the caller appends the ORDER BY.
const LATEST: &str = "
SELECT DISTINCT ON (<key>) <key>, observed_at, dimensions COLLATE \"C\", value FROM <consenting> AS source";

/// Returns the published histograms, in the form of [`by_combination`]. They are read as arrays,
/// because unnesting and regrouping them would cost several times as much.
const PUBLISHED: &str = "
SELECT dimensions, buckets, counts, cardinality(buckets)::bigint FROM <groups> WHERE buckets <> '{}'";

/// Corrects the published histograms to the people per combination and rounded value at the last
/// refresh. They count a nurse who is published only for her city under `{Oslo,NULL}`, so the second
/// SELECT moves her to `{Oslo,nurse}`.
const CORRECTIONS: &str = "
<unpublished>
UNION ALL
SELECT moved.dimensions, released, count
FROM <groups> AS wider JOIN <blocks> ON label = wider.dimensions JOIN <people> AS person ON subject = ANY (members) <in_series>,
    LATERAL (VALUES (label, -1), (person.dimensions, 1)) AS moved (dimensions, count)
WHERE num_nulls(VARIADIC wider.dimensions) > 0 AND person.dimensions <> label";

/// Counts the people per combination and exact value, which requires reading every person.
const EXACT: &str = "SELECT dimensions, value, count(*) FROM <people> GROUP BY 1, 2";

/// Counts the people per series and exact value. Grouping by `dimensions` would be much slower.
const EXACT_BY_SERIES: &str = "
SELECT ARRAY[series], value, count
FROM (SELECT <series_name>::text AS series, value, count(*) FROM <people> GROUP BY 1, 2) AS bin";

/// These return the rows of [`EXACT_BY_SERIES`] as if each person had the average of the series.
const AVERAGE: &str =
    "SELECT '{}'::text[], sum(value) / count(*), count(*) FROM <people> HAVING count(*) > 0";
const AVERAGE_BY_SERIES: &str =
    "SELECT ARRAY[series::text], sum(value) / count(*), count(*) FROM <people> GROUP BY series";

/// For a benchmark with more people, [`at_last_refresh`] uses the rounded values of the published
/// histograms instead of reading all of `<name>_people`. A person counts once per series.
const MOST_EXACT_PEOPLE: i64 = 20_000;

/// The memory for one distinct value of a group, including the copies that a comparison makes.
const BYTES_PER_BIN: usize = 80;

pub type Truths = BTreeMap<LabelTexts, Truth>;

/// The true values of one group's consenting people, whether or not they are published.
#[derive(Default)]
pub struct Truth {
    /// Each person's latest value within the range, which is the value that the benchmark uses.
    pub in_range: Histogram,
    /// The latest value of each person for whom that value is outside the range.
    pub outside: Vec<f64>,
    /// The values of `in_range` whose people have a later value in `outside`.
    superseded: Vec<f64>,
}

impl Truth {
    /// Returns each person's latest value, whether or not it is within the range.
    pub fn latest(&self) -> Histogram {
        let added = self.outside.iter().map(|value| (*value, 1));
        let removed = self.superseded.iter().map(|value| (*value, -1));
        Histogram::new(self.in_range.bins().chain(added).chain(removed).collect())
    }
}

/// Reads each group's exact values from the whole source, including those outside the range.
pub fn from_source(benchmark: &PublishedBenchmark) -> Truths {
    let name = &benchmark.name;
    let bins = format!(
        "SELECT dimensions, value, count(*) FROM ({LATEST} ORDER BY <key>, <latest_first>) AS latest GROUP BY 1, 2"
    );
    let query = by_combination(&anonymous::exclude(name, &bins));
    rewrite::lock_and_read(&rewrite::relations_of_view(name.required(SOURCE)), || {
        let truths = by_group(
            benchmark,
            name.read_many(|| name.rows(&query, &[], combination)),
        );
        with_outside(benchmark, truths)
    })
}

/// Returns the exact values at the last refresh for the total of each series, and for no smaller
/// group. Values outside the range are missing.
pub fn exact_totals(benchmark: &PublishedBenchmark) -> Truths {
    let query = by_combination(EXACT_BY_SERIES);
    by_series(benchmark, benchmark.name.rows(&query, &[], combination))
}

/// Returns the result of [`exact_totals`] as if each person had the average of their series, which
/// is much faster. The error of a total is then at least as large as with the exact values.
pub fn average_totals(benchmark: &PublishedBenchmark) -> Truths {
    let averages = if benchmark.has_series {
        AVERAGE_BY_SERIES
    } else {
        AVERAGE
    };
    let query = by_combination(averages);
    by_series(benchmark, benchmark.name.rows(&query, &[], combination))
}

/// Returns the result of [`exact_totals`] for a benchmark without series, whose values are known.
pub fn of_total(benchmark: &PublishedBenchmark, values: Histogram) -> Truths {
    let mut totals = Vec::new();
    if values.people() > 0 {
        totals.push((Vec::new(), values.bins().collect()));
    }
    by_series(benchmark, totals)
}

fn by_series(benchmark: &PublishedBenchmark, mut combinations: Vec<CombinationCounts>) -> Truths {
    for (label, _) in &mut combinations {
        label.resize(benchmark.columns.len(), None);
    }
    by_group(benchmark, combinations)
}

/// Checks whether the benchmark has at most [`MOST_EXACT_PEOPLE`], so that [`at_last_refresh`]
/// returns exact values instead of rounded ones.
pub fn is_small(benchmark: &PublishedBenchmark) -> bool {
    let is_large = benchmark.name.sql("SELECT sum(people) > $1 FROM <groups>");
    !query::is_true(&is_large, &[MOST_EXACT_PEOPLE.into()])
}

/// Returns each group's values as the last refresh stored them, so without those outside the range.
/// They are rounded if the benchmark has more than [`MOST_EXACT_PEOPLE`].
pub fn at_last_refresh(benchmark: &PublishedBenchmark) -> Truths {
    let name = &benchmark.name;
    let combinations = if is_small(benchmark) {
        name.rows(&by_combination(EXACT), &[], combination)
    } else {
        let query = format!("{PUBLISHED} UNION ALL {}", by_combination(CORRECTIONS));
        name.indexed_rows(&query, &[], combination)
    };
    by_group(benchmark, combinations)
}

/// Reads the source, and adds to `truths` the people whose latest value is outside the range. Their
/// earlier value within the range, if any, is marked as superseded. Values beyond ±1e30 are
/// ignored.
pub fn with_outside(benchmark: &PublishedBenchmark, mut truths: Truths) -> Truths {
    let name = &benchmark.name;
    if benchmark.rules.step.is_none() {
        return truths;
    }

    let inside = name.sql(&anonymous::exclude(name, LATEST));
    let from_outside = format!("FROM ({}) AS", views::rows_outside_range(name));
    let outside = inside.replacen(&name.sql("FROM <source> AS"), &from_outside, 1);
    let [key, latest_first] = ["<key>", "<latest_first>"].map(|word| name.sql(word));
    // IS TRUE prevents a join, which could compute a view again for each person outside the range.
    let is_view = PersonView::of(name).is_some();
    let without_join = if is_view { "IS TRUE" } else { "" };
    let query = format!(
        "WITH outside AS MATERIALIZED ({outside} ORDER BY {key}, {latest_first}),
         inside AS ({inside} WHERE EXISTS (TABLE outside) AND subject IN (SELECT subject FROM outside) {without_join} ORDER BY {key}, {latest_first})
         SELECT dimensions, value, is_outside FROM (
             SELECT *, first_value(is_outside) OVER (PARTITION BY {key} ORDER BY {latest_first}) AS ends_outside
             FROM (SELECT *, true AS is_outside FROM outside UNION ALL SELECT *, false FROM inside) AS candidate) AS ranked
         WHERE ends_outside"
    );

    let keep = |row: &Record| {
        for group in benchmark.groups_of(&row.value(1)) {
            let truth = truths.entry(group).or_default();
            if row.value(3) {
                truth.outside.push(row.value(2));
            } else {
                truth.superseded.push(row.value(2));
            }
        }
    };
    name.read_many(|| collect_rows(&query, &[], keep));
    truths
}

/// A combination of dimensions, with the number of its people per value.
type CombinationCounts = (LabelTexts, Vec<(f64, i64)>);

fn by_combination(bins: &str) -> String {
    format!(
        "SELECT dimensions, array_agg(value), array_agg(count), count(*) FROM ({bins}) AS bin (dimensions, value, count) GROUP BY 1"
    )
}

fn combination(row: &Record) -> CombinationCounts {
    require_free_memory(BYTES_PER_BIN * row.value::<i64>(4) as usize);
    (row.value(1), zip(row.numbers(2), row.numbers(3)).collect())
}

fn by_group(benchmark: &PublishedBenchmark, combinations: Vec<CombinationCounts>) -> Truths {
    let mut groups: BTreeMap<LabelTexts, Vec<_>> = BTreeMap::new();
    let mut growth = MemoryGrowth::default();
    for (label, bins) in combinations {
        for group in benchmark.groups_of(&label) {
            growth.add(BYTES_PER_BIN * bins.len());
            groups.entry(group).or_default().extend_from_slice(&bins);
        }
    }

    let mut truths = Truths::new();
    for (label, bins) in groups {
        truths.entry(label).or_default().in_range = Histogram::new(bins);
    }
    truths
}
