//! Gives all rows about one fault the same hint. Several checks can see a fault, and the one that knows most names the remedy.

use super::row::{Row, Severity, Subject};
use crate::attachment::cause::Cause;

/// The checks that list an attachment's problems, the one with the best hint first.
const ABOUT_ATTACHMENTS: [&str; 3] = ["counter_problem", "audit_protection", "attachment"];

pub fn unify(rows: &mut [Row]) {
    complete_causes(rows);
    let hints: Vec<_> = rows
        .iter()
        .map(|row| best(row, rows).unwrap_or(row).hint.clone())
        .collect();
    for (row, hint) in rows.iter_mut().zip(hints) {
        row.hint = hint;
    }
}

/// Gives the rows of SQL checks their causes, and prefers a cause's own remedy to the check's hint.
fn complete_causes(rows: &mut [Row]) {
    let rollups: Vec<_> = rows
        .iter()
        .filter_map(|row| match &row.subject {
            Some(Subject::Rollup(name)) => Some((name.clone(), row.causes.clone())),
            _ => None,
        })
        .collect();
    for row in rows {
        if row.check == "trigger_off" {
            row.causes = row
                .triggers
                .iter()
                .cloned()
                .map(Cause::DisabledTrigger)
                .collect();
        } else if row.check == "counter_problem"
            && let Some((_, causes)) = rollups
                .iter()
                .find(|(name, _)| row.object.as_ref() == Some(name))
        {
            row.causes.clone_from(causes);
        }
        if let Some(remedy) = row.causes.iter().find_map(Cause::remedy) {
            row.hint = Some(remedy.to_owned());
        }
    }
}

/// Returns the row whose hint ends the fault.
fn best<'a>(own: &Row, rows: &'a [Row]) -> Option<&'a Row> {
    if own.causes.is_empty() {
        return None;
    }
    let of = |check: &'static str| {
        rows.iter()
            .filter(move |row| row.check == check && row.level != Severity::Ok)
    };
    let shares = |other: &&Row| other.causes.iter().any(|cause| own.causes.contains(cause));
    let is_only_off = |row: &Row| row.causes.iter().all(Cause::is_disabled_trigger);
    let of_module = of("rules").find(|rules| {
        let mut triggers = own.causes.iter().map(Cause::trigger);
        triggers.all(|trigger| trigger.is_some_and(|trigger| rules.triggers.contains(trigger)))
    });
    let of_partitions = || match &own.subject {
        Some(Subject::Recording(table))
            if own
                .causes
                .iter()
                .all(|cause| matches!(cause, Cause::BarePartition(_))) =>
        {
            of("audit_unrecorded").find(|other| other.object.as_ref() == Some(table))
        }
        _ => None,
    };
    // Enabling a trigger is no remedy for an engine that has lost its log, too.
    let of_damage = || {
        let mut related = ABOUT_ATTACHMENTS.into_iter().flat_map(of).filter(shares);
        related.find(|other| {
            if is_only_off(own) {
                own.check == "trigger_off"
                    && !is_only_off(other)
                    && other.causes.iter().all(|cause| cause.remedy().is_none())
            } else {
                own.check == "attachment"
                    && (other.causes == own.causes || other.check == "audit_protection")
            }
        })
    };
    let of_switch = || of("trigger_off").find(shares).filter(|_| is_only_off(own));
    of_module
        .or_else(of_partitions)
        .or_else(of_damage)
        .or_else(of_switch)
}
