//! Decides whether a group's published average is near enough to the true one to be shown. Makes no
//! calls to PostgreSQL.
//!
//! The average is off because people are missing from it, and because published values are
//! outdated. The *margin of error* bounds the second effect, and estimates the first.
//!
//! The true error must never decide. A member could edit her own salary until the row vanishes, and
//! the value at which it does would reveal a colleague's raise. So each person only adds a coarse,
//! unsigned *weight*, and the tolerance depends on published numbers alone.

use super::statistics::Histogram;

pub const DEFAULT_MAX_ERROR: f64 = 0.1;

/// The weight of a missing person who is unlike the published ones, because no block consists of
/// people with the same dimension values.
const WITHOUT_BLOCK: f64 = 4.0;
/// The weight of a person whose latest value is outside the range.
const OUTSIDE_RANGE: f64 = 8.0;

/// What a group's published values omit.
#[derive(Clone, Default)]
pub struct Omissions {
    /// The number of the group's people at the last refresh, whether or not they are published.
    pub people: i64,
    /// The absolute differences between people's current and published rounded values.
    pub drifts: Histogram,
    /// The people whose combination of dimension values has no block of its own, less the people
    /// in wider blocks. It can be negative.
    pub without_block: i64,
    pub outside_range: i64,
}

/// Returns a label's part of [`Omissions::without_block`]. `people` have the label as their
/// combination, and `published` people are in its blocks. The members of a wider label's blocks
/// have combinations of their own, where they count as without a block.
pub fn without_block(people: i64, published: i64, is_wider: bool) -> i64 {
    if published <= 0 {
        people
    } else if is_wider {
        (people - published).min(0)
    } else {
        0
    }
}

/// Returns the accepted difference from `average`: its share `max_error`, or five rounding steps if
/// that is more.
pub fn tolerance(average: f64, max_error: f64, step: Option<f64>) -> f64 {
    (max_error * average.abs()).max(5.0 * step.unwrap_or(0.0))
}

impl Omissions {
    pub fn add(&mut self, other: &Omissions) {
        self.people += other.people;
        self.drifts.add(&other.drifts);
        self.without_block += other.without_block;
        self.outside_range += other.outside_range;
    }

    /// Checks whether the margin of error of the `published` values is within `tolerance`.
    pub fn are_within(&self, tolerance: f64, max_error: f64, published: &Histogram) -> bool {
        let included = published.people();
        let everybody = self.people.max(included);
        if tolerance == 0.0 {
            return included == everybody && self.drifts.people() + self.outside_range == 0;
        }

        let mut weights = WITHOUT_BLOCK * self.without_block.max(0) as f64
            + OUTSIDE_RANGE * self.outside_range as f64;
        // Both weights are multiples of the default tolerance. If they did not shrink with a larger
        // one, no `max_error` would show the rows of a small site.
        weights *= (DEFAULT_MAX_ERROR / max_error).min(1.0);
        for (drift, people) in self.drifts.bins() {
            weights += weight(drift / tolerance) * people as f64;
        }

        // Two standard errors of a sample without replacement.
        let mut sampling = 0.0;
        if included < everybody {
            let missing = 1.0 / included as f64 - 1.0 / everybody as f64;
            sampling = 2.0 * published.deviation() / tolerance * missing.sqrt();
        }
        weights / included as f64 + sampling <= 1.0
    }
}

/// Rounds a drift, as a multiple of the tolerance, up to 4, 16, 64 and so on. Returns 0 for a drift
/// within the tolerance.
fn weight(drift: f64) -> f64 {
    // Subtract 1e-9, because a drift of 0.4 - 0.3 exceeds a tolerance of 0.1 in binary.
    let power = (drift.log(4.0) - 1e-9).ceil();
    if power > 0.0 { 4f64.powf(power) } else { 0.0 }
}
