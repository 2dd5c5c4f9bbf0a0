//! Refuses an installation that would show the application's own columns to app roles through an
//! adopted log.
//!
//! Suppose that only staff may read `customers.credit_limit`, and that every member may read the
//! application's `audit_logs`. The module tenancy would copy whole rows of `customers` into that log.

use super::dangers::NewAdoption;
use super::finding::{InstallEffect, InstallFinding};
use super::table_access::own_columns;
use crate::installer::compare::describe::FactKey;
use crate::installer::compare::facts::{Grant, admits_app_role, applies_to_reads};
use crate::installer::compare::kind::ObjectKind;
use crate::pg::catalog::quote_qualified;
use pgrx::PgSqlErrorCode::ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE;

impl NewAdoption<'_> {
    pub fn readable_logs(&self) -> Vec<InstallFinding> {
        let mut obstacles = Vec::new();
        for table in self.tables {
            let own = own_columns(self.usage(table)).join(", ");
            if own.is_empty() {
                continue;
            }
            for log in self.usage(table).logs() {
                let readers = self.readers(&log).join(", ");
                if !self.tables.contains(&log) || readers.is_empty() {
                    continue;
                }

                let detail = format!(
                    "the module would copy your columns {own} of table {table} into {log}, which app roles can read \
                     (first REVOKE SELECT ON {} FROM {readers}, and grant it again afterwards if they may read these columns)",
                    quote_qualified(self.schema, &log)
                );
                let stop = InstallEffect::Stop(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE);
                obstacles.push(stop.of(&FactKey::of(ObjectKind::Table, &log, ""), detail));
            }
        }
        obstacles
    }

    /// Returns the app roles that have SELECT on `log`, unless its policies show them no row.
    fn readers(&self, log: &str) -> Vec<&str> {
        let row_security = FactKey::of(ObjectKind::RowSecurity, log, "");
        let mut policies = self.found.of_kind(ObjectKind::Policy);
        if self.found.get(&row_security).is_some()
            && !policies.any(|(key, text)| {
                key.relation == log && admits_app_role(text) && applies_to_reads(text)
            })
        {
            return Vec::new();
        }

        let grants = self.found.of_kind(ObjectKind::Grant);
        let grants = grants.filter(|(key, _)| key.relation == log);
        let grants = grants.map(|(key, _)| Grant::decode(&key.name));
        let reads = grants.filter(|grant| grant.is_for_app_role() && grant.privilege == "SELECT");
        let mut roles: Vec<_> = reads.map(|grant| grant.role).collect();
        roles.sort_unstable();
        roles.dedup();
        roles
    }
}
