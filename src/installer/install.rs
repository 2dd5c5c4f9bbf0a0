//! Installs, repairs and upgrades a module, all in the same way. It first runs the module in a scratch schema, to
//! learn what the module defines. Then it creates missing objects, changes different ones, and leaves the others
//! alone.

use super::adopt::{self, Former};
use super::definition::{self, IDENTITY, IDENTITY_SCHEMA, Module};
use super::describe::{Description, Key, describe};
use super::difference::{Difference, compare};
use super::existing::Existing;
use super::finding::{self, refuse_obstacles};
use super::kind::ObjectKind;
use super::placeholders::{Names, in_schema};
use super::registry::{self, Origin, objects, record_objects, run};
use super::run_scripts::Run;
use super::scope::Scope;
use super::{clashes, comments, defaults, migration, obstacles, recount, statements};
use crate::error;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::keeper::as_keeper;
use crate::pg::transaction::subtransaction::{attempt, message, rehearse, sql_error_code};
use crate::state;
use pgrx::prelude::*;

/// A trigger outside the schema bears the schema's name and its task, in 63 bytes.
const LONGEST_SCHEMA: usize = 40;
/// Needs quotes, so that the identifier and the bare name can be told apart.
const SCRATCH: &str = "community_core scratch";

/// Installs `module` in `schema`, as far as the part called `part`, if one is named. Installed parts stay.
pub fn install(module: &'static Module, schema: &str, part: Option<&str>) {
    let wanted = part.map(|part| module.parts_through(part));
    as_keeper(|| {
        check_schema_name(module, schema);
        let parts = wanted_parts(module, prepare(module, schema), wanted);
        bring_about(module, schema, parts, None, &Scope::default());
    });
}

/// Returns the number of parts that the schema is to have.
pub fn wanted_parts(module: &Module, installed: Option<usize>, wanted: Option<usize>) -> usize {
    installed.max(wanted).unwrap_or(module.part_names().len())
}

/// Returns the number of installed parts, or None where the module is not installed.
pub fn prepare(module: &Module, schema: &str) -> Option<usize> {
    state::create();
    adopt::require_own_schema(schema);
    let installed = registry::installed(schema);
    if let Some(installed) = &installed
        && installed.module.name != module.name
    {
        error::raise(error::module::schema_taken(
            schema,
            installed.module.name,
            module.name,
        ));
    }
    if schema != IDENTITY_SCHEMA && !schema_exists(IDENTITY_SCHEMA) {
        install(&IDENTITY, IDENTITY_SCHEMA, None);
    }
    if schema != IDENTITY_SCHEMA && registry::installed(IDENTITY_SCHEMA).is_none() {
        require_usable_auth();
    }
    installed
        .filter(|installed| !installed.is_removed)
        .map(|installed| installed.parts)
}

/// Raises an error if the application's own schema `auth` lacks what all modules need.
fn require_usable_auth() {
    let missing = catalog::values::<String>(
        "SELECT 'table auth.users' FROM pg_namespace n
         WHERE nspname = 'auth' AND NOT EXISTS (SELECT FROM pg_class WHERE (relnamespace, relname) = (n.oid, 'users'))
         UNION ALL
         SELECT 'function auth.uid()' FROM pg_namespace n
         WHERE nspname = 'auth' AND NOT EXISTS (SELECT FROM pg_proc WHERE (pronamespace, proname) = (n.oid, 'uid'))",
        &[],
    );
    if !missing.is_empty() {
        error::raise(error::module::foreign_auth(&missing.join(" and ")));
    }
}

