//! The health checks of installed modules, such as `forum`, that need more than a fixed query.

use super::check::Inspection;
use super::{recurring, sql_check};
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::installer::adopted;
use crate::pg::context::with_settings;

/// Reports the missing or disabled objects of each module, such as tables and triggers, but not
/// indexes or constraints.
pub fn missing_objects() -> Vec<Finding> {
    let mut findings = sql_check::once(include_str!("queries/rules.sql"));
    for finding in &mut findings {
        ask_before_reset(&finding.object, &mut finding.fixes);
    }
    findings
}

/// `fixes` repairs the module in `schema` with `install_module()`, which also undoes the owner's
/// changes. If that could widen somebody's access, this turns the repair into a choice, which does
/// not run when the hint is run unchanged.
fn ask_before_reset(schema: &str, fixes: &mut Vec<Fix>) {
    if let [Fix::Repair(repair)] = &fixes[..]
        && let Some(first) = adopted::first_restriction(schema)
    {
        let condition = format!(
            "if revoked grants and your other changes may be reset too, such as {first} (verify_module() lists them all)"
        );
        *fixes = vec![Fix::choice(condition, &repair.sql)];
    }
}

pub fn migrations(run: &Inspection) -> Vec<Finding> {
    sql_check::findings(
        include_str!("queries/migration.sql"),
        &[run.check_name.into()],
    )
}

pub fn queues() -> Vec<Finding> {
    run_by_index(recurring::queue_checks().iter(), |query| {
        sql_check::findings(query, &[])
    })
}

/// Runs the current check, such as `refund_due`, by calling the functions that modules list for it
/// in `recurring/checks.sql`.
pub fn declared(run: &Inspection) -> Vec<Finding> {
    let all = run.module_checks().iter();
    run_by_index(all.filter(|check| check.name == run.check_name), |check| {
        let mut findings = sql_check::findings(&check.query, &[]);
        if check.name == "adopted_rows" {
            for finding in &mut findings {
                ask_before_reset(&check.schema, &mut finding.fixes);
            }
        }
        findings
    })
}

/// Runs the checks with sequential and bitmap scans disabled. The planner assumes that a queue's
/// pending rows are spread over its table, but they are at the end. Only an index scan reaches the
/// LIMIT without reading most of the table or index.
fn run_by_index<T>(
    checks: impl Iterator<Item = T>,
    run: impl Fn(T) -> Vec<Finding>,
) -> Vec<Finding> {
    let by_index = [(c"enable_seqscan", "off"), (c"enable_bitmapscan", "off")];
    with_settings(&by_index, || guard::each(checks, run))
}
