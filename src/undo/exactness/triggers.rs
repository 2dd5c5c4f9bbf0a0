//! Finds out what the application's triggers do to the *writes* of an undo, which are the INSERT,
//! UPDATE or DELETE statements that revert one row each.
//!
//! A trigger that sets `bills.paid_at` whenever `status` becomes `paid` also fires when an undo
//! restores that status. The table's owner can avoid that by disabling the trigger for the call.

use crate::attachment::feature::DerivedData;
use crate::engines::audit::{Operation, table_name};
use crate::error::ErrorReport;
use crate::error::undo as errors;
use crate::pg::catalog::quote_ident;
use crate::pg::catalog::triggers::{self, ApplicationTrigger};
use crate::undo::model::findings::Findings;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::write::{UndoWrite, by_table};
use pgrx::pg_sys::{self, Oid};

/// The application's triggers that some writes can fire.
#[derive(Default)]
pub struct FiredTriggers(Vec<ApplicationTrigger>);

/// Returns the tables that rollups update, directly or through other rollups, when the plan is written.
fn rollup_parents(plan: &UndoPlan) -> Vec<Oid> {
    let written = by_table(&plan.writes).flat_map(|(table, _)| &plan.targets[table].relatives);
    let mut children: Vec<_> = written.copied().collect();
    let mut parents = Vec::new();
    while let Some(child) = children.pop() {
        let attachments = plan.catalog.attachments.iter();
        for one in attachments.filter(|one| one.table.oid == child) {
            for derived in one.spec.derived_data(&one.table) {
                if let DerivedData::Column(parent, _) = derived
                    && !parents.contains(&parent)
                {
                    parents.push(parent);
                    children.push(parent);
                }
            }
        }
    }
    parents
}

impl FiredTriggers {
    pub fn of(plan: &UndoPlan) -> FiredTriggers {
        let event = |write: &UndoWrite| match write.operation {
            Operation::Insert => pg_sys::TRIGGER_TYPE_INSERT,
            Operation::Update => pg_sys::TRIGGER_TYPE_UPDATE,
            Operation::Delete | Operation::Truncate => pg_sys::TRIGGER_TYPE_DELETE,
        };
        let mut fired = Vec::new();
        for (table, own) in by_table(&plan.writes) {
            let events = own.iter().fold(0, |all, write| all | event(write));
            fired.extend(triggers::fired_by(&plan.targets[table].relatives, events));
        }
        let mut fired = FiredTriggers(fired);
        let filled: Vec<_> = plan.derived_tables().map(|(table, _)| table).collect();
        fired.add(FiredTriggers(triggers::fired_by(
            &filled,
            pg_sys::TRIGGER_TYPE_INSERT,
        )));
        let cascading = plan.keys.iter().filter(|key| plan.cascades(key));
        let mut updated = rollup_parents(plan);
        updated.extend(cascading.map(|key| key.constraint.table));
        fired.add(FiredTriggers(triggers::fired_by(
            &updated,
            pg_sys::TRIGGER_TYPE_UPDATE,
        )));
        fired
    }

    pub fn includes_table(&self, table: Oid) -> bool {
        self.0.iter().any(|trigger| trigger.table == table)
    }

    pub fn add(&mut self, other: FiredTriggers) {
        for trigger in other.0 {
            if !self.0.contains(&trigger) {
                self.0.push(trigger);
            }
        }
    }

    /// Reports the triggers that will fire only at the commit, when their effect cannot be checked.
    /// Call this after the writes.
    pub fn find_deferred(&self, plan: &UndoPlan, findings: &mut Findings) {
        for trigger in self.0.iter().filter(|one| one.is_deferrable) {
            for (table, own) in by_table(&plan.writes) {
                let target = &plan.targets[table];
                let tables = &target.relatives;
                if tables.contains(&trigger.table)
                    && tables.iter().any(|one| triggers::has_pending_events(*one))
                {
                    let report = errors::deferred_trigger(&target.name, &trigger.name);
                    findings
                        .inexact(target.table.oid, report)
                        .by_trigger()
                        .also_if_removed()
                        .add_writes(target, own);
                }
            }
        }
    }

    /// Returns a hint that repeats the call without the triggers, or `None` if there are none.
    pub fn hint(&self) -> Option<String> {
        let mut disable = String::new();
        let mut enable = String::new();
        for trigger in &self.0 {
            let table = table_name(trigger.table);
            let name = quote_ident(&trigger.name);
            let mode = if trigger.fires_always { " ALWAYS" } else { "" };
            disable += &format!("ALTER TABLE {table} DISABLE TRIGGER {name}; ");
            enable += &format!("ALTER TABLE {table} ENABLE{mode} TRIGGER {name}; ");
        }
        (!self.0.is_empty()).then(|| errors::without_triggers_hint(&disable, &enable))
    }

    /// Gives `report` the [`Self::hint`], if there is one.
    pub fn advise(&self, report: ErrorReport) -> ErrorReport {
        match self.hint() {
            Some(hint) => report.set_hint(hint),
            None => report,
        }
    }
}