/// Makes `schema` hold the first `parts` parts of the module, as far as `scope` allows.
pub fn bring_about(
    module: &'static Module,
    schema: &str,
    parts: usize,
    expected: Option<Description>,
    scope: &Scope,
) {
    let mut was_there = Description::default();
    if schema_exists(schema) && registry::installed(schema).is_none_or(|found| found.is_removed) {
        was_there = adopt::supersede(module.name, schema);
    }
    let found = describe(schema);
    if !schema_exists(schema) {
        run(&format!("CREATE SCHEMA {}", quote_ident(schema)), &[]);
    } else if registry::installed(schema).is_none() {
        was_there.facts.push((Key::schema(), String::new()));
    }
    if registry::installed(schema).is_none()
        && found
            .facts
            .iter()
            .all(|(key, _)| key.kind == ObjectKind::SchemaGrant)
        && clashes::is_vacant(schema)
    {
        // Nothing has to be kept: the files tell what the module defines.
        if schema != IDENTITY_SCHEMA {
            refuse_obstacles(schema, &obstacles::in_auth(module, parts));
        }
        registry::record(module, schema, parts, &[]);
        comments::keep(schema, |_| {
            Run {
                schema,
                existing: None,
                is_rehearsal: false,
            }
            .run(module, parts, schema)
        });
        grant_usage(schema);
        record_objects(schema, Origin::Module, &describe(schema));
        record_objects(schema, Origin::Before, &was_there);
        defaults::apply(module, schema, &found);
        return;
    }

    let expected = expected.unwrap_or_else(|| defined(module, schema, parts));
    let found = migration::migrate(schema, &expected, found);
    let mut former = Former::of(schema, &expected, &found);
    let mut findings = former.survey(module, schema, parts, &expected, &found);
    findings.retain(|finding| scope.is_concerned_by(&finding.key));
    refuse_obstacles(schema, &findings);
    finding::warn(&findings);
    former.facts.facts.extend(was_there.facts);
    let expected = former.without_theirs(expected);
    let is_new = registry::installed(schema).is_none();
    let is_same_release = registry::is_of_this_release(module, schema, parts);
    migration::queue_catch_up(schema);
    registry::record(module, schema, parts, &former.adopted);
    record_objects(schema, Origin::Before, &former.facts);
    adopt::keep_access(schema, &former.adopted);
    let rules = [
        ObjectKind::Trigger,
        ObjectKind::Policy,
        ObjectKind::Constraint,
        ObjectKind::Index,
        ObjectKind::Grant,
    ];
    drop_obsolete(schema, &expected, scope, &rules);
    let repairs = scope.differences(&expected, &describe(schema));
    let is_idle = scope.is_upgrade && is_same_release && repairs.is_empty();
    comments::keep(schema, |commented| {
        let existing = Some(Existing {
            expected: &expected,
            repairs: Vec::from_iter(repairs.into_iter().map(|difference| difference.key)),
            scope,
            commented,
        });
        if !is_idle {
            Run {
                schema,
                existing,
                is_rehearsal: false,
            }
            .run(module, parts, schema);
            if scope.is_brief {
                recount::replace_triggers(schema, &expected, scope);
            }
            scope.own.put_back(schema, &expected);
        }
        let kinds = [
            ObjectKind::Default,
            ObjectKind::NotNull,
            ObjectKind::View,
            ObjectKind::Function,
        ];
        drop_obsolete(schema, &expected, scope, &kinds);
    });
    if is_new {
        grant_usage(schema);
    }
    repair(schema, &expected, scope);
    scope.queue_validations(schema);
    scope.own.warn(module.name, schema);
    record_objects(schema, Origin::Module, &scope.recorded(expected));
    defaults::apply(module, schema, &found);
    record_objects(schema, Origin::Kept, &Description::default());
}

/// Returns what the first `parts` parts define.
pub fn defined(module: &'static Module, schema: &str, parts: usize) -> Description {
    intact(module, schema, parts).unwrap_or_else(|| rehearsed(module, schema, parts))
}

/// Returns the recorded definition of an intact schema. It needs no rehearsal, which would lock `auth.users`.
pub fn intact(module: &'static Module, schema: &str, parts: usize) -> Option<Description> {
    if registry::is_of_this_release(module, schema, parts) && registry::is_of_this_server(schema) {
        let recorded = objects(schema, Origin::Module);
        if !recorded.facts.is_empty() && compare(&recorded, &describe(schema)).is_empty() {
            return Some(recorded);
        }
    }
    None
}

/// Returns what the first `parts` parts define, found by installing them in a scratch schema and undoing that. Only
/// PostgreSQL knows how it writes a definition.
pub fn rehearsed(module: &'static Module, schema: &str, parts: usize) -> Description {
    let scratch = Names::of(SCRATCH);
    let description = rehearse(|| {
        run(&format!("CREATE SCHEMA {}", scratch.identifier), &[]);
        Run {
            schema: SCRATCH,
            existing: None,
            is_rehearsal: true,
        }
        .run(module, parts, schema);
        grant_usage(SCRATCH);
        describe(SCRATCH)
    });
    let mut description = description.renamed(&scratch, &Names::of(schema));
    // The type of an adopted column may lie in the schema itself, whose name `describe` leaves out.
    let own = format!("{}.", quote_ident(schema));
    for (key, definition) in &mut description.facts {
        if key.kind == ObjectKind::Column {
            *definition = definition.replace(&own, "");
        }
    }
    description
}

