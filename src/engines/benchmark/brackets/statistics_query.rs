//! Fills the SQL that computes statistics from brackets, for `create_bracket_view()` and for a
//! benchmark's option `brackets`.

use super::edges::Edges;
use crate::pg::catalog::quote_ident;
use crate::text::template::substitute;

/// Returns the dimensions, `contributors`, `average` and `median` of each group of k people.
pub const STATISTICS: &str = include_str!("view.sql");

/// Checks whether the brackets move the average of at least 20 people by more than 10 %.
pub const IS_FAR: &str = "
SELECT count(*) >= 20 AND abs(avg(((<bounds>)[bracket] + (<bounds>)[bracket + 1]) / 2 - exact)) > 0.1 * avg(abs(exact))
FROM (<people>) AS person WHERE state IN ('included', 'beyond the edges')";

/// Counts the published groups in which the amounts beyond the edges exceed a tenth of the sum. A
/// salary of 380 under a top edge of 100 contributes 280.
pub const CUT_OFF_GROUPS: &str = "
SELECT count(*) FROM (
    SELECT count(*) AS people, sum(abs(exact)) AS total,
           sum(greatest(exact - (<bounds>)[cardinality(<bounds>)], (<bounds>)[1] - exact, 0)) AS beyond
    FROM (<people>) AS person WHERE state IN ('included', 'beyond the edges') GROUP BY () <cube>) AS sums
WHERE people >= <k> AND beyond > 0.1 * total";

pub struct StatisticsQuery {
    /// A query for each person's `exact` value, `bracket` and `state`. It calls the dimensions `d0`
    /// to `d4`, so that their names cannot collide with those of our own columns.
    pub people: String,
    /// The names of the dimensions in the result.
    pub dimensions: Vec<String>,
    pub edges: Edges,
    pub k: i64,
    /// `contributors` is rounded down to a multiple of this.
    pub band: i64,
}

impl StatisticsQuery {
    pub fn sql(&self, template: &str) -> String {
        let each = |text| per_dimension(&self.dimensions, text);
        let mut cube = String::new();
        if !self.dimensions.is_empty() {
            // NULL marks a total, so people with NULL in a dimension form no group of their own.
            let is_known = each("(grouping(<key>) = 1 OR num_nulls(<key>) = 0)").join(" AND ");
            cube = format!(", CUBE ({}) HAVING {is_known}", each("<key>").join(", "));
        }

        let parts = [
            ("<people>", self.people.as_str()),
            ("<keys>", &each("<key>, ").concat()),
            ("<outputs>", &each("<key> AS <column>, ").concat()),
            ("<cube>", &cube),
            ("<bounds>", &self.edges.bounds),
            ("<scale>", &self.edges.scale.to_string()),
            ("<k>", &self.k.to_string()),
            ("<band>", &self.band.to_string()),
        ];
        substitute(template, &parts)
    }
}

/// Fills `template` for each dimension, with its name as `<column>`, and `d0` to `d4` as `<key>`.
pub fn per_dimension(dimensions: &[String], template: &str) -> Vec<String> {
    let fill = |(index, name): (usize, &String)| {
        let key = format!("d{index}");
        substitute(
            template,
            &[("<key>", &key), ("<column>", &quote_ident(name))],
        )
    };
    dimensions.iter().enumerate().map(fill).collect()
}
