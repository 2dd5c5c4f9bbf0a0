//! Gives all rows about one fault the same hint. Several checks can see a fault, and the one that knows most names the remedy.

use super::row::{Row, Severity};
use crate::pg::catalog::lookup::Name;

/// The checks whose detail lists an attachment's problems, the one with the best hint first.
const ABOUT_ATTACHMENTS: [&str; 3] = ["counter_problem", "audit_protection", "attachment"];

/// A row that is not ok.
struct ReportedFault {
    check: String,
    object: String,
    detail: String,
    hint: Option<String>,
}

impl ReportedFault {
    fn of(row: &Row) -> Option<ReportedFault> {
        (row.level != Severity::Ok).then(|| ReportedFault {
            check: row.check.clone(),
            object: row.object.clone().unwrap_or_default(),
            detail: row.detail.clone().unwrap_or_default(),
            hint: row.hint.clone(),
        })
    }

    /// Returns the sentences of the detail, as `attachments()` writes them.
    fn problems(&self) -> Vec<String> {
        match self
            .detail
            .strip_prefix("off: ")
            .filter(|_| self.check == "trigger_off")
        {
            Some(names) => Vec::from_iter(
                names
                    .split(", ")
                    .map(|name| format!("trigger {name} on {} is disabled", self.object)),
            ),
            None => self.detail.split("; ").map(str::to_owned).collect(),
        }
    }

    /// Checks whether this row of `rules` lists the trigger of the problem.
    fn lists(&self, problem: &str) -> Option<()> {
        let (trigger, rest) = problem.strip_prefix("trigger ")?.split_once(" on ")?;
        let table = Name::parse(rest.rsplit_once(" is ")?.0)?;
        let mut listed = self.detail.strip_prefix("missing or off: ")?.split(", ");
        let is_here =
            [self.object.clone(), format!("{}_private", self.object)].contains(&table.schema);
        (is_here && listed.any(|one| one == format!("trigger {} {trigger}", table.relation)))
            .then_some(())
    }
}

pub fn unify(rows: &mut [Row]) {
    let faults = Vec::from_iter(rows.iter().filter_map(ReportedFault::of));
    for row in rows {
        let is_concerned =
            row.check == "trigger_off" || ABOUT_ATTACHMENTS.contains(&row.check.as_str());
        if let Some(own) = ReportedFault::of(row).filter(|_| is_concerned)
            && let Some(best) = best(&own, &faults)
        {
            row.hint = best.hint.clone();
        }
    }
}

/// Returns the row whose hint ends the fault.
fn best<'a>(own: &ReportedFault, faults: &'a [ReportedFault]) -> Option<&'a ReportedFault> {
    let problems = own.problems();
    let of = |check: &'static str| faults.iter().filter(move |fault| fault.check == check);
    let shares = |other: &&ReportedFault| other.problems().iter().any(|one| problems.contains(one));
    let is_only_off = |fault: &ReportedFault| {
        fault
            .problems()
            .iter()
            .all(|one| one.ends_with(" is disabled"))
    };
    let of_module = of("rules").find(|rules| problems.iter().all(|one| rules.lists(one).is_some()));
    let of_partitions = || {
        of("audit_unrecorded").find(|other| {
            own.object
                .starts_with(&format!("{} recording", other.object))
                && problems
                    .iter()
                    .all(|one| one.ends_with(" has no triggers of its own"))
        })
    };
    // Enabling a trigger is no remedy for an engine that has lost its log, too.
    let of_damage = || {
        let mut related = ABOUT_ATTACHMENTS.into_iter().flat_map(of).filter(shares);
        related.find(|other| match is_only_off(own) {
            true => {
                own.check == "trigger_off"
                    && !is_only_off(other)
                    && !other.detail.contains("ALTER FUNCTION")
            }
            false => {
                own.check == "attachment"
                    && (other.detail == own.detail || other.check == "audit_protection")
            }
        })
    };
    let of_switch = || of("trigger_off").find(shares).filter(|_| is_only_off(own));
    of_module
        .or_else(of_partitions)
        .or_else(of_damage)
        .or_else(of_switch)
}
