//! Counts the consenting people with a usable value by their state, for `benchmark_table()`.

use super::read::PublishedBenchmark;
use crate::engines::benchmark::brackets::source::CountedPeople;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::pg::query::Record;
use std::collections::BTreeMap;

/// The histograms count the members of blocks, and a partial index finds the other people. So this
/// need not read all of `<name>_people`.
const OF_BLOCKS: &str = "
SELECT 'included', coalesce(sum(count), 0)::bigint FROM <groups> CROSS JOIN unnest(counts) AS count
UNION ALL
SELECT CASE WHEN rests_until > now() THEN 'in cooldown' WHEN tried IS NOT NULL THEN 'equal or dominant values' ELSE 'waiting' END, count(*)
FROM <people> WHERE block IS NULL GROUP BY 1";

/// Returns the states, such as `included`, and the number of people in each.
pub fn count(name: &BenchmarkName) -> (Vec<String>, Vec<i64>) {
    let read = |row: &Record| (row.value::<String>(1), row.value::<i64>(2));
    let states = PublishedBenchmark::open(name, |benchmark| {
        let Some(brackets) = benchmark.brackets() else {
            return name.rows(OF_BLOCKS, &[], read);
        };
        let state = |counted: CountedPeople| {
            let state = counted.back_on.map_or("included", |_| "in cooldown");
            (state.to_owned(), counted.brackets.people())
        };
        let mut states = BTreeMap::new();
        for (state, people) in brackets.count().into_iter().map(state) {
            *states.entry(state).or_default() += people;
        }
        states.into_iter().collect()
    });
    states.into_iter().unzip()
}
