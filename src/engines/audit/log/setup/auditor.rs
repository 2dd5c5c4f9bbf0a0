//! Implements an audit log's option `auditor`: a role that may verify and export the log without
//! owning it. Setting the option grants the necessary functions, and resetting it revokes them,
//! unless the role still audits or owns a log.

use crate::attachment::options;
use crate::engines::audit::log::find;
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::owner_rights;
use crate::pg::query;
use pgrx::pg_sys::Oid;

pub const OPTION: &str = "auditor";

/// Returns `EXECUTE ON FUNCTION …` for each function that an auditor needs, with its owner as the
/// grantor. Skips functions that the auditor $1 owns.
const FUNCTIONS: &str = "
SELECT 'EXECUTE ON FUNCTION ' || oid::regprocedure, proowner FROM pg_proc
WHERE pronamespace = to_regnamespace('community_core') AND proowner <> $1
  AND proname IN ('verify_audit', 'verify_audit_since', 'audit_checkpoint', 'export_audit', 'export_audit_since')";

/// Returns `USAGE ON SCHEMA community_core`, with the schema's owner as the grantor. Returns no row
/// if the auditor $1 is that owner.
const SCHEMA: &str = "
SELECT 'USAGE ON SCHEMA community_core', nspowner FROM pg_namespace WHERE nspname = 'community_core' AND nspowner <> $1";

/// Checks whether the former auditor $1 should keep USAGE on the schema `community_core`: it still
/// has a grant on a function there, or owns any relation.
const USES_SCHEMA: &str = "
SELECT EXISTS (SELECT FROM pg_proc, aclexplode(proacl) WHERE pronamespace = to_regnamespace('community_core') AND grantee = $1)
    OR EXISTS (SELECT FROM pg_class WHERE relowner = $1)";

pub fn name(log: Oid) -> Option<String> {
    options::stored(log, OPTION)
}

pub fn role(name: &str) -> Option<Oid> {
    let role = "SELECT oid FROM pg_roles WHERE rolname::text = $1";
    query::value(role, &[name.into()])
}

/// Checks whether the current user has the privileges of the log's auditor.
pub fn is_current_user(log: Oid) -> bool {
    let auditor = name(log).and_then(|name| role(&name));
    auditor.is_some_and(|auditor| catalog::has_privileges_of(catalog::current_user(), auditor))
}

/// Moves the grants from the log's previous auditor to the current one. They are made as the owner
/// of the extension's objects, because a log's owner usually may not grant them.
pub fn replace(log: Oid, former: Option<&str>) {
    if let Some(former) = former {
        revoke_if_unused(former);
    }
    if let Some(name) = name(log) {
        for privileges in [SCHEMA, FUNCTIONS] {
            change("GRANT", privileges, "TO", &name);
        }
    }
}

/// Revokes a former auditor's grants, unless the role still audits or owns a log. The functions are
/// of no use to any other role.
fn revoke_if_unused(former: &str) {
    let Some(role) = role(former) else {
        return;
    };
    let is_served = |log: Oid| {
        name(log).as_deref() == Some(former)
            || lookup::owner(log).is_some_and(|owner| catalog::has_privileges_of(role, owner))
    };
    if !find::all().into_iter().any(is_served) {
        change("REVOKE", FUNCTIONS, "FROM", former);
        if query::values::<bool>(USES_SCHEMA, &[role.into()]) == [false] {
            change("REVOKE", SCHEMA, "FROM", former);
        }
    }
}

fn change(verb: &str, privileges: &'static str, preposition: &str, name: &str) {
    let listed = query::rows(privileges, &[role(name).into()], |row| {
        row.get::<String>(1).zip(row.get::<Oid>(2))
    });
    for (privilege, grantor) in listed.into_iter().flatten() {
        let command = format!("{verb} {privilege} {preposition} {}", quote_ident(name));
        owner_rights::as_owner(grantor, || query::execute_ddl(&command));
    }
}
