//! Computes the statistics of a group from the number of its people in each *bracket*, such as the
//! salaries from 40,000 to 50,000. No exact value is known here, so none can be revealed.
//!
//! Each statistic is computed with everybody at the lower end of their bracket, and again with
//! everybody at the upper end. The truth lies between the two, and the statistic is shown only if
//! they are close. The shown number assumes that the people of a bracket are spread evenly over it.

/// Absorbs floating-point noise where a ratio is exactly at a limit, as for the bracket 30 to 50.
const NOISE: f64 = 1.0 + 1e-9;

/// The brackets of one group that contain people, in ascending order.
pub struct BracketCounts {
    brackets: Vec<Bracket>,
    pub people: i64,
}

struct Bracket {
    /// 0 is below the first edge, 1 is between the first and the second, and so on.
    number: usize,
    /// A bracket beyond the edges has an infinite end.
    low: f64,
    high: f64,
    people: i64,
}

/// A statistic, and the limits between which its true value lies.
#[derive(Clone, Copy)]
struct Estimate {
    low: f64,
    value: f64,
    high: f64,
}

/// A bar of a histogram, which consists of neighbouring brackets.
#[derive(Debug, PartialEq)]
pub struct Bar {
    /// The numbers of its lowest and highest brackets that contain people.
    pub first: usize,
    pub last: usize,
    pub people: i64,
}

impl BracketCounts {
    /// `bounds` has the ends of the brackets, and `counts` the people by ascending bracket number.
    /// Returns `None` for an empty group.
    pub fn new(bounds: &[f64], counts: impl Iterator<Item = (usize, i64)>) -> Option<Self> {
        let bracket = |(number, people): (usize, i64)| {
            let low = number.checked_sub(1).and_then(|below| bounds.get(below));
            Bracket {
                number,
                low: *low.unwrap_or(&f64::NEG_INFINITY),
                high: *bounds.get(number).unwrap_or(&f64::INFINITY),
                people,
            }
        };
        let occupied = counts.filter(|(_, people)| *people > 0);
        let brackets: Vec<_> = occupied.map(bracket).collect();
        let people = (brackets.iter()).try_fold(0_i64, |sum, one| sum.checked_add(one.people))?;
        (people > 0).then_some(BracketCounts { brackets, people })
    }

    /// Returns the average, the median, p25 and p75, each rounded, or `None` if it may be far off.
    ///
    /// The error may be a quarter of the statistic. On a scale (`has_range`), where 5 points are as
    /// small an error at 10 as at 90, it may also be half the distance between the quartiles.
    pub fn statistics(&self, has_range: bool) -> [Option<f64>; 4] {
        let [median, p25, p75] = [0.5, 0.25, 0.75].map(|fraction| self.quantile(fraction));
        let spread = p75.value - p25.value;
        let tolerance = if has_range && spread.is_finite() {
            spread / 2.0
        } else {
            0.0
        };
        [self.average(), median, p25, p75].map(|estimate| estimate.shown(tolerance))
    }

    /// Returns p25 and p75 for comparing a value with them, however far off they may be.
    pub fn quartiles(&self) -> [f64; 2] {
        [0.25, 0.75].map(|fraction| self.quantile(fraction).value)
    }

    /// Returns the middle of a bracket that contains over a third of the group. Quartiles fall
    /// inside such a bracket, so 55 equal scores near its edge would all be in the bottom quarter.
    pub fn middle_if_crowded(&self, number: usize) -> Option<f64> {
        let bracket = self.brackets.iter().find(|one| one.number == number)?;
        (3 * bracket.people > self.people).then(|| bracket.at(0.5))
    }

    pub fn has_people_beyond_edges(&self) -> bool {
        (self.brackets.iter()).any(|one| (one.high - one.low).is_infinite())
    }

    /// Merges the brackets upwards until each bar has k people. A remainder joins the last bar.
    pub fn bars(&self, k: i64) -> Vec<Bar> {
        let mut bars: Vec<Bar> = Vec::new();
        let mut remaining = self.people;
        for bracket in &self.brackets {
            match bars.last_mut() {
                Some(bar) if bar.people < k || remaining < k => {
                    bar.last = bracket.number;
                    bar.people += bracket.people;
                }
                _ => bars.push(Bar {
                    first: bracket.number,
                    last: bracket.number,
                    people: bracket.people,
                }),
            }
            remaining -= bracket.people;
        }
        bars
    }

