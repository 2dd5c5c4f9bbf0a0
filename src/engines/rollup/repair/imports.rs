//! Keeps the hints of `status()` from overwriting imported values.
//!
//! `customers.last_purchase_date` is the latest date in `revenue`, but a customer may have been
//! imported with a date and without sales. `recount_counters('customers')` would set that date to
//! NULL, even if it is called to correct another column.

use super::inspect;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::pg::catalog::quote_literal;

/// Turns each repair that recounts a table with such a column into a choice.
pub fn ask_before_recount(mut findings: Vec<Finding>) -> Vec<Finding> {
    let children = std::cell::LazyCell::new(|| inspect::of_caller(None));
    for finding in &mut findings {
        let [Fix::Repair(repair)] = &finding.fixes[..] else {
            continue;
        };

        let mut columns = Vec::new();
        let mut advice = Vec::new();
        for (child, spec) in children.iter() {
            for rollup in spec.counters.iter().filter(|one| one.may_hold_imports()) {
                let recount = format!("recount_counters({})", quote_literal(&rollup.parent));
                if repair.sql.contains(&recount) {
                    columns.push(rollup.title());
                    advice.push(Fix::advice(format!(
                        "A new, changed or deleted row of {} can also replace an imported {}. To keep the imported values, insert the rows that they stand for.",
                        child.name, rollup.column
                    )));
                }
            }
        }

        if !columns.is_empty() {
            let columns = columns.join(" and ");
            let condition = format!("if the recount may overwrite imported values of {columns}");
            finding.fixes = [vec![Fix::choice(condition, &repair.sql)], advice].concat();
        }
    }
    findings
}
