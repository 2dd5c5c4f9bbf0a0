//! `benchmark_histogram()` returns the distribution of each shown group of a benchmark with the
//! option `brackets`. A bar consists of whole brackets, so it reveals no more than they do.

use super::read::as_reader;
use crate::error::{self, brackets as errors};
use pgrx::{AnyNumeric, JsonB};

/// The group, the bar's lower and upper bound, and its rounded number of people.
pub type HistogramRow = (JsonB, Option<AnyNumeric>, Option<AnyNumeric>, i64);

pub fn histogram(name: &str) -> Vec<HistogramRow> {
    as_reader(name, |benchmark| {
        let Some(brackets) = benchmark.brackets() else {
            error::raise(errors::histogram_of_blocks(&benchmark.name.view()));
        };
        let band = benchmark.rules.band;

        let mut rows = Vec::new();
        for group in benchmark.statistics() {
            let (Some(counts), Some(edges)) = (&group.brackets, &brackets.edges) else {
                continue;
            };
            // The outer bounds stay NULL, because they would reveal the bracket of the lowest and
            // the highest value.
            let bars = counts.bars(benchmark.rules.k);
            let mut lower = None;
            for (index, bar) in bars.iter().enumerate() {
                let upper = bars.get(index + 1).map(|next| edges.between(bar, next));
                let upper = upper.and_then(|bound| AnyNumeric::try_from(bound).ok());
                let dimensions = benchmark.object(&group.label);
                rows.push((dimensions, lower, upper.clone(), bar.people / band * band));
                lower = upper;
            }
        }
        rows
    })
}
