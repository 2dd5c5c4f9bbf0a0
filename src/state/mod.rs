//! Creates the tables of schema `community_state`, and decides who owns them. [`tables`] lists
//! them. The installer, the features and `maintain()` fill them. [`module_tables`] looks up the
//! tables of modules, [`module_run`] records installations and upgrades, [`settings`] remembers the
//! superuser settings, and [`restore`] detects an unfinished restore.
//!
//! The schema belongs to the role that owned the database when it was created. A copy of a template
//! can have another owner. Until a module is installed, the schema is *open*: any owner of the
//! database may read it, as `pg_dump` must, and the next installation or maintenance call transfers
//! ownership. Once a module is installed, ownership changes only when a superuser calls
//! `migrate_modules`. It is never transferred to a superuser, because the former owner's triggers
//! would then run with a superuser's privileges.
//!
//! `as_state_owner` switches to the role that owns the schema by these rules, or is about to.

pub mod module_run;
pub mod module_tables;
pub mod restore;
pub mod settings;
pub mod tables;

use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, alter};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot};
use pgrx::pg_sys::Oid;

/// Returns an array with the OID of the schema and then those of its owner's tables. Returns no row
/// if the current user already owns the schema.
const OF_FORMER_OWNER: &str = "
SELECT n.oid || ARRAY(
           SELECT c.oid FROM pg_depend d JOIN pg_class c ON (d.classid, d.objid) = ('pg_class'::regclass, c.oid)
           WHERE (d.refclassid, d.refobjid) = ('pg_namespace'::regclass, n.oid) AND c.relkind = 'r' AND c.relowner = n.nspowner)
FROM pg_namespace n WHERE n.nspname = 'community_state' AND pg_get_userbyid(n.nspowner) <> current_user";

/// Checks whether `community_state` has the table. One that a newer release added is missing before
/// ALTER EXTENSION UPDATE, and in a restored dump of an older release.
pub fn has_table(table: &str) -> bool {
    catalog::find("community_state", table).is_some()
}

/// Runs `work` as the owner of `community_state.<table>`. Returns `None` if the table is missing.
pub fn as_owner_of<T>(table: &str, work: impl FnOnce() -> T) -> Option<T> {
    let table = RelationName::new("community_state", table).find_table()?;
    Some(as_owner(lookup::owner(table)?, work))
}

/// Creates the missing tables. Must run within `as_state_owner`.
pub fn create() {
    take_over();
    if !has_table("module") {
        query::execute_ddl(include_str!("registry.sql"));
    }
    for table in tables::ALL {
        if let Some(definition) = table.definition
            && !has_table(table.name)
        {
            query::execute_ddl(definition);
        }
    }
    create_progress();
}

/// Creates `maintenance_progress` if it is missing. `maintain()` calls this itself, because a
/// restored dump of an older release can lack the table.
pub fn create_progress() {
    if !has_table("maintenance_progress") {
        query::execute_ddl(include_str!("progress.sql"));
    }
}

/// Transfers the schema and its tables to the current user, without running any statement as their
/// previous owner. Must run within `as_state_owner`, so that only an open schema changes hands.
pub fn take_over() {
    let state_owner = catalog::current_user();
    for found in Snapshot::Latest.run(|| query::values::<Vec<Oid>>(OF_FORMER_OWNER, &[])) {
        if let [schema, tables @ ..] = &found[..] {
            alter::set_schema_owner(*schema, state_owner);
            for table in tables {
                alter::set_owner(*table, state_owner);
            }
        }
    }
}

/// Lets `pg_database_owner` read the schema if `community_state.module` is empty. Otherwise revokes
/// that access and enables row-level security. Must run within `as_state_owner`.
pub fn update_access() {
    if has_table("module") {
        let statements = query::values::<String>(include_str!("open.sql"), &[]);
        statements.iter().for_each(|one| query::execute_ddl(one));
    }
}
