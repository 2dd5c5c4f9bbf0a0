//! Fills the SQL that computes statistics from brackets, for `create_bracket_view()` and for a
//! benchmark's option `brackets`.

use super::edges::Edges;
use crate::pg::catalog::quote_ident;
use crate::text::template::substitute;

/// The query of a bracket view, which omits the groups whose average may be far off.
pub const SHOWN_GROUPS: &str = "<statistics>
SELECT <outputs> contributors, average, median FROM community_core_brackets
WHERE NOT is_beyond_edges AND NOT has_wide_brackets AND NOT community_core.is_anonymous_guest()";

/// Returns each group of k people, with the dimensions, `contributors`, `average`, `median`, `p25`,
/// `p75`, `is_beyond_edges` and `has_wide_brackets`.
pub const ALL_GROUPS: &str = "<statistics> TABLE community_core_brackets";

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
            ("<outer_edges>", &self.edges.outer),
            ("<share_beyond>", self.edges.share_beyond),
            ("<is_even>", &self.edges.is_even.to_string()),
            ("<scale>", &self.edges.scale),
            ("<k>", &self.k.to_string()),
            ("<band>", &self.band.to_string()),
        ];
        let template = template.replace("<statistics>", include_str!("view.sql"));
        substitute(&template, &parts)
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
