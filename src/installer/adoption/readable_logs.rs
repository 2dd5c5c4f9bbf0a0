//! Refuses an installation, a repair or a change of `module_access` that would show the
//! application's own columns of a closed table to app roles through an adopted log.
//!
//! Suppose that only staff may read `customers.credit_limit`, and that every member may read the
//! application's `audit_logs`. The module tenancy would copy whole rows of `customers` into that log.
//! The module withholds its own policies on the log, but the application's policies still apply.

use super::finding::{InstallEffect, InstallFinding};
use super::table_access::{self, Access, own_columns};
use super::usage::TableUsage;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::facts::{Grant, admits_app_role, applies_to_reads};
use crate::installer::compare::kind::ObjectKind;
use crate::pg::catalog::{quote_ident, quote_qualified};
use pgrx::PgSqlErrorCode::ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE;
use std::collections::HashSet;

/// The state of a schema before a call of the installer, and what that call changes.
pub struct LogCheck<'a> {
    pub found: &'a SchemaDescription,
    /// The tables that the call adopts.
    pub new_tables: &'a [String],
    /// The objects that the module had before the call.
    pub made: &'a HashSet<FactKey>,
    /// The policies and grants that the module does not have after the call.
    pub withheld: &'a HashSet<FactKey>,
}

impl LogCheck<'_> {
    /// Returns an obstacle for each log in which the call would expose the adopted table's columns.
    pub fn obstacles(&self, usage: TableUsage) -> Vec<InstallFinding> {
        let own = own_columns(usage).join(", ");
        let access = Access::recorded(usage.before, usage.table);
        let is_new = self.new_tables.iter().any(|new| new == usage.table);
        if own.is_empty() || !is_new && access.is_some_and(Access::is_open) {
            return Vec::new();
        }

        let mut obstacles = Vec::new();
        for table in &usage.logs() {
            let log = TableUsage { table, ..usage };
            let key = FactKey::of(ObjectKind::Table, table, "");
            if usage.before.get(&key).is_none() {
                continue;
            }

            let mut problem = None;
            if is_new || self.is_being_closed(usage) {
                problem = self.present_readers(log, is_new).map(|text| (key, text));
            }
            if let Some((key, problem)) = problem.or_else(|| self.new_reader(log)) {
                let detail = format!(
                    "the module would copy your columns {own} of table {} into {table}, {problem}",
                    usage.table
                );
                let stop = InstallEffect::Stop(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE);
                obstacles.push(stop.of(&key, detail));
            }
        }
        obstacles
    }

    fn is_being_closed(&self, usage: TableUsage) -> bool {
        let mut lost = self.withheld.intersection(self.made);
        lost.any(|key| key.kind == ObjectKind::Policy && key.relation == usage.table)
    }

    /// Describes the app roles that already read the log, and how to end that. The owner's own
    /// grant matters only at an adoption, because repeating it afterwards accepts the exposure.
    fn present_readers(&self, log: TableUsage, is_adoption: bool) -> Option<String> {
        let row_security = FactKey::of(ObjectKind::RowSecurity, log.table, "");
        if self.found.get(&row_security).is_some() && self.own_policies(log).is_empty() {
            return None;
        }

        let grants = read_grants(self.found, log.table);
        let is_of_module =
            |key: &&FactKey| self.made.contains(key) && log.before.get(key).is_none();
        if grants.iter().any(is_of_module) {
            return Some(format!(
                "which app roles can read through your policies (first run {})",
                table_access::set_option_call(log, Access::Off)
            ));
        }
        if grants.is_empty() || !is_adoption {
            return None;
        }

        let grantees = grants.iter().map(|key| Grant::decode(&key.name).role);
        let mut roles: Vec<_> = grantees.collect();
        roles.sort_unstable();
        roles.dedup();
        Some(format!(
            "which app roles can read (first REVOKE SELECT ON {} FROM {}, and grant it again afterwards if they may read these columns)",
            quote_qualified(log.schema, log.table),
            roles.join(", ")
        ))
    }

    /// Describes a grant that the call adds to the log, if a policy of the application would then
    /// show its rows. Returns the grant's key, so that an upgrade, which leaves a revoked grant as
    /// it is, ignores the obstacle.
    fn new_reader(&self, log: TableUsage) -> Option<(FactKey, String)> {
        let policies = self.own_policies(log);
        if policies.is_empty() {
            return None;
        }

        // While rows await their confirmation, the grant of an open log is only postponed.
        let is_chosen = Access::recorded(log.before, log.table) == Some(Access::On);
        let grant = read_grants(log.definition, log.table)
            .into_iter()
            .find(|key| {
                self.found.get(key).is_none() && (is_chosen || !self.withheld.contains(key))
            })?;

        let name = quote_qualified(log.schema, log.table);
        let role = Grant::decode(&grant.name).role;
        let drop = |policy: &&str| format!("DROP POLICY {} ON {name}", quote_ident(policy));
        let drops: Vec<_> = policies.iter().map(drop).collect();
        let problem = format!(
            "and let {role} read that log through your policies (first {}, or GRANT SELECT ON {name} TO {role} if they may read these columns)",
            drops.join("; ")
        );
        Some((grant.clone(), problem))
    }

    /// Returns the names of the application's policies that show rows of the log to an app role.
    fn own_policies(&self, log: TableUsage) -> Vec<&str> {
        let policies = self.found.of_kind(ObjectKind::Policy);
        let own = policies.filter(|(key, text)| {
            key.relation == log.table
                && !self.made.contains(key)
                && admits_app_role(text)
                && applies_to_reads(text)
        });
        own.map(|(key, _)| key.name.as_str()).collect()
    }
}

/// Returns the grants of SELECT on the table or its columns to app roles.
fn read_grants<'a>(description: &'a SchemaDescription, table: &str) -> Vec<&'a FactKey> {
    let grants = description.of_kind(ObjectKind::Grant).map(|(key, _)| key);
    let reads = grants.filter(|key| {
        let grant = Grant::decode(&key.name);
        key.relation == table && grant.is_for_app_role() && grant.privilege == "SELECT"
    });
    reads.collect()
}
