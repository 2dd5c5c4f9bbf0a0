//! Installs, repairs and upgrades a module, all in the same way. It first runs the module in a scratch schema, to
//! learn what the module defines. Then it creates missing objects, changes different ones, and leaves the others
//! alone.

use super::change::{Goal, ModuleChange, grant_usage};
use crate::installer::adoption::finding::refuse_obstacles;
use crate::installer::adoption::{adopt, clashes, obstacles, superseded, table_access};
use crate::installer::compare::comments::Comments;
use crate::installer::compare::describe::{FactKey, SchemaDescription, Touched, describe};
use crate::installer::compare::difference::compare;
use crate::installer::compare::kind::ObjectKind;
use crate::installer::registry::{self, ObjectOrigin, objects, record_objects, run};
use crate::installer::topics::definition::{self, IDENTITY, IDENTITY_SCHEMA, Module};
use crate::installer::topics::placeholders::SchemaNames;
use crate::installer::topics::run_scripts::ScriptRun;
use crate::installer::topics::script::Script;
use crate::installer::topics::{auth_users_copy, defaults};
use crate::installer::upgrading::migration;
use crate::installer::upgrading::scope::ChangeScope;
use crate::pg::catalog::quote_ident;
use crate::pg::owner_rights::as_state_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::run_and_roll_back;
use crate::state::module_run::{ModuleRun, RunKind, RunOutcome};
use crate::{error, state};

/// A trigger outside the schema bears the schema's name and its task, in 63 bytes.
const LONGEST_SCHEMA: usize = 40;
/// Needs quotes, so that the identifier and the bare name can be told apart.
const SCRATCH: &str = "community_core scratch";

/// Installs `module` in `schema`, as far as the part called `part`, if one is named. Installed parts stay.
pub fn install(module: &'static Module, schema: &str, part: Option<&str>) {
    let wanted = part.map(|part| module.parts_through(part));
    as_state_owner(|| {
        check_schema_name(module, schema);
        let installed = prepare(module, schema);
        registry::lock(schema);
        let parts = wanted_parts(module, installed, wanted);
        let module_run = if installed == Some(parts) {
            migration::start_run(module, schema, parts)
        } else {
            Some(ModuleRun::start(schema, RunKind::Installation))
        };
        install_parts(module, schema, parts);
        if let Some(module_run) = module_run {
            module_run.end(RunOutcome::Finished);
        }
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
    let missing = query::values::<String>("SELECT 'table auth.users' FROM pg_namespace n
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

/// Makes `schema` hold the first `parts` parts of the module.
pub fn install_parts(module: &'static Module, schema: &str, parts: usize) {
    let mut was_there = SchemaDescription::default();
    if schema_exists(schema) && registry::installed(schema).is_none_or(|found| found.is_removed) {
        was_there = superseded::drop_all(module.name, schema);
    }
    let found = describe(schema);
    if !schema_exists(schema) {
        run(&format!("CREATE SCHEMA {}", quote_ident(schema)), &[]);
    } else if registry::installed(schema).is_none() {
        was_there.facts.push((FactKey::schema(), String::new()));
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
        ScriptRun {
            schema,
            existing: None,
            is_trial: false,
        }
        .run(&Script::of(module, parts, schema));
        Comments::default().record_and_restore(schema);
        grant_usage(schema);
        record_objects(schema, ObjectOrigin::Module, &describe(schema));
        record_objects(schema, ObjectOrigin::Before, &was_there);
        superseded::announce(module.name, &was_there, &was_there);
        defaults::apply(module, schema, &found);
        return;
    }

    let goal = Goal {
        module,
        schema,
        parts,
        expected: &expected_definition(module, schema, parts),
        scope: &ChangeScope::default(),
    };
    let found = migration::migrate(schema, goal.expected, found);
    let mut change = ModuleChange::plan(goal, found);
    superseded::announce(module.name, &was_there, &change.adoption.before);
    change.adoption.before.facts.extend(was_there.facts);
    change.apply(goal, &Touched::All);
}

/// Returns what the first `parts` parts define.
pub fn expected_definition(
    module: &'static Module,
    schema: &str,
    parts: usize,
) -> SchemaDescription {
    recorded_if_intact(module, schema, parts)
        .unwrap_or_else(|| trial_definition(module, schema, parts))
}

/// Returns the recorded definition of an intact schema. It needs no rehearsal.
pub fn recorded_if_intact(
    module: &'static Module,
    schema: &str,
    parts: usize,
) -> Option<SchemaDescription> {
    // The record lacks the objects that the module withholds from a closed table.
    let is_complete =
        table_access::with_openings(&objects(schema, ObjectOrigin::Before)).is_empty();
    if is_complete
        && registry::is_of_this_release(module, schema, parts)
        && registry::is_of_this_server(schema)
    {
        let recorded = objects(schema, ObjectOrigin::Module);
        if !recorded.facts.is_empty() && compare(&recorded, &describe(schema)).is_empty() {
            return Some(recorded);
        }
    }
    None
}

/// Returns what the first `parts` parts define, found by installing them in a scratch schema and undoing that. Only
/// PostgreSQL knows how it writes a definition.
pub fn trial_definition(module: &'static Module, schema: &str, parts: usize) -> SchemaDescription {
    let scratch = SchemaNames::of(SCRATCH);
    let description = run_and_roll_back(|| {
        run(&format!("CREATE SCHEMA {}", scratch.identifier), &[]);
        auth_users_copy::create();
        ScriptRun {
            schema: SCRATCH,
            existing: None,
            is_trial: true,
        }
        .run(&Script::for_trial(module, parts, SCRATCH, schema));
        grant_usage(SCRATCH);
        describe(SCRATCH)
    });
    let mut description = description.renamed(&scratch, &SchemaNames::of(schema));
    auth_users_copy::restore_real_name(&mut description);
    // The type of an adopted column may lie in the schema itself, whose name `describe` leaves out.
    let own = format!("{}.", quote_ident(schema));
    for (key, definition) in &mut description.facts {
        if key.kind == ObjectKind::Column {
            *definition = definition.replace(&own, "");
        }
    }
    description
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
    query::is_true(
        "SELECT true FROM pg_namespace WHERE nspname = $1",
        &[schema.into()],
    )
}

/// Installs what the setting `community_core.modules` names, unless the tables come with a dump.
pub fn install_chosen(words: &[String]) {
    let chosen = definition::chosen(words);
    if !registry::is_restoring() {
        as_state_owner(state::create);
        for (module, part) in chosen {
            install(module, module.name, part);
        }
        as_state_owner(state::follow_modules);
    }
}