    fn average(&self) -> Estimate {
        let mean = |end: fn(&Bracket) -> f64| {
            let weighted = self.brackets.iter().map(|one| end(one) * one.people as f64);
            weighted.sum::<f64>() / self.people as f64
        };
        Estimate {
            low: mean(|one| one.low),
            value: mean(|one| one.at(0.5)),
            high: mean(|one| one.high),
        }
    }

    /// Interpolates between two neighbouring people, as `percentile_cont` does.
    fn quantile(&self, fraction: f64) -> Estimate {
        let place = (self.people - 1) as f64 * fraction;
        let below = self.person(place as i64);
        let weight = place.fract();
        if weight == 0.0 {
            return below;
        }

        let above = self.person(place as i64 + 1);
        let between = |below: f64, above: f64| (1.0 - weight) * below + weight * above;
        Estimate {
            low: between(below.low, above.low),
            value: between(below.value, above.value),
            high: between(below.high, above.high),
        }
    }

    /// Estimates the value of the person at `place` in ascending order, counted from 0.
    fn person(&self, mut place: i64) -> Estimate {
        let mut bracket = &self.brackets[0];
        for next in &self.brackets[1..] {
            if place < bracket.people {
                break;
            }
            place -= bracket.people;
            bracket = next;
        }
        Estimate {
            low: bracket.low,
            value: bracket.at((place as f64 + 0.5) / bracket.people as f64),
            high: bracket.high,
        }
    }
}

impl Bracket {
    /// Returns the value at a fraction of the width, which is infinite beyond the edges.
    fn at(&self, fraction: f64) -> f64 {
        (1.0 - fraction) * self.low + fraction * self.high
    }
}

impl Estimate {
    /// Rounds the value so that the distance between the limits would have two significant digits.
    fn shown(self, tolerance: f64) -> Option<f64> {
        let width = self.high - self.low;
        let tolerance = tolerance.max(self.low.midpoint(self.high).abs() / 4.0);
        if !width.is_finite() || width / 2.0 > tolerance * NOISE {
            return None;
        }
        if width <= 0.0 {
            return Some(self.low);
        }
        Some(round_to_power(self.value, magnitude(width) - 1))
    }
}

/// Returns the exponent of a number's first digit, such as 2 for 340.
pub fn magnitude(number: f64) -> i32 {
    (number * NOISE).log10().floor() as i32
}

/// Rounds to a multiple of 10^`exponent`. Parsing gives the float that SQL reads for that decimal.
pub fn round_to_power(value: f64, exponent: i32) -> f64 {
    let units = value / 10f64.powi(exponent);
    // A decimal half such as 0.285 can be slightly smaller in binary. Adding 0.0 turns -0 into 0.
    let units = (units + 1e-9f64.copysign(units)).round() + 0.0;
    format!("{units}e{exponent}").parse().unwrap_or(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn group(bounds: &[f64], counts: &[i64]) -> BracketCounts {
        BracketCounts::new(bounds, counts.iter().copied().enumerate()).expect("people")
    }

    #[test]
    fn a_statistic_is_shown_while_its_error_is_at_most_a_quarter_of_it() {
        assert_eq!(
            group(&[30.0, 50.0], &[0, 5]).statistics(false)[0],
            Some(40.0)
        );
        assert_eq!(group(&[29.0, 50.0], &[0, 5]).statistics(false), [None; 4]);
        assert_eq!(
            group(&[0.0, 0.0], &[0, 5]).statistics(false),
            [Some(0.0); 4]
        );
    }

    #[test]
    fn a_person_beyond_the_edges_hides_the_average_but_not_the_median() {
        let [average, median, ..] = group(&[40.0, 50.0], &[0, 4, 1]).statistics(true);
        assert_eq!((average, median), (None, Some(46.0)));
    }

    #[test]
    fn a_scale_shows_low_statistics_if_its_people_are_spread_widely() {
        let spread = group(&[0.0, 10.0, 20.0, 30.0], &[0, 10, 10, 10]);
        assert_eq!(spread.statistics(false)[0], None);
        assert_eq!(spread.statistics(true), [15.0, 15.0, 8.0, 22.0].map(Some));
    }

    #[test]
    fn each_bar_has_k_people_and_the_remainder_joins_the_last() {
        let bars = group(&[1.0, 2.0, 3.0, 4.0, 5.0], &[2, 0, 3, 6, 1, 3]).bars(5);
        let bar = |first, last, people| Bar {
            first,
            last,
            people,
        };
        assert_eq!(bars, [bar(0, 2, 5), bar(3, 5, 10)]);
    }
}
