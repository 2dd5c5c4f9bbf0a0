//! Measures how far a published average is from the true one. Makes no calls to PostgreSQL.
//!
//! A benchmark with a *range* (`minimum` and `maximum`) rounds to a *step* of at most 1 % of it. k
//! is the fewest people that a statistic may describe.

use super::truth::Truth;
use crate::engines::benchmark::arithmetic::distribution;
use crate::engines::benchmark::arithmetic::statistics::{Histogram, Rules};

/// Returns the error of a published average, to compare with the option `max_error`. It is the
/// difference from the true average, divided by the mean absolute value or by 100 steps, whichever
/// is less. Up to two extreme outliers are ignored if that reduces the error.
pub fn relative_error(average: f64, truth: &Truth, rules: Rules) -> f64 {
    let error = |values: &Histogram| {
        let difference = (average - values.average()).abs();
        // Tolerate one step, up to a tenth of the standard deviation. With yes-or-no answers, a
        // rate of 5.4 % is published as 5 %, and no choice of range could improve that.
        let unavoidable = rules.step.unwrap_or(0.0).min(0.1 * values.deviation());
        if difference <= unavoidable {
            return 0.0;
        }
        let largest_scale = rules.step.map_or(f64::MAX, |step| 100.0 * step);
        difference / values.mean_absolute().min(largest_scale)
    };
    let latest = truth.latest();
    error(&latest).min(error(&without_absurd(&latest, &truth.outside, rules)))
}

/// Checks whether a group's published average is off by more than five steps. Without a range, it
/// must be off by 15 %, both with and without extreme outliers. The limit doubles below 100 people.
/// Rounding, excluded people and outdated values usually explain smaller differences.
pub fn exceeds_group_tolerance(average: f64, values: &Histogram, rules: Rules) -> bool {
    let differs = |values: &Histogram| {
        let of_large_group = match rules.step {
            Some(step) => 5.0 * step,
            None => 0.15 * values.mean_absolute(),
        };
        let factor = if values.people() < 100 { 2.0 } else { 1.0 };
        (average - values.average()).abs() > factor * of_large_group
    };
    differs(values) && differs(&without_absurd(values, &[], rules))
}

/// Removes up to two outliers that dominate the sum of even the k largest values, such as a salary
/// with six extra zeros, because they can move the true average anywhere. With a range, it removes
/// only values that are `outside` it.
fn without_absurd(values: &Histogram, outside: &[f64], rules: Rules) -> Histogram {
    let mut remaining = values.clone();
    for _ in 0..2 {
        let largest = remaining.largest(rules.k.max(3) as usize);
        if remaining.people() <= rules.k
            || distribution::is_balanced(largest.iter().copied())
            || (rules.step.is_some() && !outside.contains(&largest[0]))
        {
            break;
        }
        remaining.add(&Histogram::new(vec![(largest[0], -1)]));
    }
    remaining
}
