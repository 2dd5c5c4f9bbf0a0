//! Reads and writes the registry: `community_state.module` has a row for each schema with a module,
//! and `community_state.module_object` lists that schema's objects with their definitions.
//!
//! A module can have *parts*, each of which needs the preceding ones: `spaces`, `content` and
//! `commerce` in the module `spaces`.

use super::compare::describe::{FactKey, SchemaDescription};
use super::definition::{self, Module, VERSION};
use crate::error;
use crate::pg::query::{self, Unpinned};
use crate::state;
use pgrx::prelude::*;

/// A row of `community_state.module`.
pub struct Installed {
    pub module: &'static Module,
    /// The number of installed parts, counted from the first. It is 0 for a module without parts.
    pub parts: usize,
    pub version: String,
    /// The major version of PostgreSQL that printed the recorded definitions.
    pub server_version: i32,
    /// The module's tables that the application already had before the installation.
    pub adopted: Vec<String>,
    /// True after a `remove_module()` that kept the tables and their rows.
    pub is_removed: bool,
}

/// Checks whether the table `community_state.module` exists.
pub fn exists() -> bool {
    is_true("SELECT to_regclass('community_state.module') IS NOT NULL")
}

/// Checks whether the schema `community_state` exists, in which case CREATE EXTENSION installs no
/// module. A restore creates schemas, then extensions, then tables, so only that schema shows that
/// a dump is about to create the modules' tables. It also remains after DROP EXTENSION.
pub fn is_restoring() -> bool {
    is_true("SELECT to_regnamespace('community_state') IS NOT NULL")
}

fn is_true(query: &'static str) -> bool {
    query::is_true(query, &[])
}

pub fn installed(schema: &str) -> Option<Installed> {
    if !exists() {
        return None;
    }

    query::rows(
        "SELECT module, cardinality(parts), version, server_version, adopted, removed_at IS NOT NULL
         FROM community_state.module WHERE schema = $1",
        &[schema.into()],
        |row| {
            Installed {
                module: definition::find(&row.value::<String>(1)),
                parts: row.value::<i32>(2) as usize,
                version: row.value::<String>(3),
                server_version: row.value::<i32>(4),
                adopted: row.value::<Vec<String>>(5),
                is_removed: row.value::<bool>(6),
            }
        },
    )
    .pop()
}

/// Returns the module in `schema`. Raises an error if there is none, or if it has been removed.
pub fn require(schema: &str) -> Installed {
    match installed(schema) {
        Some(installed) if !installed.is_removed => installed,
        _ => error::raise(error::module::not_installed(schema, &schemas())),
    }
}

/// Returns the schemas that have a module, excluding removed modules.
pub fn schemas() -> Vec<String> {
    if !exists() {
        return Vec::new();
    }
    let schemas =
        "SELECT schema FROM community_state.module WHERE removed_at IS NULL ORDER BY schema";
    query::values(schemas, &[])
}

/// Records that the first `parts` parts are installed at this release. The tables in `adopted`,
/// which existed before the module, are added to those already recorded.
pub fn record(module: &Module, schema: &str, parts: usize, adopted: &[String]) {
    notify_postgrest();
    run(
        "INSERT INTO community_state.module AS m (schema, module, parts, version, server_version, adopted, fingerprint)
         VALUES ($1, $2, $3, $4, $5, $6, $7)
         ON CONFLICT (schema) DO UPDATE
         SET removed_at = NULL, parts = excluded.parts, version = excluded.version, server_version = excluded.server_version,
             fingerprint = excluded.fingerprint, adopted = ARRAY(SELECT DISTINCT unnest(m.adopted || excluded.adopted) ORDER BY 1)",
        &[
            schema.into(),
            module.name.into(),
            module.part_names()[..parts].to_vec().into(),
            VERSION.into(),
            server_version().into(),
            adopted.to_vec().into(),
            module.fingerprint(parts).into(),
        ],
    );
    state::update_access();
}

/// Checks whether the schema was last installed or upgraded by this version of the extension, from
/// exactly the SQL files that the first `parts` parts have now.
pub fn is_of_this_release(module: &Module, schema: &str, parts: usize) -> bool {
    let query = "SELECT fingerprint FROM community_state.module WHERE (schema, version) = ($1, $2) AND removed_at IS NULL";
    let recorded = query::value::<String>(query, &[schema.into(), VERSION.into()]);
    recorded.is_some_and(|recorded| recorded == module.fingerprint(parts))
}

