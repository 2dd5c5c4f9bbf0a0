//! Gives all rows of `status()` that are about one problem the same fixes.
//!
//! A disabled rollup trigger on `likes` is reported by the checks `attachment`, `counter_problem`
//! and `trigger_off`. All three rows get the fix of `trigger_off`, which enables the trigger and
//! recounts. Rows are matched by their [`Cause`]s, here `DisabledTrigger`.

use super::check::StatusRow;
use crate::attachment::cause::{self, Cause};
use crate::attachment::finding::{Finding, FindingSubject, Severity};
use crate::attachment::fix::Fix;
use crate::state::restore;

/// The checks that report a broken feature. If several report the same cause, the fixes of the
/// earliest in this list are preferred.
const ABOUT_ATTACHMENTS: [&str; 3] = ["counter_problem", "audit_protection", "attachment"];

pub fn unify(rows: &mut [StatusRow]) {
    complete_causes(rows);
    let better: Vec<_> = rows
        .iter()
        .map(|row| Some(row_with_best_fixes(row, rows)?.finding.fixes.clone()))
        .collect();
    for (row, fixes) in rows.iter_mut().zip(better) {
        if let Some(fixes) = fixes {
            row.is_symptom = fixes != row.finding.fixes;
            row.finding.fixes = fixes;
        }
    }
}

/// Returns the fixes that replace all others during an unfinished restore, in which `table` of
/// `community_state` still lacks its primary key.
pub fn during_restore(table: &str) -> Vec<Fix> {
    vec![
        Fix::advice(restore::advice(table)),
        Fix::choice(
            "only if the restore has ended and nothing else is missing",
            restore::add_keys_sql(),
        ),
    ]
}

/// Fills in the causes of `trigger_off` and `counter_problem`, whose SQL queries cannot return
/// them. In any row, a cause with a specific fix, such as adding a unique key, then replaces the
/// check's general fixes.
fn complete_causes(rows: &mut [StatusRow]) {
    let rollups: Vec<_> = rows
        .iter()
        .filter_map(|row| match &row.finding.subject {
            Some(FindingSubject::Rollup(name)) => Some((name.clone(), row.finding.causes.clone())),
            _ => None,
        })
        .collect();

    for StatusRow { check, finding, .. } in rows {
        if check.name == "trigger_off" {
            let triggers = finding.triggers.iter().cloned();
            finding.causes = triggers.map(Cause::DisabledTrigger).collect();
        } else if check.name == "counter_problem"
            && let Some((_, causes)) = rollups.iter().find(|(name, _)| finding.object == *name)
        {
            finding.causes.clone_from(causes);
        }
        let fixes = cause::fixes(&finding.causes);
        if !fixes.is_empty() {
            finding.fixes = fixes;
        }
    }
}

/// Returns the row whose fixes `row` should show, which can be `row` itself. `None` also means that
/// it keeps its own.
fn row_with_best_fixes<'a>(row: &StatusRow, rows: &'a [StatusRow]) -> Option<&'a StatusRow> {
    let own = &row.finding;
    if own.causes.is_empty() {
        return None;
    }

    let of = |check: &'static str| {
        rows.iter()
            .filter(move |row| row.check.name == check && row.finding.level != Severity::Ok)
    };
    let shares = |other: &&StatusRow| {
        own.causes
            .iter()
            .any(|cause| other.finding.causes.contains(cause))
    };
    let is_only_off = |finding: &Finding| finding.causes.iter().all(Cause::is_disabled_trigger);

    // If all causes are triggers of a module, prefer the check `rules`, whose `install_module()`
    // restores them, unless that call would also undo the owner's restrictions.
    let of_module = of("rules").find(|StatusRow { finding: rules, .. }| {
        let mut triggers = own.causes.iter().map(Cause::trigger);
        matches!(rules.fixes[..], [Fix::Repair(_)])
            && triggers
                .all(|trigger| trigger.is_some_and(|trigger| rules.triggers.contains(trigger)))
    });

    let of_subject = || match &own.subject {
        Some(FindingSubject::Benchmark(name)) => {
            of("benchmark_source").find(|other| other.finding.object == *name)
        }
        Some(FindingSubject::Recording(table))
            if own
                .causes
                .iter()
                .all(|cause| matches!(cause, Cause::PartitionWithoutTriggers(_))) =>
        {
            of("audit_unrecorded").find(|other| other.finding.object == *table)
        }
        _ => None,
    };

    // If an audited table has a disabled trigger and its log was dropped, enabling the trigger does
    // not help. So `trigger_off` gets the fixes of the row that reports both. The general check
    // `attachment` gets those of the feature's own check, such as `counter_problem`.
    let of_damage = || {
        let mut related = ABOUT_ATTACHMENTS.into_iter().flat_map(of).filter(shares);
        related.find(|StatusRow { check, finding, .. }| {
            if is_only_off(own) {
                row.check.name == "trigger_off"
                    && !is_only_off(finding)
                    && cause::fixes(&finding.causes).is_empty()
            } else {
                row.check.name == "attachment"
                    && (finding.causes == own.causes || check.name == "audit_protection")
            }
        })
    };

    let of_disabled_trigger = || {
        if is_only_off(own) {
            of("trigger_off").find(shares)
        } else {
            None
        }
    };

    of_module
        .or_else(of_subject)
        .or_else(of_damage)
        .or_else(of_disabled_trigger)
}
