//! Describes a health check of `status()`, and runs a list of them. A finding is a health check's
//! result for one object. A check consists of one or more *probes*, each a function that returns
//! findings.

use super::recurring::{self, ModuleCheck};
use crate::attachment::finding::Finding;
use crate::attachment::guard;
use crate::engines::audit::recording::{self, OwnRecording};
use crate::engines::person::questions::open_questions::{self, OpenQuestions};
use crate::installer::adopted::{self, AdoptionFindings};
use crate::pg::context::with_standard_sql;
use crate::pg::owner_rights::{as_owner, as_state_owner, engine_owners, is_state_owner};
use crate::pg::query;
use crate::{engines, state};
use std::cell::OnceCell;
use std::collections::HashMap;

pub struct HealthCheck {
    pub name: &'static str,
    /// The heading in `doctor()`.
    pub title: &'static str,
    pub probes: &'static [Probe],
}

/// One function of a check, and how to run it. The check `index`, for example, has separate probes
/// for modules, retention policies, rollups and audit logs.
pub struct Probe {
    pub role: CheckRole,
    pub precondition: Precondition,
    /// The unit of the findings' values, such as "rows". `metrics()` appends it to the check's
    /// name.
    pub unit: &'static str,
    pub find: fn(&Inspection) -> Vec<Finding>,
}

/// The role that a probe runs as, so that no code of an owner gets the privileges of a superuser.
pub enum CheckRole {
    /// The caller of `status()`. The probe must read only the system catalogs, or switch roles
    /// itself.
    Caller,
    /// The owner of `community_state`. The probe is skipped for a caller without that role's
    /// privileges.
    StateOwner,
    /// The probe runs once as each owner of tables with the extension's triggers, if the caller has
    /// that role's privileges and the role may use the extension.
    TableOwners,
}

/// The condition without which a probe is skipped. A new library also runs before ALTER EXTENSION
/// UPDATE, when the tables and functions of its release are still missing.
pub enum Precondition {
    Always,
    /// `community_state` has this table.
    HasTable(&'static str),
    /// The extension has this function, and the probe's role may call it.
    MayCall(&'static str),
}

impl Precondition {
    fn is_met(&self) -> bool {
        let may_call =
            "SELECT has_function_privilege(to_regproc('community_core.' || $1), 'EXECUTE')";
        match *self {
            Precondition::Always => true,
            Precondition::HasTable(table) => state::has_table(table),
            Precondition::MayCall(function) => query::is_true(may_call, &[function.into()]),
        }
    }
}

/// A row of `status()`.
pub struct StatusRow {
    pub check: &'static HealthCheck,
    pub unit: &'static str,
    pub finding: Finding,
    /// The row's fixes were replaced by those of another row, which describes the same problem
    /// better. `doctor()` then prints only the other row's explanation.
    pub is_symptom: bool,
}

/// One run of the checks: the rows so far, and the data that several checks share.
#[derive(Default)]
pub struct Inspection {
    pub check_name: &'static str,
    pub rows: Vec<StatusRow>,
    recordings: OnceCell<Vec<OwnRecording>>,
    open_questions: OnceCell<Vec<OpenQuestions>>,
    adoption: OnceCell<AdoptionFindings>,
    module_checks: OnceCell<Vec<ModuleCheck>>,
}

impl Inspection {
    pub fn recordings(&self) -> &[OwnRecording] {
        self.recordings.get_or_init(recording::of_caller)
    }

    pub fn open_questions(&self) -> &[OpenQuestions] {
        self.open_questions
            .get_or_init(|| open_questions::all(&engines::all()))
    }

    pub fn adoption(&self) -> &AdoptionFindings {
        self.adoption.get_or_init(adopted::findings)
    }

    pub fn module_checks(&self) -> &[ModuleCheck] {
        self.module_checks.get_or_init(recurring::module_checks)
    }

    /// Adds a row, but keeps only one per check and object: the first of the most severe.
    /// Duplicates arise when a probe runs as two table owners, of which one is a member of the
    /// other.
    fn add(&mut self, row: StatusRow, index_by_object: &mut HashMap<String, usize>) {
        let index = *index_by_object
            .entry(row.finding.object.clone())
            .or_insert(self.rows.len());
        match self.rows.get_mut(index) {
            Some(known) if known.finding.level < row.finding.level => *known = row,
            Some(_) => (),
            None => self.rows.push(row),
        }
    }
}

pub fn run_all(checks: &'static [HealthCheck]) -> Vec<StatusRow> {
    guard::reset_lock_timeout();
    with_standard_sql(|| {
        let has_state = state::has_table("module_object") && is_state_owner();
        let owners = engine_owners();

        let mut inspection = Inspection::default();
        for check in checks {
            inspection.check_name = check.name;
            let mut index_by_object = HashMap::new();
            for probe in check.probes {
                let find = || {
                    if !probe.precondition.is_met() {
                        return Vec::new();
                    }
                    guard::run(|| (probe.find)(&inspection))
                };
                let findings = match probe.role {
                    CheckRole::Caller => find(),
                    CheckRole::StateOwner if has_state => as_state_owner(find),
                    CheckRole::StateOwner => Vec::new(),
                    CheckRole::TableOwners => owners
                        .iter()
                        .flat_map(|owner| as_owner(*owner, find))
                        .collect(),
                };

                for finding in findings {
                    let row = StatusRow {
                        check,
                        unit: probe.unit,
                        finding,
                        is_symptom: false,
                    };
                    inspection.add(row, &mut index_by_object);
                }
            }
        }
        inspection.rows
    })
}