/// Checks whether the running major version of PostgreSQL printed the recorded definitions.
pub fn is_of_this_server(schema: &str) -> bool {
    installed(schema).is_some_and(|installed| installed.server_version == server_version())
}

/// Locks the schema's row in `community_state.module`, if it has one, so that concurrent repairs
/// and upgrades of the schema run one after another.
pub fn lock(schema: &str) {
    run(
        "SELECT FROM community_state.module WHERE schema = $1 FOR NO KEY UPDATE",
        &[schema.into()],
    );
}

/// Marks the module as removed. Its row stays in the registry, because its tables still exist.
pub fn set_removed(schema: &str) {
    notify_postgrest();
    run(
        "UPDATE community_state.module SET removed_at = now(), parts = '{}', adopted = '{}' WHERE schema = $1",
        &[schema.into()],
    );
}

pub fn delete(schema: &str) {
    notify_postgrest();
    run(
        "DELETE FROM community_state.module WHERE schema = $1",
        &[schema.into()],
    );
}

/// Makes PostgREST reload its schema cache when the transaction commits.
fn notify_postgrest() {
    run("NOTIFY pgrst, 'reload schema'", &[]);
}

/// Why an object is listed in `community_state.module_object` (the column `origin`): for example,
/// because the module defines it, or because the schema had it before the installation.
#[derive(Clone, Copy)]
pub enum ObjectOrigin {
    /// The objects that the module defines. `verify_module()` compares the schema with them.
    Module,
    /// The objects that `remove_module()` left in place, such as tables, and the default retention
    /// policies that it dropped. A later installation uses both again. Also lists the policies that
    /// an upgrade left in place although this release withholds them.
    Kept,
    /// The schema before the installation: the application's tables that the module now uses, and
    /// the objects that it replaced. Also stores each table's option `module_access`.
    Before,
    /// The texts of the module's COMMENT statements, to distinguish them from the application's.
    /// For an object without such a statement, the application's comment may be listed.
    Comment,
}

impl ObjectOrigin {
    fn name(self) -> &'static str {
        match self {
            ObjectOrigin::Module => "module",
            ObjectOrigin::Kept => "kept",
            ObjectOrigin::Before => "before",
            ObjectOrigin::Comment => "comment",
        }
    }
}

pub fn objects(schema: &str, origin: ObjectOrigin) -> SchemaDescription {
    if !exists() {
        return SchemaDescription::default();
    }

    let facts = query::rows(
        "SELECT kind, relation, name, definition, is_private FROM community_state.module_object
         WHERE schema = $1 AND origin = $2 ORDER BY ordinal",
        &[schema.into(), origin.name().into()],
        FactKey::read,
    );
    SchemaDescription { facts }
}

/// Replaces the schema's list of this origin with `objects`.
pub fn record_objects(schema: &str, origin: ObjectOrigin, objects: &SchemaDescription) {
    run(
        "DELETE FROM community_state.module_object WHERE schema = $1 AND origin = $2",
        &[schema.into(), origin.name().into()],
    );

    let keys = objects.facts.iter().map(|(key, _)| key);
    let column = |pick: fn(&(FactKey, String)) -> &String| -> Vec<String> {
        objects
            .facts
            .iter()
            .map(|fact| pick(fact).clone())
            .collect()
    };

    run(
        "INSERT INTO community_state.module_object (schema, origin, ordinal, kind, relation, name, definition, is_private)
         SELECT $1, $2, o.ordinal, o.kind, o.relation, o.name, o.definition, o.is_private
         FROM unnest($3::text[], $4::text[], $5::text[], $6::text[], $7::boolean[])
              WITH ORDINALITY AS o (kind, relation, name, definition, is_private, ordinal)",
        &[
            schema.into(),
            origin.name().into(),
            keys.clone().map(|key| key.kind.to_string()).collect::<Vec<_>>().into(),
            column(|fact| &fact.0.relation).into(),
            column(|fact| &fact.0.name).into(),
            column(|fact| &fact.1).into(),
            keys.map(|key| key.is_private).collect::<Vec<_>>().into(),
        ],
    );
}

/// Returns 15 for PostgreSQL 15.4. Each major version may print definitions differently.
pub fn server_version() -> i32 {
    pg_sys::PG_VERSION_NUM as i32 / 10_000
}

/// Runs a statement under the current search path, so that it can use the unqualified names of a
/// module's objects.
pub fn run(sql: &str, arguments: &[pgrx::datum::DatumWithOid]) {
    query::execute(Unpinned(sql), arguments);
}
