//! Checks the columns of the query that `create_benchmark()` or `benchmark_once()` gets as
//! `source`. It must return three fixed columns, and the columns to group by, such as `city`.

use super::series;
use crate::error::{self, ErrorReport, benchmark as errors};
use crate::pg::catalog::{ident_list, lookup::RelationName, quote_ident, types::PgType};
use crate::pg::query::{self, Unpinned};
use crate::pg::transaction::subtransaction::{attempt, sql_error_code};
use pgrx::prelude::*;

/// The fixed columns for `create_benchmark()`: the person's id, the time of the value, and the
/// value.
pub const FIXED: [&str; 3] = ["subject", "observed_at", "value"];

/// The names and types of the columns that a source returns.
pub struct SourceColumns {
    found: Vec<(String, pg_sys::Oid)>,
    /// The required columns besides those to group by: `subject`, then `observed_at` (or `consent`
    /// for `benchmark_once()`), then `value`.
    fixed: [&'static str; 3],
}

impl SourceColumns {
    /// Finds the source's columns under the caller's search path, without reading a row. If
    /// `source` is a table's name instead of a query, raises an error that suggests a query.
    pub fn of(source: &str, fixed: [&'static str; 3]) -> SourceColumns {
        let statement = format!("SELECT * FROM (\n{source}\n) AS source LIMIT 0");
        let describe = || query::columns(Unpinned(&statement));

        let is_name = RelationName::parse(source)
            .or(RelationName::parse(&format!("schema.{source}")))
            .is_some();
        let is_syntax = |failure| sql_error_code(&failure) == PgSqlErrorCode::ERRCODE_SYNTAX_ERROR;
        if is_name && attempt(describe).is_err_and(is_syntax) {
            let query = format!(
                "SELECT ... AS subject, ... AS value, ... AS {} FROM {source}",
                fixed[1]
            );
            error::raise(errors::source_is_no_query(source, &query));
        }

        let found = describe();
        SourceColumns { found, fixed }
    }

    /// Checks whether the source has a column `series` that `dimensions` does not list. Each of its
    /// values, such as a survey question, then gets separate statistics.
    pub fn has_series(&self, dimensions: &[String]) -> bool {
        self.type_of(series::COLUMN).is_some()
            && !dimensions.iter().any(|name| name == series::COLUMN)
    }

    /// Returns the dimensions and the series for which `Oslo` equals `oslo`, although groups are
    /// compared byte by byte. UNION applies the column's own type and collation, and the source is
    /// not run.
    pub fn case_insensitive(&self, source: &str, dimensions: &[String]) -> Vec<&str> {
        let mut columns = Vec::new();
        for (name, type_oid) in &self.found {
            let is_label = dimensions.contains(name) || name == series::COLUMN;
            if !is_label || PgType::of(*type_oid).category != b'S' {
                continue;
            }

            let column = quote_ident(name);
            let spellings = format!(
                "SELECT source.{column} FROM (\n{source}\n) AS source WHERE false UNION SELECT 'a' UNION SELECT 'A'"
            );
            if attempt(|| query::execute(Unpinned(&spellings), &[])).is_ok_and(|rows| rows == 1) {
                columns.push(name.as_str());
            }
        }
        columns
    }

    fn type_of(&self, column: &str) -> Option<pg_sys::Oid> {
        let found = self.found.iter().find(|(name, _)| name == column);
        found.map(|(_, type_oid)| *type_oid)
    }

    /// Returns the types of the fixed columns, and then those of `label`, the columns to group by.
    /// If any are missing, raises the error of `lacks_columns`, which lists them all.
    pub fn require(
        &self,
        label: &[String],
        lacks_columns: fn(&str, &str, &str) -> ErrorReport,
    ) -> Vec<pg_sys::Oid> {
        let needed = self
            .fixed
            .into_iter()
            .chain(label.iter().map(String::as_str));
        let missing = needed.clone().filter(|name| self.type_of(name).is_none());
        let missing = ident_list(missing);
        if !missing.is_empty() {
            let found = ident_list(self.found.iter().map(|(name, _)| name));
            let label: String = label
                .iter()
                .map(|name| format!(", {}", quote_ident(name)))
                .collect();
            error::raise(lacks_columns(&missing, &found, &label));
        }

        needed.filter_map(|name| self.type_of(name)).collect()
    }
}
