//! Checks the argument `edges` of `create_bracket_view()`, and a benchmark's option `brackets`. The
//! edges `{0,40,60,100}` form three *brackets*. Each includes its lower edge, and the last one also
//! its upper edge.

use crate::error::{self, benchmark as errors};
use crate::pg::query;
use pgrx::datum::DatumWithOid;
use pgrx::{AnyNumeric, Array};

/// Describes the edges $1, or returns no row if they are invalid. $2 is true for an integer column.
const DESCRIBE: &str = "
WITH edge AS (
    SELECT n, edge, trim_scale(CASE WHEN NOT $2 THEN edge WHEN n < cardinality($1) THEN ceil(edge) - 0.5
                                    ELSE floor(edge) + 0.5 END) AS bound
    FROM unnest($1) WITH ORDINALITY AS given (edge, n)
    WHERE cardinality($1) BETWEEN 3 AND 21
      AND $1 = ARRAY(SELECT DISTINCT edge FROM unnest($1) AS edge WHERE abs(edge) <= 1e30 ORDER BY edge))
SELECT format('%L::numeric[]', $1[2:cardinality($1) - 1]), format('%s AND %s', min(low.edge), max(high.edge)),
       format('%L::numeric[]', ARRAY(SELECT bound FROM edge ORDER BY n)),
       1 - floor(log(min(high.bound - low.bound)))::integer,
       bool_or(high.edge - low.edge > greatest(($1[cardinality($1)] - $1[1]) / 4, abs(low.edge) / 2))
FROM edge AS low JOIN edge AS high ON high.n = low.n + 1
HAVING count(*) > 0 AND (NOT $2 OR min(high.bound - low.bound) >= 3)";

/// Valid edges, as SQL for the view's query.
pub struct Edges {
    /// An array of all edges but the first and the last, for `width_bucket`.
    pub inner: String,
    /// The first and the last edge, as `0 AND 100`.
    pub outer: String,
    /// An array of the limits between which a bracket's values are assumed to be spread. These are
    /// the edges, except that the integers from 40 to 59 cover 39.5 to 59.5.
    pub bounds: String,
    /// The decimal places to which the statistics are rounded, chosen so that the width of the
    /// narrowest bracket has two significant digits: 0 for a width of 20, and -3 for 10,000.
    pub scale: i32,
    /// A bracket is wider than both a quarter of the whole range and half of its lower edge. This
    /// predicts inaccurate averages even while the table is empty.
    pub has_wide_bracket: bool,
}

impl Edges {
    /// Raises 22023 for invalid edges. A bracket of one or two integers would reveal exact values.
    pub fn check(edges: Array<AnyNumeric>, is_integer: bool) -> Edges {
        Edges::describe(edges.into(), is_integer)
            .unwrap_or_else(|| error::raise(errors::bad_edges()))
    }

    /// Returns `None` for invalid edges. Raises an error if `literal` is no array of numbers.
    pub fn parse(literal: &str, is_integer: bool) -> Option<Edges> {
        let edges: Vec<Option<AnyNumeric>> =
            query::value("SELECT $1::numeric[]", &[literal.into()])?;
        Edges::describe(edges.into(), is_integer)
    }

    fn describe(edges: DatumWithOid, is_integer: bool) -> Option<Edges> {
        let mut found = query::rows(DESCRIBE, &[edges, is_integer.into()], |row| Edges {
            inner: row.value(1),
            outer: row.value(2),
            bounds: row.value(3),
            scale: row.value(4),
            has_wide_bracket: row.value(5),
        });
        found.pop()
    }
}
