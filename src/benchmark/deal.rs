//! Assigns people to blocks at random, and checks whether a block is safe to publish. Makes no calls to PostgreSQL.

use pgrx::Uuid;
use rustc_hash::FxHashMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::ops::Range;

/// A candidate for a block, with one observed value.
#[derive(Clone, Copy)]
pub struct Person {
    pub subject: Uuid,
    pub observed_at: i64,
    pub value: f64,
    /// The value as the histograms round it.
    pub bucket: f64,
    /// The index of the person's label in the caller's list of labels.
    pub label: i32,
    pub block: Option<i32>,
}

/// Drains `read` into `people`, keeping each person's latest value. If the times are equal, the larger value wins.
pub fn keep_latest(people: &mut FxHashMap<Uuid, Person>, read: &mut Vec<Person>) {
    for person in read.drain(..) {
        let known = people.entry(person.subject).or_insert(person);
        if (known.observed_at, known.value) < (person.observed_at, person.value) {
            *known = person;
        }
    }
}

/// Orders the people by label, and at random within each.
pub fn shuffle(people: &mut [Person], seed: u64) {
    let hasher = BuildHasherDefault::<DefaultHasher>::default();
    people.sort_by_cached_key(|one| (one.label, hasher.hash_one((seed, one.subject))));
}

/// Splits the indexes `0..people` into blocks of at least `size`. With a `limit`, returns at most that many blocks
/// of exactly `size`, which leaves the remaining people for other labels.
pub fn split(people: usize, size: usize, limit: Option<i64>) -> impl Iterator<Item = Range<usize>> {
    let blocks = (people / size).min(limit.unwrap_or(i64::MAX) as usize);
    let dealt = limit.map_or(people, |_| blocks * size);
    (0..blocks).map(move |block| dealt * block / blocks..dealt * (block + 1) / blocks)
}

/// Checks that at least two distinct buckets remain after removing any one member.
/// Otherwise that member could learn the bucket of every other member.
pub fn is_diverse(buckets: &[f64]) -> bool {
    let mut buckets = buckets.to_vec();
    buckets.sort_by(f64::total_cmp);
    let n = buckets.len();
    n >= 3 && buckets[0] != buckets[n - 2] && buckets[1] != buckets[n - 1]
}

/// Checks that the two largest absolute values make up at most 85 % of the sum. The rest must add up to at least
/// a tenth of the largest. Otherwise the two largest contributors could estimate each other's value from the sum.
pub fn is_balanced(values: &[f64]) -> bool {
    let mut sizes: Vec<f64> = values.iter().map(|value| value.abs()).collect();
    sizes.sort_by(f64::total_cmp);
    let sum: f64 = sizes.iter().sum();
    matches!(sizes[..], [.., second, first] if first + second <= (0.85 * sum).min(sum - 0.1 * first))
}
