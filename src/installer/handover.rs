//! Transfers the modules to the owner of the database when a superuser calls `migrate_modules()`.
//! After `CREATE DATABASE shop TEMPLATE base OWNER shop`, they still belong to the owner of `base`.

use super::registry;
use crate::attachment::table::Table;
use crate::attachment::{store, trigger};
use crate::error::module as errors;
use crate::pg::catalog::quote_ident;
use crate::pg::owner_rights::as_state_owner;
use crate::pg::query::{self, Record};
use crate::{engines, state};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;

/// Returns the owners of the modules and of the database, if they differ and the caller is a
/// superuser. Returns no row if a superuser owns the database, because the previous owner's code
/// would then run with a superuser's privileges.
const OWNERS: &str = "
SELECT n.nspowner, r.rolname::text FROM pg_namespace n, pg_database d JOIN pg_roles r ON r.oid = d.datdba
WHERE n.nspname = 'community_state' AND d.datname = current_database() AND n.nspowner <> d.datdba AND NOT r.rolsuper
  AND (SELECT rolsuper FROM pg_roles WHERE rolname = current_user)";

/// Returns a row if `auth.users` exists and role $1 cannot read it.
const UNREADABLE_ACCOUNTS: &str = "
SELECT true FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE (n.nspname, c.relname) = ('auth', 'users')
  AND NOT (has_schema_privilege($1::name, n.oid, 'USAGE') AND has_table_privilege($1::name, c.oid, 'SELECT'))";

/// Transfers the modules' schemas, and the previous owner's objects in them. Only warns, and
/// changes nothing, if the new owner cannot read the application's own `auth.users`, or if a
/// feature such as a rollup connects a module's table to a table that would keep the previous
/// owner.
pub fn hand_over() {
    let read = |row: &Record| (row.required(1), row.required(2));
    let owners: Option<(Oid, String)> = query::rows(OWNERS, &[], read).pop();
    let Some((previous_owner, new_owner)) = owners else {
        return;
    };
    if !state::has_table("module") {
        return;
    }

    // The previous owner could have replaced this table with a view, so read it as that role and
    // not as the superuser.
    let all = "SELECT schema FROM community_state.module";
    let schemas = as_state_owner(|| query::values::<String>(all, &[]));
    if schemas.is_empty() {
        return;
    }

    let role = quote_ident(&new_owner);
    if as_state_owner(|| registry::installed("auth")).is_none()
        && query::is_true(UNREADABLE_ACCOUNTS, &[new_owner.as_str().into()])
    {
        return errors::unreadable_accounts(&role).report(PgLogLevel::WARNING);
    }
    if let Some(table) = attached_outside_table(&schemas, previous_owner) {
        return errors::joined_to_modules(&table.name.to_string(), &role)
            .report(PgLogLevel::WARNING);
    }

    // ALTER … OWNER runs none of the previous owner's code, so the superuser can run it safely.
    let arguments = [
        schemas.into(),
        previous_owner.into(),
        new_owner.as_str().into(),
    ];
    for statement in query::values::<String>(include_str!("handover.sql"), &arguments) {
        query::execute_ddl(&statement);
    }
    errors::handed_over(&role).report(PgLogLevel::NOTICE);
}

/// Finds a table of the previous owner outside the modules' schemas that shares a feature with a
/// table inside them, such as `public.bookmarks` with a rollup on `forum.community_posts`.
fn attached_outside_table(schemas: &[String], previous_owner: Oid) -> Option<Table> {
    let is_inside = |table: &Table| {
        let schema = &table.name.schema;
        schemas
            .iter()
            .any(|one| schema == one || *schema == format!("{one}_private"))
    };

    store::on(&engines::all(), &trigger::tables())
        .iter()
        .find_map(|attachment| {
            let used = attachment
                .used_objects()
                .relations
                .into_iter()
                .filter_map(Table::of);
            let (inside, outside): (Vec<_>, Vec<_>) =
                used.chain([attachment.table.clone()]).partition(is_inside);
            let mut outside = outside.into_iter();
            outside.find(|table| table.owner == previous_owner && !inside.is_empty())
        })
}
