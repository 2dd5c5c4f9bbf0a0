//! Computes and rounds the statistics of a group from the histogram of its people's values. Makes
//! no calls to PostgreSQL.
//!
//! No statistic may describe fewer than k people. So a quantile is the mean of a *window* of at
//! least k neighbouring values: with k = 5, the median of 11 people is the mean of the 4th to 8th.
//! [`windows`] has the exception for a value that many people share. A benchmark's range determines
//! its rounding *step*.

use std::ops::Range;

/// The fractions of the columns `median`, `p25`, `p75` and `p90`.
pub const QUANTILES: [f64; 4] = [0.5, 0.25, 0.75, 0.9];

/// The limits for values if the user gives no `minimum` and `maximum`. Sums of larger values could
/// overflow.
pub const WIDEST_RANGE: (f64, f64) = (-1e30, 1e30);

#[derive(Clone, Copy, Debug)]
pub struct Rules {
    pub k: i64,
    /// The published number of contributors is rounded down to a multiple of this.
    pub band: i64,
    /// Statistics are rounded to multiples of this. `None` if the benchmark has no range.
    pub step: Option<f64>,
}

/// Rounds to a multiple of the step, or to two significant digits without one.
pub fn round(value: f64, step: Option<f64>) -> f64 {
    match step {
        Some(step) => (value / step).round() * step + 0.0,
        None => format!("{value:.1e}").parse().unwrap_or(value),
    }
}

/// Rounds to a multiple of `step` or to `digits` significant digits, whichever is finer. So a range
/// that is much too wide does not round small values to 0.
pub fn round_finely(value: f64, step: Option<f64>, digits: i32) -> f64 {
    // Never round to more than 40 decimal places, which is also what `create_benchmark()` keeps.
    const FINEST: f64 = 1e-40;
    let of_digits = 10f64.powf(value.abs().log10().floor() + f64::from(1 - digits));
    let unit = of_digits.min(step.unwrap_or(f64::MAX)).max(FINEST);
    // A decimal half such as 0.285 can be slightly smaller in binary, so add 1e-9 to round it away
    // from zero. Adding 0.0 turns -0 into 0.
    let units = (value / unit + 1e-9f64.copysign(value)).round() + 0.0;
    if unit < 1.0 {
        // Divide by a whole number instead of multiplying by `unit`, so that equal decimals are
        // equal floats: 3 / 10 equals 30 / 100, but 3 × 0.1 differs from 30 × 0.01.
        units / unit.recip().round()
    } else {
        units * unit
    }
}

/// Returns the largest 1, 2 or 5 times a power of ten that is not above 1 % of the range.
pub fn step(minimum: f64, maximum: f64) -> f64 {
    let limit = (maximum - minimum) / 100.0 * (1.0 + 1e-9);
    let power = 10f64.powi(limit.log10().floor() as i32);
    let factor = [5.0, 2.0]
        .into_iter()
        .find(|factor| factor * power <= limit);
    // Print and parse the product to get the float that SQL reads for that decimal. For example,
    // 5 × 1e-6 is slightly less than 5e-6.
    format!("{:.0e}", factor.unwrap_or(1.0) * power)
        .parse()
        .unwrap_or(power)
}

/// Checks whether a range spans at most 100, as that of a score does. One or two values may then
/// dominate a statistic. A wider range is taken to be that of amounts, whose outliers are secret.
pub fn is_scale(range: Option<(f64, f64)>) -> bool {
    range.is_some_and(|(minimum, maximum)| maximum - minimum <= 100.0 + 1e-9)
}

/// Pairs of a value and the number of people who have it, sorted by value.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Histogram(Vec<(f64, i64)>);

impl Histogram {
    /// Sorts pairs of a value and a number of people, and merges those with equal values. A
    /// negative number subtracts people.
    pub fn new(mut bins: Vec<(f64, i64)>) -> Histogram {
        bins.sort_by(|a, b| a.0.total_cmp(&b.0));
        bins.dedup_by(|next, bin| {
            let is_same = next.0 == bin.0;
            bin.1 += if is_same { next.1 } else { 0 };
            is_same
        });
        Histogram(bins)
    }

    /// Adds the people of another histogram. This sorts nothing, and is fastest if both have the
    /// same values.
    pub fn add(&mut self, other: &Histogram) {
        if self.0.is_empty() {
            return self.0.clone_from(&other.0);
        }
        let mut index = 0;
        for &(value, people) in &other.0 {
            let is_at = |index: usize| self.0.get(index).is_some_and(|bin| bin.0 == value);
            if !is_at(index) {
                index = self.0.partition_point(|bin| bin.0 < value);
                if !is_at(index) {
                    self.0.insert(index, (value, 0));
                }
            }
            self.0[index].1 += people;
            index += 1;
        }
    }

