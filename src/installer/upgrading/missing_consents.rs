//! Warns of the users of linkup whom an upgrade excludes. Since 0.12.0, a user without one of the
//! three required consents is treated like a suspended one. An adopted table `users` may never have
//! stored the consents, and then all its users are affected.

use crate::error;
use crate::installer::compat::is_older_than;
use crate::installer::registry;
use crate::pg::catalog::{self, quote_qualified};
use crate::pg::query::{self, Uncached};
use pgrx::PgLogLevel;

/// Warns if `schema` has linkup of an earlier release, with active users who lack a consent. It
/// reads the whole table, so call it before the upgrade acquires its locks.
pub fn warn(schema: &str) {
    if registry::require(schema).module.name != "linkup"
        || !is_older_than(schema, "0.12.0")
        || catalog::find(schema, "users").is_none()
    {
        return;
    }

    let table = quote_qualified(schema, "users");
    let lacking = format!(
        "SELECT count(*) FROM {table}
         WHERE state::text = 'active' AND deleted_at IS NULL
           AND (age_consent AND terms_consent AND privacy_consent) IS NOT TRUE"
    );
    if let Some(count @ 1..) = query::value::<i64>(Uncached(&lacking), &[]) {
        error::module::users_without_consent(count, &table).report(PgLogLevel::WARNING);
    }
}
