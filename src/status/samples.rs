//! The health checks `retention_due` and `counter_drift`, which read the application's rows. They
//! use samples and row limits to read less of a large table, and check each table separately.

use super::sql_check;
use crate::attachment::finding::{Finding, Severity};
use crate::attachment::guard;
use crate::engines::retention::due::{self, ScanExtent};
use crate::engines::retention::{policy, timestamps};
use crate::engines::rollup::repair::{imports, sample};

const SAMPLED_PARENTS: i32 = 100;
/// Counting a policy's expired rows stops here. `retention_due.sql` compares the count with the
/// same number to print "at least", so change both together.
const MOST_DUE_ROWS: i64 = 1000;

pub fn retention() -> Vec<Finding> {
    guard::each(policy::all(None), |policy| {
        let due = due::of(
            &policy,
            pgrx::datum::now(),
            Some(MOST_DUE_ROWS),
            ScanExtent::Brief,
        );
        let arguments = [
            format!("{} {}", due.table_name, due.policy).into(),
            due.rows.into(),
            due.cutoff.into(),
            due.oldest.into(),
            due.is_sample.into(),
        ];
        let mut finding =
            sql_check::findings(include_str!("queries/retention_due.sql"), &arguments).pop()?;

        if let Some(fix) = timestamps::correction(&policy, finding.level != Severity::Ok) {
            finding.level = finding.level.max(Severity::Warn);
            finding.detail += "; the policy sets a column to the current time, so its rows can be due again in every run";
            finding.explanation = None;
            finding.fixes.push(fix);
        }
        Some(finding)
    })
}

pub fn counters() -> Vec<Finding> {
    let imported = std::cell::LazyCell::new(imports::rollups);
    let mut findings = sample::check(SAMPLED_PARENTS, |(parent, column, sampled, wrong)| {
        let may_be_imported = wrong > 0
            && imported
                .iter()
                .any(|(_, rollup)| rollup.parent == parent && rollup.column == column);
        let arguments = [
            parent.into(),
            column.into(),
            sampled.into(),
            wrong.into(),
            may_be_imported.into(),
        ];
        sql_check::findings(include_str!("queries/counter_drift.sql"), &arguments)
    });
    findings.sort_by(|one, other| one.object.cmp(&other.object));
    findings
}
