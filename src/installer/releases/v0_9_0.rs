//! Release 0.9.0 limited the roles to which an admin of tenancy may invite.

use crate::error;
use crate::installer::steps::migration::is_older_than;
use crate::pg::catalog::{self, quote_qualified};
use crate::pg::context::with_settings;
use crate::pg::query;
use pgrx::PgLogLevel;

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
