//! Checks the argument `edges` and the option `brackets`, and defines the default edges. The edges
//! `{0,40,60,100}` form three *brackets*. Each includes its lower edge, and the last one also its
//! upper edge. Two more brackets, which have no end, contain the values beyond the edges.

use crate::engines::benchmark::arithmetic::brackets::{Bar, magnitude, round_to_power};
use crate::engines::benchmark::arithmetic::statistics::WIDEST_RANGE;
use crate::error::{self, benchmark as errors};
use crate::pg::query;
use pgrx::{AnyNumeric, Array};

/// The option's value for the default edges. Where edges are expected, it stands for
/// [`for_whole_numbers`].
pub const DEFAULT: &str = "on";

/// Stands for the edges of [`for_fractions`].
pub const FRACTIONS: &str = "fractions";

/// The most edges that an owner may choose.
const MOST_EDGES: usize = 21;

/// The upper edge of the bracket for zero. A benchmark rounds its values to 40 decimal places.
const ABOVE_ZERO: f64 = 1e-40;

#[derive(Clone)]
pub struct Edges {
    pub all: Vec<f64>,
    /// The limits between which a bracket's values are assumed to be spread. These are the edges,
    /// except that the integers from 40 to 59 cover 39.5 to 59.5, and that zero is exact.
    pub bounds: Vec<f64>,
    is_integer: bool,
}

impl Edges {
    /// Returns `None` for invalid edges. `literal` is an array literal, [`DEFAULT`] or
    /// [`FRACTIONS`]. A bracket of one or two integers is invalid, because it would reveal exact
    /// values.
    pub fn parse(literal: &str, is_integer: bool) -> Option<Edges> {
        let all = match literal {
            DEFAULT => for_whole_numbers(),
            FRACTIONS => for_fractions(),
            _ => numbers(literal).filter(|all| (3..=MOST_EDGES).contains(&all.len()))?,
        };

        let bound = |(index, &edge): (usize, &f64)| match is_integer {
            true if index + 1 == all.len() => edge.floor() + 0.5,
            true => edge.ceil() - 0.5,
            false if edge == ABOVE_ZERO => 0.0,
            false => edge,
        };
        let bounds: Vec<f64> = all.iter().enumerate().map(bound).collect();
        let is_valid = all.is_sorted_by(|low, high| low < high)
            && all.iter().all(|edge| edge.abs() <= WIDEST_RANGE.1)
            && (!is_integer || bounds.is_sorted_by(|low, high| high - low >= 3.0));
        is_valid.then_some(Edges {
            all,
            bounds,
            is_integer,
        })
    }

    /// Returns the number of a value's bracket, which is 0 below the first edge.
    pub fn bracket(&self, value: f64) -> usize {
        let last = self.all.len() - 1;
        if value > self.all[last] {
            return last + 1;
        }
        self.all[..last].partition_point(|edge| *edge <= value)
    }

    /// Returns the limit between two bars of a histogram, which belongs to the upper one.
    pub fn between(&self, lower: &Bar, upper: &Bar) -> f64 {
        let edge = self.all[lower.last];
        if self.is_integer {
            self.bounds[lower.last] + 0.5
        } else if edge == ABOVE_ZERO && upper.first > lower.last + 1 {
            // The next edge separates the same people, and has fewer digits.
            self.all[lower.last + 1]
        } else {
            edge
        }
    }
}

/// Checks whether one of the `new` edges lies within a bracket of the `published` edges, which may
/// be unsorted. A reader of both versions could then learn narrower brackets than either has.
pub fn split(new: &[f64], published: &[f64]) -> bool {
    new.iter().any(|edge| {
        !published.contains(edge)
            && published.iter().any(|lower| lower < edge)
            && published.iter().any(|upper| upper > edge)
    })
}

/// Converts the argument `edges` to an array literal. Raises 22023 if they are invalid.
pub fn of_argument(edges: Array<AnyNumeric>) -> String {
    let print = "SELECT $1::text WHERE cardinality($1) <= $2";
    let literal = query::value::<String>(print, &[edges.into(), (MOST_EDGES as i32).into()]);
    let valid = literal.filter(|literal| Edges::parse(literal, false).is_some());
    valid.unwrap_or_else(|| error::raise(errors::bad_edges()))
}

/// Reads an array literal such as `{0,40.5}`.
fn numbers(literal: &str) -> Option<Vec<f64>> {
    let list = literal.strip_prefix('{')?.strip_suffix('}')?;
    list.split(',').map(|one| one.parse().ok()).collect()
}

pub fn literal(numbers: &[f64]) -> String {
    let texts: Vec<_> = numbers.iter().map(f64::to_string).collect();
    format!("{{{}}}", texts.join(","))
}

/// Divides a range into nine brackets. Tenths would put the edges on round scores, which many
/// people have, and which would then all count half a bracket too high.
pub fn ninths(minimum: f64, maximum: f64) -> String {
    let width = maximum - minimum;
    let edge = |n| round_to_power(minimum + width * f64::from(n) / 9.0, magnitude(width) - 6);
    let inner = (1..9).map(edge);
    let all: Vec<_> = std::iter::once(minimum)
        .chain(inner)
        .chain([maximum])
        .collect();
    literal(&all)
}

/// Returns 10^(i/10 + 0.05) from i = `first` up to about 1e18. Each is 1.26 times the previous one,
/// and none is a round number, where values would crowd.
fn growing(first: i32) -> impl Iterator<Item = f64> {
    // Keep nine digits, so that the edges do not depend on the platform's `powf`.
    let power = |tenths: i32| format!("{:.8e}", 10f64.powf(f64::from(tenths) / 10.0 + 0.05));
    (first..=180).filter_map(move |tenths| power(tenths).parse().ok())
}

/// The brackets contain three integers each from 0 to 14, and then grow. The edges below -0.5 mirror
/// those above it.
fn for_whole_numbers() -> Vec<f64> {
    let small = [2.5, 5.5, 8.5, 11.5, 14.5];
    let above: Vec<f64> = small.into_iter().chain(growing(12)).collect();
    let below = above.iter().rev().map(|edge| -1.0 - edge);
    below.chain([-0.5]).chain(above.iter().copied()).collect()
}

/// The brackets grow from just below 0.000001 in both directions, and zero has one of its own.
fn for_fractions() -> Vec<f64> {
    let above: Vec<f64> = growing(-61).collect();
    let below = above.iter().rev().map(|edge| -edge);
    (below.chain([0.0, ABOVE_ZERO]).chain(above.iter().copied())).collect()
}