    pub fn subtract(&mut self, other: &Histogram) {
        let negated = other.bins().map(|(value, people)| (value, -people));
        self.add(&Histogram(negated.collect()));
    }

    /// Returns each value with its number of people.
    pub fn bins(&self) -> impl Iterator<Item = (f64, i64)> {
        self.0.iter().copied()
    }

    /// Returns the number of people with this value.
    pub fn count(&self, value: f64) -> i64 {
        let found = self.0.binary_search_by(|bin| bin.0.total_cmp(&value));
        found.map_or(0, |index| self.0[index].1)
    }

    pub fn people(&self) -> i64 {
        self.0.iter().map(|bin| bin.1).sum()
    }

    pub fn is_unanimous(&self) -> bool {
        self.0.iter().filter(|bin| bin.1 > 0).count() == 1
    }

    /// Returns the mean of the people at the positions `window`, counted from 0 in ascending order
    /// of value.
    pub fn mean(&self, window: Range<i64>) -> f64 {
        let mut sum = 0.0;
        let mut before = 0;
        for (value, people) in &self.0 {
            let within = (before + people).min(window.end) - before.max(window.start);
            if within > 0 {
                sum += value * within as f64;
            }
            before += people;
            if before >= window.end {
                break;
            }
        }
        sum / (window.end - window.start) as f64
    }

    pub fn average(&self) -> f64 {
        self.mean(0..self.people())
    }

    /// Returns the sample standard deviation.
    pub fn deviation(&self) -> f64 {
        let average = self.average();
        let square = |(value, people): (f64, i64)| (value - average).powi(2) * people as f64;
        (self.bins().map(square).sum::<f64>() / (self.people() - 1) as f64).sqrt()
    }

    /// Returns the step that rounding to two significant digits has at the mean absolute value. For
    /// birth years around 1990, it is 100.
    pub fn two_digit_step(&self) -> f64 {
        10f64.powf(self.mean_absolute().log10().floor() - 1.0)
    }

    /// Checks whether rounding to `step` conceals how the values differ, because their standard
    /// deviation is smaller. False if all are equal. Also false if they span 100 steps, as a very
    /// rare 1 among zeros does, because no narrower range could contain them.
    pub fn is_blurred_by(&self, step: f64) -> bool {
        let [(lowest, _), .., (highest, _)] = self.0[..] else {
            return false;
        };
        self.deviation() < step && highest - lowest < 100.0 * step
    }

    fn mean_absolute(&self) -> f64 {
        let sizes = self
            .0
            .iter()
            .map(|(value, people)| value.abs() * *people as f64);
        sizes.sum::<f64>() / self.people() as f64
    }

    /// Returns a function that turns a statistic of these values into 0 if it is only the
    /// floating-point remainder of values that cancel out, such as 0.1 + 0.2 - 0.3.
    pub fn noise_filter(&self) -> impl Fn(f64) -> f64 + use<> {
        let noise = 1e-13 * self.mean_absolute();
        move |value| if value.abs() < noise { 0.0 } else { value }
    }

    fn run_at(&self, position: i64) -> Run {
        let mut run = (0.0, 0..0);
        for (value, people) in self.bins() {
            run = (value, run.1.end..run.1.end + people);
            if run.1.end > position {
                break;
            }
        }
        run
    }

    /// Returns the mean of the [`windows`] of the quantile `fraction`, if it has any.
    pub fn quantile(&self, fraction: f64, k: i64) -> Option<f64> {
        let [one, other] = windows(self.people(), fraction, k, |at| self.run_at(at))?;
        Some(if one == other {
            self.mean(one)
        } else {
            (self.mean(one) + self.mean(other)) / 2.0
        })
    }
}

/// A value, and the positions of all people who have it.
pub type Run = (f64, Range<i64>);

