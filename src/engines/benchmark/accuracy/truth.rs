//! Reads the true values of each group, to compare them with the published statistics. They come
//! from the benchmark's source query, or from what the last refresh stored in `<name>_people`.

use crate::engines::benchmark::arithmetic::statistics::Histogram;
use crate::engines::benchmark::objects::name::SOURCE;
use crate::engines::benchmark::objects::{anonymous, range};
use crate::engines::benchmark::reading::read::PublishedBenchmark;
use crate::engines::benchmark::reading::sums::LabelTexts;
use crate::pg::limited::{MemoryGrowth, require_free_memory};
use crate::pg::query::{self, Record, Uncached};
use crate::pg::transaction::rewrite;
use std::collections::BTreeMap;
use std::iter::zip;

/// Selects each consenting person's latest row in the source.
const LATEST: &str = "(
SELECT * FROM (SELECT DISTINCT ON (<key>) dimensions COLLATE \"C\", value, <is_tied> AS is_tied
               FROM <consenting> AS source ORDER BY <key>, <latest_first>) AS latest
WHERE NOT is_tied)";

/// The memory for one distinct value of a group, including the copies that a comparison makes.
const BYTES_PER_BIN: usize = 80;

/// The values of each group's consenting people, whether or not they are published.
pub type Truths = BTreeMap<LabelTexts, Histogram>;

/// Reads the whole source, including the values outside the range.
pub fn from_source(benchmark: &PublishedBenchmark) -> Truths {
    let name = &benchmark.name;
    let people = range::with_any_value(name, &anonymous::exclude(name, LATEST));
    rewrite::lock_and_read(&rewrite::relations_of_view(name.required(SOURCE)), || {
        name.read_many(|| by_group(benchmark, &people))
    })
}

pub fn at_last_refresh(benchmark: &PublishedBenchmark) -> Truths {
    by_group(benchmark, &benchmark.name.sql("<people>"))
}

/// Adds each row of the relation `people` to all groups in which its `dimensions` count.
fn by_group(benchmark: &PublishedBenchmark, people: &str) -> Truths {
    let query = format!(
        "SELECT dimensions, array_agg(value), array_agg(count), count(*)
         FROM (SELECT dimensions, value, count(*) FROM {people} AS person GROUP BY 1, 2) AS bin GROUP BY 1"
    );
    let mut groups: BTreeMap<LabelTexts, Vec<(f64, i64)>> = BTreeMap::new();
    let mut growth = MemoryGrowth::default();
    query::for_each(Uncached(&query), &[], |row: &Record| {
        require_free_memory(BYTES_PER_BIN * row.value::<i64>(4) as usize);
        let bins: Vec<_> = zip(row.numbers(2), row.numbers(3)).collect();
        for group in benchmark.groups_of(&row.value(1)) {
            growth.add(BYTES_PER_BIN * bins.len());
            groups.entry(group).or_default().extend_from_slice(&bins);
        }
    });

    let groups = groups.into_iter();
    groups
        .map(|(label, bins)| (label, Histogram::new(bins)))
        .collect()
}
