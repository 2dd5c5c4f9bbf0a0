//! Installs or repairs a module. A *trial installation* runs the module's SQL in a scratch schema
//! and rolls back, to learn its *definition*: the objects that it creates, as PostgreSQL prints
//! them. The real schema's missing objects are then created, and its different ones are changed.
//!
//! A module can have *parts*, each of which needs the preceding ones: `spaces`, `content` and
//! `commerce` in the module `spaces`. An *adopted* table is one that the application had before the
//! module was installed.

use super::change::{Goal, ModuleChange, grant_usage};
use super::comments::Comments;
use super::run_scripts::ScriptRun;
use crate::installer::adoption::adopt::AdoptionState;
use crate::installer::adoption::finding::refuse_obstacles;
use crate::installer::adoption::{adopt, clashes, obstacles, superseded, table_access};
use crate::installer::compare::describe::{FactKey, SchemaDescription, Touched, describe};
use crate::installer::compare::difference::{compare, replaced_tables};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::definition::{self, IDENTITY, IDENTITY_SCHEMA, Module};
use crate::installer::placeholders::SchemaNames;
use crate::installer::registry::{self, ObjectOrigin, objects, record_objects, run};
use crate::installer::releases;
use crate::installer::steps::migration;
use crate::installer::steps::own_changes::{OwnChanges, VersionChange};
use crate::installer::steps::scope::ChangeScope;
use crate::installer::topics::script::Script;
use crate::installer::topics::{auth_users_copy, defaults};
use crate::pg::catalog::quote_ident;
use crate::pg::owner_rights::as_state_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::run_and_roll_back;
use crate::state::module_run::{ModuleRun, RunKind, RunOutcome};
use crate::{error, state};

/// Triggers on `auth.users` are named after the schema, such as `<schema>_delete_user_of_account`,
/// and must fit PostgreSQL's limit of 63 bytes.
const LONGEST_SCHEMA: usize = 40;
/// The schema of a trial installation. The space makes PostgreSQL quote the name wherever it is an
/// identifier. When it is replaced by the real schema's name, these uses can therefore be
/// distinguished from those as plain text, as in a trigger's name.
const SCRATCH: &str = "community_core scratch";

/// Installs `module` in `schema`, up to and including `part` if one is given. Later parts that are
/// already installed stay.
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
        install_parts(module, schema, parts, |expected, found| {
            scope_of_installation(schema, installed, parts, expected, found)
        });
        state::settings::remember();
        if let Some(module_run) = module_run {
            module_run.end(RunOutcome::Finished);
        }
    });
}

/// Returns what an installation of `parts` parts may change, if `installed` parts exist already.
/// Only a call that adds no part is a repair.
pub fn scope_of_installation(
    schema: &str,
    installed: Option<usize>,
    parts: usize,
    expected: &SchemaDescription,
    found: &SchemaDescription,
) -> ChangeScope {
    if installed.is_some_and(|installed| installed < parts) {
        scope_of_other_parts(schema, expected, found)
    } else {
        ChangeScope::of_installation(schema)
    }
}

/// Adding or removing a part can change objects of the other parts. This limits that as in an
/// upgrade, so that a grant which the owner has revoked stays revoked.
pub fn scope_of_other_parts(
    schema: &str,
    expected: &SchemaDescription,
    found: &SchemaDescription,
) -> ChangeScope {
    let ours = AdoptionState::recorded(schema).applicable_definition(expected.clone());
    let version_change = VersionChange {
        is_other_release: true,
        is_other_server: !registry::is_of_this_server(schema),
    };
    ChangeScope::of_upgrade(OwnChanges::find(
        schema,
        &ours,
        found.clone(),
        version_change,
    ))
}

/// Returns the greater of the installed and the requested number of parts, or the number of all
/// parts if neither is given.
pub fn wanted_parts(module: &Module, installed: Option<usize>, wanted: Option<usize>) -> usize {
    installed.max(wanted).unwrap_or(module.part_names().len())
}

