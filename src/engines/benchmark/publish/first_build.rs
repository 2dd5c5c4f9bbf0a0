//! Fills an empty benchmark, and forms the blocks of each combination. This is faster than the
//! general refresh, because it writes each row of `<name>_people` once, with its block.

use super::assignment::{BLOCK_COLUMNS, BlockAssigner, Candidate, array, block_row};
use super::blocks::Blocks;
use super::scan::SourceScan;
use crate::engines::benchmark::arithmetic::distribution::{self, BucketedValue};
use crate::engines::benchmark::setup::views;
use crate::pg::direct::bulk_insert;
use crate::pg::limited::in_scratch_memory;
use crate::pg::query;
use crate::pg::rows::{self, typed_datum};
use rustc_hash::{FxHashMap, FxHashSet};

/// Limits the memory of the array in which values are passed to SQL for rounding.
const VALUES_PER_QUERY: usize = 10_000;

/// Inserts a row for each combination in $1, with its number of people from $2. The arrays $5
/// (buckets) and $6 (counts) contain all histograms one after another, and $3 and $4 have the first
/// and last position of each. The blocks of a combination have the numbers from $7 to $8.
const FIRST_GROUPS: &str = "
INSERT INTO <groups>
SELECT dimensions, people, $5[first:last], $6[first:last],
       (SELECT coalesce(sum(total), 0) FROM <blocks> WHERE block BETWEEN lowest AND highest), now()
FROM unnest($1, $2, $3, $4, $7, $8) AS one (literal, people, first, last, lowest, highest),
     CAST(convert_from(literal, 'UTF8') AS text[]) AS dimensions";

const PERSON_COLUMNS: &[&str; 6] = &[
    "subject",
    "dimensions",
    "value",
    "bucket",
    "block",
    "released",
];

/// A combination as an array literal, such as `{Oslo,nurse}`, with the people who have it.
type CombinationPeople = (String, Vec<Candidate>);

/// Fills a benchmark that has no series, no people and no cooldowns. Returns false, and writes
/// nothing, if a person has rows with different combinations, or several rows with the latest time.
pub fn fill(blocks: &Blocks, scan: SourceScan) -> bool {
    let buckets = round_each(blocks, &scan);
    let Some(mut combinations) = by_combination(scan, &buckets) else {
        return false;
    };

    // Compute the majority's bucket from the scan. `Blocks` would otherwise query the benchmark's
    // tables for it, which are still empty.
    blocks.usual.get_or_init(|| {
        let people = combinations.iter().flat_map(|(_, people)| people);
        let usual = distribution::majority(&people.map(|one| one.value).collect::<Vec<_>>());
        let mut by_series = FxHashMap::default();
        if let Some((bucket, _)) = usual {
            by_series.insert(None, bucket);
        }
        by_series
    });

    let mut assigner = BlockAssigner::new(blocks);
    let mut formed = Vec::new();
    for (index, (_, candidates)) in combinations.iter_mut().enumerate() {
        let everybody: Vec<_> = (0..candidates.len()).collect();
        candidates.sort_by_cached_key(|one| distribution::shuffle_key(assigner.seed, &one.subject));
        let assigned = assigner.split(&None, candidates, &everybody);
        formed.extend(assigned.into_iter().map(|members| (members, index)));
    }

    let labels: Vec<_> = combinations
        .iter()
        .map(|(label, _)| typed_datum::text_array(label))
        .collect();
    let table = blocks.name.required("blocks");
    bulk_insert::fill(table, BLOCK_COLUMNS, &formed, |(members, index)| {
        block_row(blocks, &labels[*index], &combinations[*index].1, members)
    });
    drop(formed);
    insert_groups(blocks, &combinations);

    let mut people = Vec::new();
    for (index, (_, candidates)) in combinations.iter_mut().enumerate() {
        people.extend(candidates.drain(..).map(|one| (one, index)));
    }
    // Sort by primary key, which speeds up building its index.
    people.sort_unstable_by(|a, b| a.0.subject.order(&b.0.subject));

    bulk_insert::fill(
        blocks.name.required("people"),
        PERSON_COLUMNS,
        &people,
        |(one, index)| {
            [
                blocks.id_type.one(Some(&one.subject)),
                typed_datum::shared(&labels[*index]),
                one.value.exact.into(),
                one.value.bucket.into(),
                one.block.into(),
                one.block.map(|_| one.value.bucket).into(),
            ]
        },
    );
    true
}

