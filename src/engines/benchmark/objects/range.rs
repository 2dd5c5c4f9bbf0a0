//! Reads a benchmark's range. Only the definition of the view `<name>_source` stores it, as a
//! condition that excludes other values.

use super::name::{BenchmarkName, SOURCE};
use crate::engines::benchmark::arithmetic::statistics;
use crate::error;
use crate::pg::query;
use crate::pg::trees::projection;

/// Returns `None` for a benchmark without a range, whose view accepts the values up to ±1e30.
pub fn of(name: &BenchmarkName) -> Option<(f64, f64)> {
    let (minimum, maximum) = projection::range_of_view(name.oid(SOURCE)?)?.into_inner();
    let range = (minimum.try_into().ok()?, maximum.try_into().ok()?);
    (range != statistics::WIDEST_RANGE).then_some(range)
}

/// Fills the placeholders of a statement that reads `FROM <consenting> AS source`, and makes that
/// include the rows outside the range, with a column `is_outside`. Values beyond ±1e30 remain
/// excluded, because they may not fit into a `float8`.
pub fn with_any_value(name: &BenchmarkName, statement: &str) -> String {
    let [before, test, after] = split_at_range_test(name);
    let from_all = format!(
        "FROM (SELECT {test} IS NULL AS is_outside, {before}
               CASE WHEN {test} OR abs(source.value::numeric) <= 1e30 THEN true END IS NOT NULL {after}) AS"
    );
    name.sql(statement)
        // This is the constant of `WITHOUT_REFUSALS_IN_ROW`, which lists the source's columns.
        .replacen("false AS is_outside", "is_outside", 1)
        .replacen(&name.sql("FROM <source> AS"), &from_all, 1)
}

/// Splits the query of `<name>_source` into the three variable texts of
/// `SELECT {before} {test} IS NOT NULL {after}`. `test` is the CASE that tests the range, which
/// every release has written as the view's last CASE.
fn split_at_range_test(name: &BenchmarkName) -> [String; 3] {
    let split = |query: String| {
        let (_, query) = query.trim_end_matches(';').split_once("SELECT")?;
        let (before, after) = query.rsplit_once("END IS NOT NULL")?;
        let (before, test) = before.rsplit_once("CASE")?;
        Some([before.into(), format!("CASE{test}END"), after.into()])
    };
    let query = query::value("SELECT pg_get_viewdef($1)", &[name.oid(SOURCE).into()]);
    let parts = query.and_then(split);
    parts.unwrap_or_else(|| error::raise(error::benchmark::no_source(&name.view())))
}
