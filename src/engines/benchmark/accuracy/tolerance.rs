//! Measures how far a published average is from the true one. Makes no calls to PostgreSQL.

use super::truth::Truth;
use crate::engines::benchmark::publish::distribution;
use crate::engines::benchmark::reading::statistics::{Histogram, Rules};

/// Returns the smallest `max_error` that accepts a published average. The difference is relative to the mean of the absolute
/// values, or to 100 rounding steps if that is less.
pub fn relative_error(average: f64, truth: &Truth, rules: Rules) -> f64 {
    let error = |values: &Histogram| {
        let difference = (average - values.average()).abs();
        // One step is tolerated if it is small against the spread: no range publishes a rate of 5.4 % better than as 5 %.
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

/// Checks whether a group differs by more than rounding, cooldowns and pending renewals usually explain.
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

/// Removes up to two values that would dominate any block of k people, because such a value can move the true average
/// anywhere. With a range, only a value in `outside` can be absurd.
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
