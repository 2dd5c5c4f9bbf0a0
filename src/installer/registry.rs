//! Reads and writes `community_state`, which records the modules, their schemas and their objects. If that schema
//! exists, CREATE EXTENSION installs nothing, because a restored dump brings the tables.

use super::compare::describe::{FactKey, SchemaDescription};
use super::topics::definition::{self, Module, VERSION};
use crate::error;
use crate::pg::query::{self, Unpinned};
use crate::state;
use pgrx::prelude::*;

pub struct Installed {
    pub module: &'static Module,
    /// The number of installed parts, counted from the first.
    pub parts: usize,
    pub version: String,
    pub server_version: i32,
    pub adopted: Vec<String>,
    pub is_removed: bool,
}

/// Checks whether there is a registry to read.
pub fn exists() -> bool {
    is_true("SELECT to_regclass('community_state.module') IS NOT NULL")
}

/// Checks whether the tables come with a dump. A restore makes schemas first, extensions next and tables
/// after that, so the schema alone is the mark.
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

/// The module that `schema` holds, or an error that lists the schemas with a module.
pub fn require(schema: &str) -> Installed {
    match installed(schema) {
        Some(installed) if !installed.is_removed => installed,
        _ => error::raise(error::module::not_installed(schema, &schemas())),
    }
}

/// The schemas that hold a module.
pub fn schemas() -> Vec<String> {
    if !exists() {
        return Vec::new();
    }
    let schemas =
        "SELECT schema FROM community_state.module WHERE removed_at IS NULL ORDER BY schema";
    query::values(schemas, &[])
}

/// Records that the first `parts` parts are installed. `adopted` adds to the tables adopted before.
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
    state::follow_modules();
}

/// Checks whether this release recorded the schema's objects from the same topic files.
pub fn is_of_this_release(module: &Module, schema: &str, parts: usize) -> bool {
    let query = "SELECT fingerprint FROM community_state.module WHERE (schema, version) = ($1, $2) AND removed_at IS NULL";
    let recorded = query::value::<String>(query, &[schema.into(), VERSION.into()]);
    recorded.is_some_and(|recorded| recorded == module.fingerprint(parts))
}

/// Checks whether this major version of PostgreSQL wrote the recorded definitions.
pub fn is_of_this_server(schema: &str) -> bool {
    installed(schema).is_some_and(|installed| installed.server_version == server_version())
}

/// Waits for another transaction that changes the schema's record.
pub fn lock(schema: &str) {
    run(
        "SELECT FROM community_state.module WHERE schema = $1 FOR NO KEY UPDATE",
        &[schema.into()],
    );
}

/// Notes that the tables stand without their rules.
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

/// Objects that the registry holds of a schema, by their origin: see `state/registry.sql`.
#[derive(Clone, Copy)]
pub enum ObjectOrigin {
    Module,
    Kept,
    Before,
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

/// 15 for 15.4: how PostgreSQL writes definitions changes with its major version.
pub fn server_version() -> i32 {
    pg_sys::PG_VERSION_NUM as i32 / 10_000
}

pub fn run(sql: &str, arguments: &[pgrx::datum::DatumWithOid]) {
    query::execute(Unpinned(sql), arguments);
}
