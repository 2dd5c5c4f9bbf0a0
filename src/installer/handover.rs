//! Gives the modules to the owner of the database, as a copy of a template needs it.

use crate::error::{self, module as errors};
use crate::pg::catalog::{self, Required};
use crate::pg::keeper::as_keeper;
use crate::state;
use pgrx::pg_sys::Oid;

/// Returns the owner of the modules, and the owner of the database with its name and whether it is a superuser.
const OWNERS: &str = "
SELECT n.nspowner, r.rolname::text, r.rolsuper FROM pg_namespace n, pg_database d JOIN pg_roles r ON r.oid = d.datdba
WHERE n.nspname = 'community_state' AND d.datname = current_database() AND n.nspowner <> d.datdba";

/// Finds the application's own `auth.users` if role $1 cannot read it.
const UNREADABLE_ACCOUNTS: &str = "
SELECT true FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE (n.nspname, c.relname) = ('auth', 'users')
  AND NOT (has_schema_privilege($1::name, n.oid, 'USAGE') AND has_table_privilege($1::name, c.oid, 'SELECT'))";

/// Returns the number of schemas with modules. Changing an owner runs no code, and only the keeper reads the registry.
pub fn hand_over() -> i32 {
    let owners = catalog::rows(OWNERS, &[], |row| {
        let (former, name): (Oid, String) = (row.required(1)?, row.required(2)?);
        Ok((former, name, row.required::<bool>(3)?))
    });
    let Some((former, heir, is_superuser)) = owners.first().filter(|_| state::has("module")) else {
        return 0;
    };
    let is_allowed = "SELECT rolsuper FROM pg_roles WHERE rolname = current_user";
    if catalog::values::<bool>(is_allowed, &[]) != [true] {
        error::raise(errors::hand_over_denied());
    }
    if *is_superuser {
        error::raise(errors::hand_over_to_superuser(heir));
    }
    let all = "SELECT schema FROM community_state.module";
    let schemas = as_keeper(|| catalog::values::<String>(all, &[]));
    let count = schemas.len() as i32;
    let arguments = [schemas.into(), (*former).into(), heir.as_str().into()];
    for statement in catalog::values::<String>(include_str!("handover.sql"), &arguments) {
        catalog::run(&statement);
    }
    let name = [heir.as_str().into()];
    if count > 0 && !catalog::values::<bool>(UNREADABLE_ACCOUNTS, &name).is_empty() {
        error::raise(errors::unreadable_accounts(&catalog::quote_ident(heir)));
    }
    count
}
