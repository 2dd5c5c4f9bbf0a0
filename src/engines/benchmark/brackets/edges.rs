//! Checks the argument `edges` of `create_bracket_view()`, and a benchmark's option `brackets`. The
//! edges `{0,40,60,100}` form three *brackets*. Each includes its lower edge, and the last one also
//! its upper edge.

use crate::error::{self, benchmark as errors};
use crate::pg::query;
use pgrx::datum::DatumWithOid;
use pgrx::{AnyNumeric, Array};

/// Stands for the edges of [`default_edges`] where an array literal is expected.
pub const DEFAULT: &str = "on";

/// The most edges that an owner may choose.
const MOST_EDGES: i32 = 21;

/// Describes the edges $1, or returns no row if they are invalid or more than $3. $2 is true for an
/// integer column.
const DESCRIBE: &str = "
WITH edge AS (
    SELECT n, edge, trim_scale(CASE WHEN NOT $2 THEN edge WHEN n < cardinality($1) THEN ceil(edge) - 0.5
                                    ELSE floor(edge) + 0.5 END) AS bound
    FROM unnest($1) WITH ORDINALITY AS given (edge, n)
    WHERE cardinality($1) BETWEEN 3 AND $3
      AND $1 = ARRAY(SELECT DISTINCT edge FROM unnest($1) AS edge WHERE abs(edge) <= 1e30 ORDER BY edge))
SELECT $1::float8[], format('%L::numeric[]', $1[2:cardinality($1) - 1]), format('%s AND %s', min(low.edge), max(high.edge)),
       format('%L::numeric[]', ARRAY(SELECT bound FROM edge ORDER BY n)),
       (1 - floor(log(min(high.bound - low.bound)))::integer)::text,
       count(*) >= 5 AND min(high.edge - low.edge) = max(high.edge - low.edge)
FROM edge AS low JOIN edge AS high ON high.n = low.n + 1
HAVING count(*) > 0 AND (NOT $2 OR min(high.bound - low.bound) >= 3)";

/// The widths of the default brackets differ so much that each group is rounded by its own.
const SCALE_OF_GROUP: &str = "1 - floor(log(sum(people * (high - low)) / sum(people)))::integer";

/// Valid edges, as numbers and as SQL for the view's query.
pub struct Edges {
    pub all: Vec<f64>,
    /// An array of all edges but the first and the last, for `width_bucket`.
    pub inner: String,
    /// The first and the last edge, as `0 AND 100`.
    pub outer: String,
    /// An array of the limits between which a bracket's values are assumed to be spread. These are
    /// the edges, except that the integers from 40 to 59 cover 39.5 to 59.5.
    pub bounds: String,
    /// The decimal places to which the statistics are rounded, chosen so that the width of the
    /// narrowest bracket has two significant digits: 0 for a width of 20, and -3 for 10,000.
    pub scale: String,
    /// There are at least five brackets, all of the same width. They are taken to divide a scale,
    /// on which an average near 0 is as accurate as any other.
    pub is_even: bool,
    /// The largest share of a shown group that may be beyond the edges. It is 0 for the default
    /// edges, because one value beyond them would make the average wrong by any factor.
    pub share_beyond: &'static str,
}

impl Edges {
    /// Raises 22023 for invalid edges. A bracket of one or two integers would reveal exact values.
    pub fn check(edges: Option<Array<AnyNumeric>>, is_integer: bool) -> Edges {
        let described = match edges {
            Some(edges) => Edges::describe(edges.into(), is_integer, MOST_EDGES),
            None => Edges::parse(DEFAULT, is_integer),
        };
        described.unwrap_or_else(|| error::raise(errors::bad_edges()))
    }

    /// Returns `None` for invalid edges. Raises an error if `literal` is neither an array of
    /// numbers nor [`DEFAULT`].
    pub fn parse(literal: &str, is_integer: bool) -> Option<Edges> {
        let cast = |literal: &str| -> Option<Vec<Option<AnyNumeric>>> {
            query::value("SELECT $1::numeric[]", &[literal.into()])
        };
        if literal != DEFAULT {
            return Edges::describe(cast(literal)?.into(), is_integer, MOST_EDGES);
        }
        let edges = Edges::describe(cast(&default_edges())?.into(), is_integer, i32::MAX)?;
        Some(Edges {
            scale: SCALE_OF_GROUP.to_owned(),
            share_beyond: "0",
            ..edges
        })
    }

    fn describe(edges: DatumWithOid, is_integer: bool, most: i32) -> Option<Edges> {
        let arguments = [edges, is_integer.into(), most.into()];
        let mut found = query::rows(DESCRIBE, &arguments, |row| Edges {
            all: row.numbers(1),
            inner: row.value(2),
            outer: row.value(3),
            bounds: row.value(4),
            scale: row.value(5),
            is_even: row.value(6),
            share_beyond: "0.1",
        });
        found.pop()
    }

    /// Checks whether one of these edges lies within a bracket of the `published` edges, which may
    /// be unsorted. A reader of both versions could then learn narrower brackets than either has.
    pub fn split(&self, published: &[f64]) -> bool {
        self.all.iter().any(|edge| {
            !published.contains(edge)
                && published.iter().any(|lower| lower < edge)
                && published.iter().any(|upper| upper > edge)
        })
    }
}

/// Returns the edges for amounts of any size, as an array literal. The brackets contain three
/// integers each from 0 to 14, and then grow by a factor of 1.26 up to 1e18. No edge is a round
/// number, where values would crowd. The edges below -0.5 mirror those above it.
fn default_edges() -> String {
    // Keep nine digits, so that the edges do not depend on the platform's `powf`.
    let power = |tenths: i32| format!("{:.8e}", 10f64.powf(f64::from(tenths) / 10.0 + 0.05));
    let powers = (12..=180).filter_map(|tenths| power(tenths).parse().ok());
    let above: Vec<f64> = [2.5, 5.5, 8.5, 11.5, 14.5]
        .into_iter()
        .chain(powers)
        .collect();

    let below = above.iter().rev().map(|edge| -1.0 - edge);
    let all = below.chain([-0.5]).chain(above.iter().copied());
    let all: Vec<_> = all.map(|edge| edge.to_string()).collect();
    format!("{{{}}}", all.join(","))
}