fn grant_usage(schema: &str) {
    run(
        &format!(
            "GRANT USAGE ON SCHEMA {} TO anon, authenticated, service_role",
            quote_ident(schema)
        ),
        &[],
    );
}

/// Drops objects of `kinds` that the version before defined and this one does not. Tables and columns hold data and
/// stay, except generated columns. The application's objects on adopted tables stay, too.
fn drop_obsolete(schema: &str, expected: &Description, scope: &Scope, kinds: &[ObjectKind]) {
    let former = objects(schema, Origin::Before);
    let (wanted, former) = (expected.index(), former.index());
    let has_column = |key: &Key| wanted.contains_key(&key.as_kind(ObjectKind::Column));
    let mut obsolete = scope.obsolete(schema, expected);
    obsolete.retain(|(key, definition)| {
        kinds.contains(&key.kind)
            && !former.contains_key(key)
            && match key.kind {
                ObjectKind::Default => definition.starts_with("stored ") && !has_column(key),
                ObjectKind::NotNull => has_column(key),
                _ => true,
            }
    });
    if obsolete.is_empty() {
        return;
    }
    let found = describe(schema);
    let found = found.index();
    in_schema(schema, || {
        let there = obsolete.iter().filter(|(key, _)| found.contains_key(key));
        for (key, definition) in there {
            if key.kind == ObjectKind::Function {
                migration::pass_on_grants(schema, key, expected);
            }
            if let Some(statement) = statements::undo(key, definition) {
                run(&statement, &[]);
            }
        }
    });
}

/// Ends the differences that running the files leaves: on tables that were there, disabled triggers, lost grants.
/// Raises an error that names every rule that existing rows break.
fn repair(schema: &str, expected: &Description, scope: &Scope) {
    let differences = scope.differences(expected, &describe(schema));
    let failures = Vec::from_iter(
        differences
            .iter()
            .filter_map(|one| mend(schema, one, scope)),
    );
    if let Some((code, _)) = failures.first() {
        let all: Vec<_> = failures.iter().map(|(_, text)| text.as_str()).collect();
        error::raise(error::module::obstacles(*code, schema, &all));
    }
    if !differences.is_empty() {
        let left = scope.differences(expected, &describe(schema)).into_iter();
        let left = left.filter(|difference| !scope.is_unvalidated(&difference.key));
        let names: Vec<_> = left.map(|difference| difference.key.to_string()).collect();
        if !names.is_empty() {
            warning!(
                "schema {} still differs from its module: {}",
                quote_ident(schema),
                names.join(", ")
            );
        }
    }
}

/// Runs the statement that ends a difference. Returns the error if PostgreSQL refuses it.
fn mend(schema: &str, difference: &Difference, scope: &Scope) -> Option<(PgSqlErrorCode, String)> {
    let mut statement = statements::mend(difference)?;
    if scope.is_unvalidated(&difference.key) {
        statement += " NOT VALID";
    }
    let failure = in_schema(schema, || attempt(|| run(&statement, &[]))).err()?;
    let code = sql_error_code(&failure);
    // The caller's lock_timeout is about the whole call.
    if code == PgSqlErrorCode::ERRCODE_LOCK_NOT_AVAILABLE {
        failure.rethrow();
    }
    Some((code, message(&failure)))
}

pub fn check_schema_name(module: &Module, schema: &str) {
    let reserved = [
        "",
        "auth",
        "community_core",
        "community_state",
        "information_schema",
    ];
    let is_allowed = if module.name == IDENTITY.name {
        // An `auth` that the extension did not make is used as it is.
        schema == IDENTITY_SCHEMA
            && (!schema_exists(schema) || registry::installed(schema).is_some())
    } else {
        // A topic file also names the schema inside string literals and function bodies.
        !reserved.contains(&schema)
            && !schema.contains(['\'', '$', '\\'])
            && !schema.starts_with("pg_")
            && schema != SCRATCH
            && schema.len() <= LONGEST_SCHEMA
    };
    if !is_allowed {
        error::raise(error::module::reserved_schema(schema));
    }
}

pub fn schema_exists(schema: &str) -> bool {
    catalog::values::<bool>(
        "SELECT true FROM pg_namespace WHERE nspname = $1",
        &[schema.into()],
    ) == [true]
}

/// Installs what the setting `community_core.modules` names, unless the tables come with a dump.
pub fn install_chosen(words: &[String]) {
    let chosen = definition::chosen(words);
    if !registry::is_restoring() {
        as_keeper(state::create);
        for (module, part) in chosen {
            install(module, module.name, part);
        }
        as_keeper(state::follow_modules);
    }
}
