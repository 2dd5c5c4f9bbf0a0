//! Counts all people by their bucket at the last refresh, whether or not they are published.

use super::name::BenchmarkName;
use crate::engines::benchmark::arithmetic::statistics::Histogram;
use crate::pg::query::Record;
use std::collections::BTreeMap;
use std::iter::zip;

/// Returns histograms to be added up. To read few people, it starts from the published histograms,
/// adds the people without a block, and moves those whose bucket differs from the published one
/// (`released`).
const PARTS: &str = "
SELECT dimensions[<series>], buckets, counts FROM <groups>
UNION ALL
SELECT dimensions[<series>], ARRAY[bucket], ARRAY[sum(change)] FROM (
    SELECT dimensions, bucket, 1 FROM <people> WHERE block IS NULL
    UNION ALL SELECT dimensions, unnest(ARRAY[bucket, released]), unnest(ARRAY[1, -1]) FROM <people> WHERE bucket <> released
) AS person (dimensions, bucket, change) GROUP BY 1, bucket";

/// Returns the histogram of each series. A benchmark without series has the one key `None`.
pub fn by_series(name: &BenchmarkName) -> BTreeMap<Option<String>, Histogram> {
    let read = |row: &Record| (row.text(1), zip(row.numbers(2), row.numbers(3)));
    let mut histograms: BTreeMap<_, Histogram> = BTreeMap::new();
    for (series, bins) in name.indexed_rows(PARTS, &[], read) {
        let part = Histogram::new(bins.collect());
        histograms.entry(series).or_default().add(&part);
    }
    histograms
}
