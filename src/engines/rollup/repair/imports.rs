//! Keeps `status()` and `maintain()` from treating imported values as faults.
//!
//! `customers.last_purchase_date` is the latest date in `revenue`, but a customer may have been
//! imported with a date and without sales. `recount_counters('customers')` would set that date to
//! NULL, even if it is called to correct another column.

use super::inspect;
use crate::attachment::finding::Finding;
use crate::attachment::fix::{self, Fix};
use crate::engines::rollup::registry::may_hold_imports;
use crate::engines::rollup::spec::Rollup;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::quote_literal;

/// Returns the current user's rollups that may hold imported values, each with its child table.
pub fn rollups() -> Vec<(RelationName, Rollup)> {
    let mut all = Vec::new();
    for (child, spec) in inspect::of_caller(None) {
        let own = spec.counters.into_iter().filter(may_hold_imports);
        all.extend(own.map(|rollup| (child.name.clone(), rollup)));
    }
    all
}

/// Turns each recount of such a rollup into a choice. The statements before it, such as those that
/// enable a trigger, remain a repair.
pub fn ask_before_recount(mut findings: Vec<Finding>) -> Vec<Finding> {
    let rollups = std::cell::LazyCell::new(rollups);
    for finding in &mut findings {
        let [Fix::Repair(repair)] = &finding.fixes[..] else {
            continue;
        };
        let Some((start, child, rollup)) = rollups
            .iter()
            .find_map(|(child, rollup)| Some((find_recount(&repair.sql, rollup)?, child, rollup)))
        else {
            continue;
        };

        let (before, recount) = repair.sql.split_at(start);
        let safe = before.strip_suffix("; ");
        let mut fixes = Vec::from_iter(safe.map(|sql| Fix::repair(&repair.condition, sql)));
        let title = rollup.title();
        let condition = format!("if the recount may overwrite imported values of {title}");
        fixes.push(Fix::choice(condition, recount));
        fixes.push(Fix::advice(format!(
            "To keep the imported values and end this warning, insert the rows of {child} that they stand for."
        )));
        finding.fixes = fixes;
    }
    findings
}

/// Returns the offset of the statement in `sql` that recounts `rollup`.
fn find_recount(sql: &str, rollup: &Rollup) -> Option<usize> {
    let [parent, column] = [&*rollup.parent, &rollup.column].map(quote_literal);
    let find = |call: String| sql.find(&fix::select(&call));
    find(format!("recount_counters({parent})"))
        .or_else(|| find(format!("create_rollup({parent}, {column}")))
}
