//! Warns of an application's own roles, such as `owner`, in the tables that tenancy adopts.
//! `sql/tenancy/21_adopted_rows.sql` adds them to the CHECK constraints of all three tables.

use super::finding::{InstallEffect, InstallFinding};
use super::obstacles::{TABLES_WITH_ROLES, count};
use super::usage::TableUsage;
use crate::installer::compare::describe::FactKey;
use crate::installer::compare::kind::ObjectKind;

/// Warns if a newly adopted table allows or contains other roles than `admin` and `member`.
pub fn warning(usage: TableUsage) -> Option<InstallFinding> {
    let table = usage.table;
    if !TABLES_WITH_ROLES.contains(&table)
        || !usage.had_column("role")
        || !usage.is_of_module("tenancy")
    {
        return None;
    }

    let mut constraints = usage.before.of_kind(ObjectKind::Constraint);
    let allows_others = constraints.any(|(key, definition)| {
        let mut literals = definition.split('\'').skip(1).step_by(2);
        key.relation == table
            && definition.starts_with("CHECK (role = ")
            && literals.any(|role| !["admin", "member"].contains(&role))
    });
    let others = format!("SELECT FROM {table} WHERE role::text NOT IN ('admin', 'member') LIMIT 1");
    if !allows_others && count(usage.schema, &others).is_none() {
        return None;
    }

    let detail = format!(
        "table {table} has roles of your own, which profiles, memberships and invitations will all accept; \
         only admin counts as an administrator, so any other role, such as owner, has a member's access"
    );
    Some(InstallEffect::Warn.of(&FactKey::of(ObjectKind::Column, table, "role"), detail))
}
