//! Keeps the objects of engines and modules as private after a restore as they were before it.
//!
//! A dump creates such an object like any other, so default privileges open it, and the dump has no REVOKE for them.
//! It creates triggers and foreign keys before it runs its GRANTs. So the grants that exist then are not deliberate.
//! A restore by sections runs its GRANTs first. A module's objects then get back the grants that the registry records.

use crate::attachment::store;
use crate::engines;
use crate::pg::catalog::{self, Required, latest, run};
use crate::pg::ddl_command::Event;
use crate::pg::keeper::as_owner;
use crate::pg::table_lock::lock_all;
use crate::pg::{latest_snapshot, lookup, side_table, writer};
use pgrx::pg_sys::{LOCKMODE, Oid, ShareUpdateExclusiveLock};

const HAS_DEFAULTS: &str = "SELECT true FROM pg_default_acl LIMIT 1";

/// The kind of a table or view in `pg_default_acl.defaclobjtype`.
const RELATION: &str = "r";

struct Object {
    /// As in `pg_default_acl.defaclobjtype`.
    kind: String,
    oid: Oid,
    /// Grants that stay, such as `SELECT to anon`.
    kept: Vec<String>,
}

/// Runs after each statement. Acts only if a restore has just created a trigger, or the registry's foreign key.
pub fn end(event: &Event) {
    let needs_closing = |table: &Oid| {
        lookup::owner(*table).is_some_and(writer::is_restore)
            && !latest::<bool>(HAS_DEFAULTS, &[]).is_empty()
    };
    if let Some(table) = event.table_of_new_trigger().filter(needs_closing) {
        close_engines(table);
    }
    // The registry has all its rows by then, also in a parallel restore.
    let table = event.table_of_new_foreign_key();
    let table = table.filter(|table| Some(*table) == registry() && needs_closing(table));
    if let Some(owner) = table.and_then(lookup::owner) {
        as_owner(owner, || close(module_objects(owner)));
    }
}

fn close_engines(table: Oid) {
    for attachment in store::on(&engines::all(), &[table]) {
        let (spec, table) = (&attachment.spec, &attachment.table);
        let sides = spec.side_tables().iter();
        let sides = sides.filter_map(|name| Some(side_table::find(table.oid, name)?.oid));
        let made = sides
            .chain(spec.owned_relations(table))
            .chain(spec.made_log(table));
        let mut open = Vec::from_iter(made.map(|oid| Object {
            kind: RELATION.to_owned(),
            oid,
            kept: Vec::new(),
        }));
        as_owner(table.owner, || {
            open.retain(|relation| !statements(relation).is_empty());
            if open.is_empty() {
                return;
            }
            for known in module_objects(table.owner) {
                let is_same = |one: &&mut Object| one.kind == known.kind && one.oid == known.oid;
                if let Some(relation) = open.iter_mut().find(is_same) {
                    *relation = known;
                }
            }
            close(open);
        });
    }
}

fn registry() -> Option<Oid> {
    catalog::find_named(c"community_state", c"module_object")
}

/// Returns the objects of all modules if `owner` owns the registry.
fn module_objects(owner: Oid) -> Vec<Object> {
    if registry().and_then(lookup::owner) != Some(owner) {
        return Vec::new();
    }
    latest_snapshot::reading(|| {
        catalog::rows(include_str!("module_objects.sql"), &[], |row| {
            Ok(Object {
                kind: row.required(1)?,
                oid: row.required(2)?,
                kept: row.required(3)?,
            })
        })
    })
}

fn close(mut objects: Vec<Object>) {
    objects.retain(|object| !statements(object).is_empty());
    // Two workers of a parallel restore would otherwise change the same row of the catalog.
    let relations = objects.iter().filter(|object| object.kind == RELATION);
    let mode = ShareUpdateExclusiveLock as LOCKMODE;
    lock_all(&Vec::from_iter(relations.map(|one| (one.oid, mode))));
    for object in &objects {
        statements(object).iter().for_each(|one| run(one));
    }
}

fn statements(Object { kind, oid, kept }: &Object) -> Vec<String> {
    let arguments = [kind.as_str().into(), (*oid).into(), kept.clone().into()];
    latest(include_str!("revoke_defaults.sql"), &arguments)
}
