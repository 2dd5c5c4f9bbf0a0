//! Sorts with little machine code. The standard library compiles its sort once for each call, which takes 8 KB each, and
//! collecting into a B-tree sorts too. These functions share one sort. Code that sorts many rows keeps the standard one.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// Stable sorts of a slice.
pub trait OrderBy<T> {
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    /// Computes each key once.
    fn order_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);
}

impl<T> OrderBy<T> for [T] {
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        let partners = swap_partners(self.len(), &|a, b| compare(&self[a], &self[b]));
        swap_all(self, partners);
    }

    fn order_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K) {
        if self.len() > 1 {
            let keys = Vec::from_iter(self.iter().map(key));
            swap_all(
                self,
                swap_partners(keys.len(), &|a, b| keys[a].cmp(&keys[b])),
            );
        }
    }
}

/// Returns for each place in turn the place that holds its element by then.
#[inline(never)]
fn swap_partners(length: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut partners = Vec::from_iter(0..length);
    partners.sort_by(|a, b| compare(*a, *b));
    for place in 0..length {
        while partners[place] < place {
            partners[place] = partners[partners[place]];
        }
    }
    partners
}

fn swap_all<T>(elements: &mut [T], partners: Vec<usize>) {
    for (place, partner) in partners.into_iter().enumerate() {
        elements.swap(place, partner);
    }
}

pub fn set_of<T: Ord>(elements: impl IntoIterator<Item = T>) -> BTreeSet<T> {
    let mut set = BTreeSet::new();
    for element in elements {
        set.insert(element);
    }
    set
}

/// The last value of a key counts.
pub fn map_of<K: Ord, V>(pairs: impl IntoIterator<Item = (K, V)>) -> BTreeMap<K, V> {
    let mut map = BTreeMap::new();
    for (key, value) in pairs {
        map.insert(key, value);
    }
    map
}

#[cfg(test)]
mod claims_of_ordering {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(70), ..Default::default() })]

        #[test]
        fn the_order_is_that_of_the_standard_stable_sort(pairs in prop::collection::vec((0..9_u8, any::<u8>()), 0..80)) {
            let [mut model, mut by_key, mut compared] = [(); 3].map(|()| pairs.clone());
            model.sort_by_key(|pair| pair.0);
            by_key.order_by_key(|pair| pair.0);
            compared.order_by(|one, other| one.0.cmp(&other.0));
            prop_assert_eq!(&by_key, &model);
            prop_assert_eq!(&compared, &model);
        }
    }
}
