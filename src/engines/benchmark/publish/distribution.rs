//! Spreads people evenly over blocks, and checks whether a block is safe to publish. Makes no calls to PostgreSQL.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

#[derive(Clone, Copy)]
pub struct BucketedValue {
    pub exact: f64,
    /// The value as the histograms round it.
    pub bucket: f64,
}

impl BucketedValue {
    /// Returns a value of which only the bucket is known.
    pub fn rounded(bucket: f64) -> BucketedValue {
        BucketedValue {
            exact: bucket,
            bucket,
        }
    }
}

/// Returns a sort key that orders items at random.
pub fn shuffle_key(seed: u64, item: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one((seed, item))
}

/// Returns the most blocks of at least `k` that are all fit, as indexes of `values`. All values enter, or none.
pub fn split_evenly(
    values: &[BucketedValue],
    k: usize,
    seed: u64,
    is_fit: impl Fn(&[BucketedValue]) -> bool,
) -> Vec<Vec<usize>> {
    let mut order: Vec<_> = (0..values.len()).collect();
    order.sort_by(|a, b| values[*b].exact.total_cmp(&values[*a].exact));
    let fits = |block: &Vec<usize>| is_fit(&block.iter().map(|i| values[*i]).collect::<Vec<_>>());
    // Larger blocks are fit more easily, so this bisects. The first attempt usually succeeds.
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

/// Gives each block one of every `count` neighbours in `order`, at random.
fn spread(mut order: Vec<usize>, count: usize, seed: u64) -> Vec<Vec<usize>> {
    for neighbours in order.chunks_mut(count) {
        neighbours.sort_by_cached_key(|index| shuffle_key(seed, index));
    }
    let block = |first: usize| order[first..].iter().step_by(count).copied().collect();
    (0..count).map(block).collect()
}

/// Returns the bucket of more than half of the values, and the number of values in other buckets.
pub fn majority(values: &[BucketedValue]) -> Option<(f64, usize)> {
    let mut buckets: Vec<_> = values.iter().map(|value| value.bucket).collect();
    let middle = buckets.len().checked_sub(1)? / 2;
    let median = *buckets.select_nth_unstable_by(middle, f64::total_cmp).1;
    let others = buckets.iter().filter(|bucket| **bucket != median).count();
    (2 * others < buckets.len()).then_some((median, others))
}

/// Returns the bucket that all members share, or all but one. That one could learn the bucket of every other member.
pub fn shared_bucket(values: &[BucketedValue]) -> Option<f64> {
    majority(values).and_then(|(bucket, others)| (others <= 1).then_some(bucket))
}

/// Checks that the two largest absolute values make up at most 85 % of the sum. The rest must add up to at least
/// a tenth of the largest. Otherwise the two largest contributors could estimate each other's value from the sum.
pub fn is_balanced(values: impl Iterator<Item = f64>) -> bool {
    let mut sizes: Vec<f64> = values.map(f64::abs).collect();
    sizes.sort_by(f64::total_cmp);
    let sum: f64 = sizes.iter().sum();
    matches!(sizes[..], [.., second, first] if !dominate(first, second, sum))
}

/// The opposite of [`is_balanced`], given the two values farthest from 0 and the sum of all absolute values.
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
