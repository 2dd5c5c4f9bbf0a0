//! The health checks of installed modules, such as `forum`, that need more than a fixed query.

use super::check::Inspection;
use super::{recurring, sql_check};
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::pg::context::with_settings;
use crate::pg::query;

/// Reports the missing or disabled objects of each module, such as tables and triggers, but not
/// indexes or constraints. The fix, `install_module()`, would also restore grants that the owner
/// has revoked. If a grant was revoked, the fix is therefore offered as a choice for the owner, and
/// not as a repair that is safe to run unchanged.
pub fn missing_objects() -> Vec<Finding> {
    let mut findings = sql_check::once(include_str!("queries/rules.sql"));
    for finding in &mut findings {
        let [Fix::Repair(repair)] = &finding.fixes[..] else {
            continue;
        };
        let schema = [finding.object.as_str().into()];
        let revoked = query::values::<String>(include_str!("queries/revoked_grants.sql"), &schema);
        if let Some(first) = revoked.first() {
            let condition = format!(
                "if the revoked grants may return too, such as {first} (verify_module() lists them all)"
            );
            finding.fixes = vec![Fix::choice(condition, &repair.sql)];
        }
    }
    findings
}

pub fn migrations(run: &Inspection) -> Vec<Finding> {
    sql_check::findings(
        include_str!("queries/migration.sql"),
        &[run.check_name.into()],
    )
}

pub fn queues() -> Vec<Finding> {
    run_by_index(recurring::queue_checks().iter())
}

/// Runs the current check, such as `refund_due`, by calling the functions that modules list for it
/// in `recurring/checks.sql`.
pub fn declared(run: &Inspection) -> Vec<Finding> {
    let all = run.module_checks().iter();
    run_by_index(
        all.filter(|check| check.name == run.check_name)
            .map(|check| &check.query),
    )
}

/// Runs the queries with sequential and bitmap scans disabled. The planner assumes that a queue's
/// pending rows are spread over its table, but they are at the end. Only an index scan reaches the
/// LIMIT without reading most of the table or index.
fn run_by_index<'a>(queries: impl Iterator<Item = &'a String>) -> Vec<Finding> {
    let by_index = [(c"enable_seqscan", "off"), (c"enable_bitmapscan", "off")];
    with_settings(&by_index, || {
        guard::each(queries, |text| sql_check::findings(text, &[]))
    })
}
