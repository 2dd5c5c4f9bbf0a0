//! Keeps and reports the policies through which releases before 0.10.0 exposed the secrets that
//! they had moved out of a closed table, such as `resource_files_select_member` for
//! `community_resources.file_url`.
//!
//! An application may rely on such a policy, so an upgrade does not drop it. It is recorded with
//! the origin `kept` instead of `module`. The owner can then drop it without causing a difference
//! in `verify_module()`, while opening the table or removing the module still treats it as the
//! module's.

use super::finding::{InstallEffect, InstallFinding};
use super::table_access::{self, Access};
use super::usage::TableUsage;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::kind::ObjectKind;
use crate::pg::catalog::{quote_ident, quote_qualified};
use crate::pg::query;

const EXISTING: &str = "SELECT policyname::text FROM pg_policies
    WHERE schemaname = $1 AND tablename = $2 AND policyname = ANY ($3) ORDER BY 1";

/// Warns of the policies in `kept` that still exist on the table with this table's secrets.
pub fn finding(usage: TableUsage, kept: &SchemaDescription) -> Option<Finding> {
    let store = usage.secret_store()?;
    let names: Vec<_> = kept
        .of_kind(ObjectKind::Policy)
        .filter(|(key, _)| key.relation == store)
        .map(|(key, _)| key.name.clone())
        .collect();
    let policies =
        query::values::<String>(EXISTING, &[usage.schema.into(), store.into(), names.into()]);
    if policies.is_empty() {
        return None;
    }

    let table = quote_qualified(usage.schema, usage.table);
    let store = quote_qualified(usage.schema, store);
    let detail = format!(
        "table {table} is closed, but app roles still reach the values that moved from it to {store}, through {}; a new installation does not create these policies",
        policies.join(", ")
    );
    let drops: Vec<_> = policies
        .iter()
        .map(|policy| format!("DROP POLICY {} ON {store}", quote_ident(policy)))
        .collect();
    Some(Finding::warning(store, detail).with_fixes([
        Fix::choice("if the values should be private", drops.join("; ")),
        Fix::choice(
            format!("if app roles may use all columns of {table}"),
            table_access::set_option_call(usage, Access::On),
        ),
    ]))
}

/// Returns the same warning for an upgrade or a repair.
pub fn warning(usage: TableUsage, kept: &SchemaDescription) -> Option<InstallFinding> {
    let detail = format!(
        "{}; drop them as doctor() shows, or open the table with {}",
        finding(usage, kept)?.detail,
        table_access::set_option_call(usage, Access::On)
    );
    Some(InstallEffect::Warn.of(&FactKey::of(ObjectKind::Access, usage.table, ""), detail))
}
