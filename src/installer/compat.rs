//! Code that serves only the databases and dumps of earlier releases.

use super::registry;
use super::steps::migration::{grant_to_successors, version_numbers};
use crate::attachment::secrets;
use crate::pg::catalog::{self, quote_qualified};
use crate::pg::context::with_settings;
use crate::pg::query;
use crate::{engines, error, state};
use pgrx::PgLogLevel;

/// Functions and views that a module had in an earlier release, and no longer has. (Another module
/// may still use the name.) The restore of an older dump must recognize them as the module's, to
/// revoke their default privileges.
pub const REMOVED_NAMES: [&str; 13] = [
    "erase_from_texts",
    "forget_guest",
    "is_server",
    "joined_spaces",
    "keep_last_purchase_date",
    "member_name",
    "prepare_aggregate",
    "pattern_for_evidence",
    "pattern_of",
    "pattern_of_name",
    "subscription_words",
    "withdraw_offers",
    "without_identity",
];

/// Checks whether `community_state` is from a release before 0.5.0, which added its table
/// `erasure`. Call this before `state::create`, which creates the missing tables.
pub fn is_before_0_5_0() -> bool {
    state::has_table("module") && !state::has_table("erasure")
}

/// Since 0.5.0, a new column of an audited or exported table is reported if it looks like a
/// password or token. This accepts the existing columns that the name lists of 0.6.0 match.
pub fn migrate_to_0_5_0() {
    secrets::accept_existing(&engines::all());
}

/// Checks whether the schema's upgrade can postpone scans of large tables. One from before 0.3.0
/// cannot, because that release's migration steps read whole tables.
pub fn can_avoid_scans(schema: &str) -> bool {
    registry::installed(schema)
        .is_some_and(|installed| version_numbers(&installed.version) >= version_numbers("0.3.0"))
}

/// Checks whether the schema has a module that was last installed or upgraded before `release`.
pub fn is_older_than(schema: &str, release: &str) -> bool {
    registry::installed(schema)
        .is_some_and(|installed| version_numbers(&installed.version) < version_numbers(release))
}

/// Expires tenancy's open invitations to a role such as `superadmin`, which any organization's
/// admin could send before 0.9.0. Those without `invited_by` stay valid. Call it before the
/// registry records the new release.
///
/// This is not an SQL file in `sql/tenancy/migrations/`, whose tables are locked against all
/// requests, nor in `catch_up/`, which would leave the invitations valid after the upgrade.
pub fn expire_invitations_to_other_roles(module: &str, schema: &str) {
    const TABLE: &str = "organization_invitations";
    if module != "tenancy"
        || !is_older_than(schema, "0.9.0")
        || catalog::find(schema, TABLE).is_none()
    {
        return;
    }

    let table = quote_qualified(schema, TABLE);
    let expire = format!(
        "UPDATE {table} SET expires_at = now()
         WHERE role NOT IN ('admin', 'member', 'viewer') AND invited_by IS NOT NULL
           AND accepted_at IS NULL AND expires_at > now()"
    );
    // With this setting, the table is not read if its CHECK constraint allows no other role.
    let expired = with_settings(&[(c"constraint_exclusion", "on")], || {
        query::execute(&expire, &[])
    });
    if expired > 0 {
        error::module::invitations_expired(expired, &table).report(PgLogLevel::WARNING);
    }
}

/// To give a function of the extension more arguments, the upgrade script renames it to
/// `"<name> replaced"` and creates a new one. This copies the old function's grants to the new one.
pub fn pass_on_extension_grants() {
    grant_to_successors("community_core", None);
}