/// Checks that `schema` may get the module, and creates `community_state` and `auth` if they are
/// missing. Returns the number of installed parts, or `None` if the module is not installed.
pub fn prepare(module: &Module, schema: &str) -> Option<usize> {
    releases::update_state();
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

    // If the application has replaced a table that `remove_module` kept, forget the old one. The
    // new one is then adopted, instead of being opened to app roles as the module's own.
    let kept = objects(schema, ObjectOrigin::Kept);
    if kept.of_kind(ObjectKind::Table).next().is_some() {
        let replaced = replaced_tables(&kept, &describe(schema));
        record_objects(schema, ObjectOrigin::Kept, &kept.without(&replaced));
    }

    installed
        .filter(|installed| !installed.is_removed)
        .map(|installed| installed.parts)
}

/// Raises an error if the application's own schema `auth` lacks `auth.users` or `auth.uid()`.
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

/// Installs or repairs the first `parts` parts of the module, and creates `schema` if necessary.
/// `scope_of` gets the module's definition and the schema's description.
pub fn install_parts(
    module: &'static Module,
    schema: &str,
    parts: usize,
    scope_of: impl FnOnce(&SchemaDescription, &SchemaDescription) -> ChangeScope,
) {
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
        // The schema is empty, so no trial is needed. Run the SQL, and record the result as the
        // definition.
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
        defaults::apply(module, schema, &found, true);
        return;
    }

    let expected = &expected_definition(module, schema, parts);
    let goal = Goal {
        module,
        schema,
        parts,
        expected,
        scope: &scope_of(expected, &found),
    };
    let found = migration::migrate(schema, goal.expected, found);
    let mut change = ModuleChange::plan(goal, found);
    superseded::announce(module.name, &was_there, &change.adoption.before);
    change.adoption.before.facts.extend(was_there.facts);
    change.apply(goal, &Touched::All);
}

/// Returns the definition of the first `parts` parts. Runs a trial installation unless the schema
/// still matches a complete definition, recorded by this release on this major version of
/// PostgreSQL.
pub fn expected_definition(
    module: &'static Module,
    schema: &str,
    parts: usize,
) -> SchemaDescription {
    recorded_if_intact(module, schema, parts)
        .unwrap_or_else(|| trial_definition(module, schema, parts))
}

/// Returns the definition in `community_state`, if it was recorded by this release and this major
/// version of PostgreSQL, and the schema still matches it. That saves a trial installation. Returns
/// `None` if the module defines policies or grants for clients on an adopted table.
pub fn recorded_if_intact(
    module: &'static Module,
    schema: &str,
    parts: usize,
) -> Option<SchemaDescription> {
    // With `module_access` off, the recorded definition lacks the module's policies and grants for
    // an adopted table. Do not use it if the option can affect any table. Confirming a table also
    // adds policies to the other tables, even if it has none itself.
    let before = objects(schema, ObjectOrigin::Before);
    let is_complete = table_access::with_openings(&before).is_empty()
        && before.of_kind(ObjectKind::Confirmation).next().is_none();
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

/// Returns the definition of the first `parts` parts from a trial installation. Parsing the files
/// would not do, because PostgreSQL prints a definition differently from its source.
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

    // An adopted column may have a type of the real schema. The trial prints it as `app.citext`,
    // but the real schema's description has `citext`. Remove the qualifier, so that they match.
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
        // Never install the module `identity` over a schema `auth` that the application created.
        schema == IDENTITY_SCHEMA
            && (!schema_exists(schema) || registry::installed(schema).is_some())
    } else {
        // The name is also inserted into string literals and `$$` function bodies, so reject the
        // characters that could end or escape them.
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

/// Installs the modules that the setting `community_core.modules` lists. Does nothing during a
/// restore, because the dump creates their tables.
pub fn install_chosen(words: &[String]) {
    let chosen = definition::chosen(words);
    if !registry::is_restoring() {
        as_state_owner(releases::update_state);
        for (module, part) in chosen {
            install(module, module.name, part);
        }
        as_state_owner(state::update_access);
    }
    // The table also exists if the extension was dropped and is now created again.
    if state::has_table("setting") {
        as_state_owner(state::settings::remember);
    }
}
