//! Checks whether strangers can read the e-mail addresses that the module `tenancy` copies from
//! `auth.users` into the application's existing table `profiles`.
//!
//! The text of a policy does not show whom it admits, so its condition is evaluated with the JWT
//! claims of a guest and of a new account.

use super::obstacles::count;
use super::usage::TableUsage;
use crate::installer::definition::Module;
use crate::pg::catalog::{self, quote_qualified};
use crate::pg::context::with_settings;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use serde_json::json;

const MODULE: &str = "tenancy";
const TABLE: &str = "profiles";
pub const COLUMN: &str = "email";

/// The user id of the simulated new account. No UUID generator returns it, so it owns no rows.
const STRANGER: &str = "ffffffff-ffff-0fff-ffff-fffffffffffe";
/// Policies are evaluated on at most this many rows, because upgrades and `status()` must not scan
/// a whole table.
const SAMPLED_ROWS: usize = 1000;

/// Returns a message if a guest or a new account can read `profiles.email` in a sample of the rows,
/// and `None` otherwise or for any other table. `grantee` is a role that is about to get SELECT on
/// the whole table, and is checked as if it had that grant.
pub fn leak(module: &Module, usage: TableUsage, grantee: Option<&str>) -> Option<String> {
    if (module.name, usage.table) != (MODULE, TABLE) {
        return None;
    }

    let oid = catalog::find(usage.schema, TABLE)?;
    let table = quote_qualified(usage.schema, TABLE);

    let reads = |role: &str, person: Option<&str>| {
        let arguments = [
            oid.into(),
            role.into(),
            COLUMN.into(),
            (grantee == Some(role)).into(),
        ];
        let condition = query::value::<String>(include_str!("readable_rows.sql"), &arguments)?;

        // Add a row of NULLs, so that a policy such as `USING (true)` is found even if the table is
        // still empty.
        let rows = format!(
            "SELECT FROM ((TABLE {table} LIMIT {SAMPLED_ROWS}) UNION ALL SELECT (NULL::{table}).*) AS {TABLE} WHERE {condition} LIMIT 1"
        );
        let claims = json!({"role": role, "sub": person}).to_string();
        let settings = [
            (c"request.jwt.claims", claims.as_str()),
            (c"request.jwt.claim.role", role),
            (c"request.jwt.claim.sub", person.unwrap_or_default()),
        ];
        // If the policy raises an error for these claims, the stranger's own query fails too.
        with_settings(&settings, || {
            attempt_unless_locked(|| count(usage.schema, &rows)).ok()?
        })
    };

    let mut strangers = [("anon", None), ("authenticated", Some(STRANGER))].into_iter();
    let (role, _) = strangers.find(|(role, person)| reads(role, *person).is_some())?;
    Some(format!(
        "the module copies the address of each account into column {COLUMN} of table {table}, where role {role} reads the rows of strangers"
    ))
}

pub const REMEDY: &str = "Limit your SELECT policies on the table to the person's own row.";