/// Maps the bits of each distinct value to its bucket. Rounding to significant digits prints and
/// parses the number, which is too slow to repeat for each person with the same value.
fn round_each(blocks: &Blocks, scan: &SourceScan) -> FxHashMap<u64, f64> {
    let bucket = views::bucket("value", blocks.step);
    let statement = format!("SELECT value, {bucket} FROM unnest($1) AS value");
    let values = scan.people.values().map(|latest| latest.value.to_bits());
    let distinct: FxHashSet<u64> = values.collect();
    let distinct: Vec<f64> = distinct.into_iter().map(f64::from_bits).collect();

    let mut buckets = FxHashMap::default();
    for values in distinct.chunks(VALUES_PER_QUERY) {
        in_scratch_memory(|| {
            query::for_each(&statement, &[array(values, |value| *value)], |row| {
                buckets.insert(row.value::<f64>(1).to_bits(), row.value(2));
            });
        });
    }
    buckets
}

fn insert_groups(blocks: &Blocks, combinations: &[CombinationPeople]) {
    let mut bins = Vec::new();
    let mut slices = Vec::new();
    for (_, candidates) in combinations {
        let assigned = candidates.iter().filter(|one| one.block.is_some());
        let mut buckets: Vec<_> = assigned.map(|one| one.value.bucket).collect();
        buckets.sort_unstable_by(f64::total_cmp);

        let first = bins.len() as i32 + 1;
        for bin in buckets.chunk_by(f64::eq) {
            bins.push((bin[bin.len() - 1], bin.len() as i64));
        }
        slices.push((first, bins.len() as i32));
    }

    let block_numbers = combinations
        .iter()
        .map(|(_, people)| people.iter().filter_map(|one| one.block));
    let arguments = [
        array(combinations, |(label, _)| label.clone().into_bytes()),
        array(combinations, |(_, people)| people.len() as i64),
        array(&slices, |(first, _)| *first),
        array(&slices, |(_, last)| *last),
        array(&bins, |(bucket, _)| *bucket),
        array(&bins, |(_, people)| *people),
        rows::array::of(block_numbers.clone().map(Iterator::min)),
        rows::array::of(block_numbers.map(Iterator::max)),
    ];
    blocks.name.indexed_rows(FIRST_GROUPS, &arguments, |_| ());
}

/// Returns each combination with the latest values of its people. Returns `None` if a person's
/// rows have different combinations, or several have the latest time.
fn by_combination(
    scan: SourceScan,
    buckets: &FxHashMap<u64, f64>,
) -> Option<Vec<CombinationPeople>> {
    let labels = scan.combinations.into_iter();
    let mut combinations: Vec<CombinationPeople> =
        labels.map(|label| (label, Vec::new())).collect();
    for ((subject, _), latest) in scan.people {
        if latest.has_several_groups || latest.is_tied {
            return None;
        }
        combinations[latest.combination as usize].1.push(Candidate {
            subject,
            value: BucketedValue {
                exact: latest.value,
                bucket: *buckets.get(&latest.value.to_bits())?,
            },
            tried: None,
            block: None,
        });
    }

    // The scan's order depends on the query plan. Sort, so that `setseed()` reproduces the blocks.
    combinations.sort_by(|a, b| a.0.cmp(&b.0));
    Some(combinations)
}
