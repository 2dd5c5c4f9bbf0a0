//! Verifies an audit log in slices. A log has one or more named hash chains, each a sequence of
//! *seals* (hash records) numbered from 1. The chains are visited in the order of their names.

use super::walk::{Faults, Walk};
use crate::engines::audit::slices::{self, Range};
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

pub struct Chains {
    log: Oid,
    sizes: BTreeMap<String, i64>,
}

impl Chains {
    pub fn of(log: Oid) -> Chains {
        let sizes = slices::lock_and_measure(log);
        Chains { log, sizes }
    }

    /// Selects up to `limit` seals, beginning with the chain `first`. In each chain, it skips the
    /// seals up to number `after(chain)`. Returns their ranges, and whether more seals remain.
    fn next_ranges(
        &self,
        first: &str,
        after: impl Fn(&str) -> i64,
        mut limit: i64,
    ) -> (Vec<Range>, bool) {
        let mut ranges = Vec::new();
        for (chain, &size) in self.sizes.range(first.to_owned()..) {
            let after = after(chain);
            let until = size.min(after + limit);
            if after < until {
                limit -= until - after;
                let chain = chain.clone();
                ranges.push(Range {
                    chain,
                    after,
                    until,
                });
            }
            if until < size {
                return (ranges, true);
            }
        }
        (ranges, false)
    }

    fn check(&self, ranges: &[Range]) -> Result<(), Faults> {
        Faults::unless_zero(slices::count_faults(self.log, ranges))
    }
}

impl Walk for Chains {
    /// For each chain, the number of the seal after which the new ones begin.
    type Marks = BTreeMap<String, i64>;
    /// A chain, and the last seal of it that was checked.
    type Place = (String, i64);

    fn rows(&self) -> i64 {
        self.sizes.values().sum()
    }

    fn end(&self) -> Self::Marks {
        self.sizes.clone()
    }

    fn check_new(&self, marks: &mut Self::Marks, limit: i64) -> Result<bool, Faults> {
        // The log may have been dropped and created again. Discard the stored position of a chain
        // that is now missing or shorter, so that it is verified from its start.
        marks.retain(|chain, checked| self.sizes.get(chain).is_some_and(|size| *checked <= *size));
        let (ranges, has_more) =
            self.next_ranges("", |chain| marks.get(chain).copied().unwrap_or(0), limit);
        if !ranges.is_empty() {
            self.check(&ranges)?;
        }
        marks.extend(ranges.into_iter().map(|range| (range.chain, range.until)));
        Ok(has_more)
    }

    fn check_next(&self, place: &mut Self::Place, limit: i64) -> Result<i64, Faults> {
        let after = |chain: &str| if chain == place.0 { place.1 } else { 0 };
        let (ranges, has_more) = self.next_ranges(&place.0, after, limit);
        self.check(&ranges)?;
        *place = match ranges.last() {
            Some(last) if has_more => (last.chain.clone(), last.until),
            _ => {
                Faults::unless_zero(slices::count_faults_outside_ranges(self.log))?;
                Self::Place::default()
            }
        };
        Ok(ranges.iter().map(|range| range.until - range.after).sum())
    }
}
