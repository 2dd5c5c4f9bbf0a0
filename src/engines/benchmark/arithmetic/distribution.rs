//! Distributes people over blocks so that each gets both high and low values, and checks whether a
//! block is *fit*, which means safe to publish. Makes no calls to PostgreSQL.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

#[derive(Clone, Copy)]
pub struct BucketedValue {
    pub exact: f64,
    /// `exact` rounded to the benchmark's step, or to two significant digits: 52,300 becomes
    /// 52,000.
    pub bucket: f64,
}

impl BucketedValue {
    /// Uses `bucket` as the exact value too, for callers that only have the rounded one.
    pub fn rounded(bucket: f64) -> BucketedValue {
        BucketedValue {
            exact: bucket,
            bucket,
        }
    }
}

/// Returns a sort key that shuffles items. The same seed and item always give the same key.
pub fn shuffle_key(seed: u64, item: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one((seed, item))
}

/// Splits all `values` into as many blocks of at least `k` as it can while each passes `is_fit`. A
/// block is a list of indexes of `values`. Returns no block if it finds no such split.
pub fn split_evenly(
    values: &[BucketedValue],
    k: usize,
    seed: u64,
    is_fit: impl Fn(&[BucketedValue]) -> bool,
) -> Vec<Vec<usize>> {
    let mut order: Vec<_> = (0..values.len()).collect();
    order.sort_by(|a, b| values[*b].exact.total_cmp(&values[*a].exact));
    let fits = |block: &Vec<usize>| is_fit(&block.iter().map(|i| values[*i]).collect::<Vec<_>>());

    // Bisect on the number of blocks, because fewer and larger blocks are more likely to be fit.
    // The first attempt, with the most blocks, usually succeeds.
    let mut best = Vec::new();
    let mut count = values.len() / k;
    let mut too_many = count + 1;
    while count > best.len() {
        let blocks = spread(order.clone(), count, seed);
        if blocks.iter().all(fits) {
            best = blocks;
        } else {
            too_many = count;
        }
        count = (best.len() + too_many) / 2;
    }
    best
}

/// Makes `count` blocks from `order`, which is sorted by value. Each run of `count` neighbours is
/// shuffled, and gives one member to each block.
fn spread(mut order: Vec<usize>, count: usize, seed: u64) -> Vec<Vec<usize>> {
    for neighbours in order.chunks_mut(count) {
        neighbours.sort_by_cached_key(|index| shuffle_key(seed, index));
    }
    let block = |first: usize| order[first..].iter().step_by(count).copied().collect();
    (0..count).map(block).collect()
}

/// Returns the bucket that more than half of the values have, if any, and the number of values in
/// other buckets.
pub fn majority(values: &[BucketedValue]) -> Option<(f64, usize)> {
    let mut buckets: Vec<_> = values.iter().map(|value| value.bucket).collect();
    let middle = buckets.len().checked_sub(1)? / 2;
    let median = *buckets.select_nth_unstable_by(middle, f64::total_cmp).1;
    let others = buckets.iter().filter(|bucket| **bucket != median).count();
    (2 * others < buckets.len()).then_some((median, others))
}

/// Returns the bucket that all values have, or all but one. The one member who differs could
/// subtract their own value from the block's sum, and learn everybody else's bucket.
pub fn shared_bucket(values: &[BucketedValue]) -> Option<f64> {
    majority(values).and_then(|(bucket, others)| (others <= 1).then_some(bucket))
}

/// Checks that the two largest absolute values make up at most 85 % of the sum, and that the others
/// add up to at least a tenth of the largest. Otherwise the two largest contributors could estimate
/// each other's value from the sum.
pub fn is_balanced(values: impl Iterator<Item = f64>) -> bool {
    let mut sizes: Vec<f64> = values.map(f64::abs).collect();
    sizes.sort_by(f64::total_cmp);
    let sum: f64 = sizes.iter().sum();
    matches!(sizes[..], [.., second, first] if !dominate(first, second, sum))
}

/// Checks whether the two values farthest from 0 exceed 85 % of `sum`, the sum of all absolute
/// values, or the others add up to less than a tenth of the farthest, `first`.
pub fn dominate(first: f64, second: f64, sum: f64) -> bool {
    first.abs() + second.abs() > (0.85 * sum).min(sum - 0.1 * first.abs())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_people_enter_the_most_blocks_that_are_fit_or_none_do() {
        for rare in 0..=50 {
            let answers = (0..100).map(|person| f64::from(person < rare));
            let values: Vec<_> = answers.map(BucketedValue::rounded).collect();
            let blocks = split_evenly(&values, 5, 7, |block| shared_bucket(block).is_none());
            assert_eq!(blocks.len(), (rare / 2).min(20), "{rare} rare answers");
            let mut assigned = blocks.concat();
            assigned.sort_unstable();
            assert_eq!(assigned, Vec::from_iter(0..if rare < 2 { 0 } else { 100 }));
        }
    }
}
