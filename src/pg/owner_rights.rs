//! Acts as the role that owns the modules, which are the ready-made schemas such as the forum. A
//! superuser's call runs as this role, so no code of the owner gets a superuser's privileges.

use crate::error;
use crate::pg::catalog;
use crate::pg::context::with_settings;
use crate::pg::query;
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use pgrx::pg_sys;

/// Finds the role that owns schema `community_state`, or is about to. That is the database's owner
/// if the schema is missing, or if it has no module yet and the database's owner is no superuser.
/// `crate::state` has the rules.
const STATE_OWNER: &str = "
SELECT CASE WHEN n.oid IS NULL OR NOT r.rolsuper AND NOT c.relrowsecurity
                 AND EXISTS (SELECT FROM aclexplode(n.nspacl) WHERE grantee = 'pg_database_owner'::regrole)
            THEN d.datdba ELSE n.nspowner END
FROM pg_database d JOIN pg_roles r ON r.oid = d.datdba LEFT JOIN pg_namespace n ON n.nspname = 'community_state'
LEFT JOIN pg_class c ON (c.relnamespace, c.relname) = (n.oid, 'module') WHERE d.datname = current_database()";

fn state_owner() -> pg_sys::Oid {
    let found = query::value(STATE_OWNER, &[]);
    found.unwrap_or_else(catalog::current_user)
}

/// Checks whether the current user has the privileges of the owner of `community_state`.
pub fn is_state_owner() -> bool {
    catalog::has_privileges_of(catalog::current_user(), state_owner())
}

/// Runs `work` as the owner of schema `community_state`, or as the owner of the database who will
/// create or inherit it.
pub fn as_state_owner<T>(work: impl FnOnce() -> T) -> T {
    let state_owner = state_owner();
    if !catalog::has_privileges_of(catalog::current_user(), state_owner) {
        let name = "SELECT rolname::text FROM pg_roles WHERE oid = $1";
        let name = query::values::<String>(name, &[state_owner.into()]).concat();
        error::raise(error::module::not_state_owner(&name));
    }
    // Refuse a `community_state` from before release 0.2.0. Only that format has `module_part`.
    if catalog::find_named(c"community_state", c"module_part").is_some() {
        error::raise(error::module::former_format());
    }
    // Ignore the session's `side_schema`, because a module keeps all its tables in its own schema.
    with_settings(&[(c"community_core.side_schema", "")], || {
        as_owner(state_owner, work)
    })
}

/// Runs `work` as `owner`, with `search_path = pg_catalog, pg_temp`. If that is another role than
/// the current user, `work` can leave no setting or deferred trigger behind.
pub fn as_owner<T>(owner: pg_sys::Oid, work: impl FnOnce() -> T) -> T {
    RoleSwitch::restricted(owner)
        .with_settings(SAFE_PATH)
        .run(work)
}

/// Returns the owners of tables with the extension's triggers, if the caller has their privileges
/// and they have been granted the use of the extension. The default grants to PUBLIC do not count.
pub fn engine_owners() -> Vec<pg_sys::Oid> {
    let owners = "SELECT DISTINCT c.relowner
    FROM @triggers@ t JOIN pg_class c ON c.oid = t.table_id
    WHERE t.own_function IS NOT NULL AND pg_has_role(c.relowner, 'USAGE')
      AND has_schema_privilege(c.relowner, 'community_core', 'USAGE')
      AND EXISTS (SELECT FROM pg_proc p WHERE p.pronamespace = to_regnamespace('community_core') AND p.proname = 'audit_logs'
                     AND has_function_privilege(c.relowner, p.oid, 'EXECUTE')
                  UNION ALL
                  SELECT FROM pg_namespace n, aclexplode(n.nspacl) g
                  WHERE n.nspname = 'community_core' AND pg_has_role(c.relowner, nullif(g.grantee, 0), 'USAGE'))";
    query::values(owners, &[])
}

/// Checks whether the caller has the privileges of `service_role` or of `owner`. The caller is the
/// role of SET ROLE, or else the session's user, also within a SECURITY DEFINER function.
pub fn is_service(owner: pg_sys::Oid) -> bool {
    // SAFETY: reads a variable that is set before the session's first statement.
    let caller = unsafe { pg_sys::GetOuterUserId() };
    let has = |role| catalog::has_privileges_of(caller, role);
    has(owner) || catalog::role(c"service_role").is_some_and(has)
}