/// Returns two windows, as positions in the sorted values. The quantile is the mean of their means.
///
/// They are identical except in one case. Among 4k people, a median of k + 1 values and two
/// quartiles of k would leave k - 1 people, whose sum the average would reveal. The median then
/// uses two windows of k that are one position apart, so that its outermost values count half.
///
/// A reader may know a value that k people share, such as a bonus of 0. The mean of four zeros and
/// one bonus would reveal that bonus. So if such a value fills most of the window, it is the
/// quantile. If it fills less, there is no quantile unless the window's values are within a factor
/// of two. Nor is there one if a value of the window is over 20 times as far from 0 as each other.
/// `run_at` returns the run that includes a position.
pub fn windows(
    people: i64,
    fraction: f64,
    k: i64,
    run_at: impl Fn(i64) -> Run,
) -> Option<[Range<i64>; 2]> {
    let Range { start, end } = window(people, fraction, k)?;
    let [(lowest, first), (highest, last)] = [start, end - 1].map(&run_at);
    let mut shared = vec![first, last];
    shared.retain(|run| run.end - run.start >= k);

    let fills_most =
        |run: &&Range<i64>| 2 * (run.end.min(end) - run.start.max(start)) > end - start;
    if let Some(run) = shared.iter().find(fills_most) {
        return Some([run.start..run.start + k, run.start..run.start + k]);
    }
    let farthest = lowest.abs().max(highest.abs());
    let inner = [start + 1, end - 2].map(|at| run_at(at.clamp(start, end - 1)).0.abs());
    let second = lowest.abs().min(highest.abs()).max(inner[0]).max(inner[1]);
    if farthest > 20.0 * second || !shared.is_empty() && 2.0 * (highest - lowest) > farthest {
        return None;
    }

    let shift = i64::from(people == 4 * k && end - start > k);
    Some([start..end - shift, start + shift..end])
}

/// Returns the positions of the k sorted values around a quantile. The median gets k + 1 if k
/// cannot be centred, and other windows move outward until they do not overlap the median's.
///
/// Returns `None` if fewer than k people would be outside the median's window, or beyond the
/// quantile, or if the moved window does not fit.
fn window(people: i64, fraction: f64, k: i64) -> Option<Range<i64>> {
    let outside = (people - k) / 2;
    let median = (2 * outside >= k).then_some(outside..people - outside)?;
    if fraction == 0.5 {
        return Some(median);
    }

    let centred = ((people - 1) as f64 * fraction - (k - 1) as f64 / 2.0) as i64;
    let start = if fraction < 0.5 {
        centred.min(median.start - k)
    } else {
        centred.max(median.end)
    };
    let beyond = fraction.min(1.0 - fraction) * people as f64;
    (beyond >= k as f64 && start >= 0 && start + k <= people).then_some(start..start + k)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn statistics_are_rounded_to_at_most_one_percent_of_the_range() {
        for (range, expected) in [
            ((0.0, 100.0), 1.0),
            ((0.0, 200_000.0), 2000.0),
            ((1.0, 5.0), 0.02),
            ((0.0, 0.7), 0.005),
        ] {
            assert_eq!(step(range.0, range.1), expected, "{range:?}");
        }
        assert_eq!(
            [1037.0, 0.0, -0.0456].map(|value| round(value, None)),
            [1000.0, 0.0, -0.046]
        );
    }

    #[test]
    fn a_quantile_is_the_mean_of_k_values_around_it() {
        let histogram = Histogram::new((1..=49).rev().map(|value| (value.into(), 1)).collect());
        assert_eq!(histogram.quantile(0.5, 5), Some(25.0));
        assert_eq!(histogram.quantile(0.25, 5), Some(13.0));
        assert_eq!(
            histogram.quantile(0.9, 5),
            None,
            "fewer than five are above"
        );
        let fewer = Histogram::new(vec![(7.0, 5), (7.0, -1), (9.0, 2)]);
        assert_eq!((fewer.people(), fewer.quantile(0.5, 5)), (6, None));
    }

    #[test]
    fn added_histograms_equal_one_of_all_their_bins() {
        let parts = [
            vec![(2.0, 3), (4.0, 1)],
            vec![(5.0, 2), (-1.0, 1), (3.0, 4), (4.0, 1)],
            vec![(2.0, -1), (2.0, -1), (5.0, -2)],
        ];
        let mut sum = Histogram::default();
        for bins in &parts {
            sum.add(&Histogram::new(bins.clone()));
        }
        assert_eq!(sum, Histogram::new(parts.concat()));
    }

    #[test]
    fn published_windows_do_not_overlap_and_leave_k_people_or_none() {
        for (k, people) in (3..12).flat_map(|k| (k..150).map(move |people| (k, people))) {
            let distinct = |at: i64| (at as f64, at..at + 1);
            let published = [0.25, 0.5, 0.75, 0.9].map(|at| windows(people, at, k, distinct));
            assert_eq!(
                published[0].is_some() && published[2].is_some(),
                people >= 4 * k
            );
            let mut halves = vec![0; people as usize];
            for window in published.into_iter().flatten().flatten() {
                assert!(window.end - window.start >= k);
                window.for_each(|index| halves[index as usize] += 1);
            }
            assert!(
                halves.iter().all(|weight| *weight <= 2),
                "{people} people, k = {k}"
            );
            let left = halves.iter().filter(|weight| **weight < 2).count() as i64;
            assert!(left == 0 || left >= k, "{people} people, k = {k}");
        }
    }
}
