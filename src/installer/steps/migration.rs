//! Runs migration *steps*: SQL for the changes of a release that comparing two schemas cannot find,
//! such as a rename, another column type or a filled column.
//!
//! A module's steps are the files of `sql/<module>/migrations/<release>/`. They are *due* in a
//! schema of an earlier release, and run once, before the comparison. A step lists each table that
//! it changes in a line `-- Table: <name>`. These tables are locked beforehand. The step is skipped
//! if one is missing, as in a partly installed module.
//!
//! A step must not read or rewrite a whole table. `catch_up.rs` is for such work.
//!
//! The steps of features (*engines*), such as benchmarks, are the files below
//! `sql/extension/migrations/`. They run before the modules' steps, once as each role that owns
//! tables with a feature. An old table can arrive with any restore, so each step itself selects the
//! tables of `current_user` that still have the earlier format.

use super::catch_up;
use crate::installer::compare::describe::{FactKey, SchemaDescription, describe};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::statements::callable;
use crate::installer::definition::{Module, VERSION};
use crate::installer::placeholders::{SchemaNames, in_schema};
use crate::installer::registry::{self, ObjectOrigin, objects, record_objects, run};
use crate::pg::catalog::{self, lookup, quote_ident};
use crate::pg::context::with_settings;
use crate::pg::owner_rights::{as_owner, engine_owners};
use crate::pg::query;
use crate::pg::transaction::subtransaction::{attempt, run_and_roll_back};
use crate::pg::trees::parser::split;
use crate::state::module_run::{ModuleRun, RunKind, has_migration_failed};
use crate::{error, sql_files};
use pgrx::pg_sys::{LOCKMODE, Oid};

/// Returns this session's relation locks of SHARE UPDATE EXCLUSIVE or stronger, with each mode as
/// its `LOCKMODE` number.
const HELD_LOCKS: &str = "
SELECT l.relation, array_position('{ShareUpdateExclusiveLock, ShareLock, ShareRowExclusiveLock, ExclusiveLock, AccessExclusiveLock}', l.mode) + 3
FROM pg_locks l WHERE l.pid = pg_backend_pid() AND l.locktype = 'relation' AND l.mode !~ '^(AccessShare|Row)'";

/// Finds the locks of the features' `steps` by running them and rolling back, because each step
/// selects its own tables. A short `lock_timeout` ends an attempt long before a deadlock would be
/// detected. If ten attempts fail, this returns no locks, and the steps later acquire their own.
pub fn locks_of(steps: fn()) -> Vec<(Oid, LOCKMODE)> {
    let briefly = [(c"lock_timeout", "50ms"), (c"client_min_messages", "error")];
    let held = || query::rows(HELD_LOCKS, &[], |row| (row.required(1), row.required(2)));
    let held_before: Vec<(Oid, LOCKMODE)> = held();

    let find = || {
        with_settings(&briefly, steps);
        held()
    };
    let found = (0..10).find_map(|_| attempt(|| run_and_roll_back(find)).ok());
    let mut locks: Vec<(Oid, LOCKMODE)> = found.unwrap_or_default();

    // Exclude the relations that the steps created, which the rollback has dropped again.
    locks.retain(|(relation, _)| lookup::owner(*relation).is_some());
    locks.retain(|lock| !held_before.contains(lock));
    locks
}

pub fn run_steps_of_engines() {
    for step in steps("extension/migrations", "0") {
        for owner in engine_owners() {
            as_owner(owner, || run_step(&step));
        }
    }
}

/// Returns the version of the extension if it is older than this library.
pub fn outdated_extension() -> Option<String> {
    let installed =
        "SELECT extversion FROM pg_catalog.pg_extension WHERE extname = 'community_core'";
    let version = query::value::<String>(installed, &[])?;
    let release = version_numbers(&version);
    (!release.is_empty() && release < version_numbers(VERSION)).then_some(version)
}

/// Raises an error if this library is installed but ALTER EXTENSION UPDATE has not run yet, because
/// the library's modules need the extension's new functions.
pub fn require_updated_extension() {
    if let Some(version) = outdated_extension() {
        error::raise(error::module::update_first(&version));
    }
}

/// Checks whether `schema` holds a module of another release.
pub fn is_due(schema: &str) -> bool {
    registry::installed(schema).is_some_and(|installed| installed.version != VERSION)
}

/// Starts recording a migration for `community_state.module_run`. Returns `None` if the schema
/// already has this release and its last migration did not fail.
pub fn start_run(module: &Module, schema: &str, parts: usize) -> Option<ModuleRun> {
    let is_migration =
        !registry::is_of_this_release(module, schema, parts) || has_migration_failed(schema);
    is_migration.then(|| ModuleRun::start(schema, RunKind::Migration))
}

/// Queues the backfills in `sql/<module>/catch_up/` of all releases after the schema's. They run
/// after the commit.
pub fn queue_catch_up(schema: &str) {
    let steps = due_files(schema, "catch_up");
    for step in steps.iter().filter(|step| has_its_tables(schema, step)) {
        let name = step
            .lines()
            .next()
            .unwrap_or_default()
            .trim_start_matches("-- ");
        catch_up::queue(schema, name, &SchemaNames::of(schema).fill(step));
    }
}

/// Returns the tables that the due steps change.
pub fn tables(schema: &str) -> Vec<String> {
    let steps = due_steps(schema);
    steps
        .iter()
        .flat_map(|step| named_tables(step))
        .map(str::to_owned)
        .collect()
}

/// Checks whether a step is due, or an object must move between `schema` and `<schema>_private`.
pub fn has_work(schema: &str, expected: &SchemaDescription, found: &SchemaDescription) -> bool {
    let recorded = objects(schema, ObjectOrigin::Module);
    !due_steps(schema).is_empty()
        || !moves(&SchemaNames::of(schema), expected, &recorded, found).is_empty()
}

/// Moves objects between `schema` and `<schema>_private` as `expected` requires, and runs the due
/// steps. `found` describes the schema before, and the result describes it afterwards.
pub fn migrate(
    schema: &str,
    expected: &SchemaDescription,
    found: SchemaDescription,
) -> SchemaDescription {
    let mut recorded = objects(schema, ObjectOrigin::Module);
    let names = SchemaNames::of(schema);
    let moves = moves(&names, expected, &recorded, &found);
    let steps = due_steps(schema);
    if moves.is_empty() && steps.is_empty() {
        return found;
    }

    in_schema(schema, || {
        if expected.facts.iter().any(|(key, _)| key.is_private) {
            run(
                &format!("CREATE SCHEMA IF NOT EXISTS {}", names.private),
                &[],
            );
        }
        moves.iter().for_each(|statements| run_step(statements));
        for step in steps.iter().filter(|step| has_its_tables(schema, step)) {
            run_step(&names.fill(step));
        }
    });

    // Record the objects that were just renamed or moved as the module's. Otherwise they would be
    // reported as objects of the application that occupy the module's names.
    let now = describe(schema);
    let wanted = expected.index();
    let new = now.clone().without(&found).without(&recorded).facts;
    recorded
        .facts
        .extend(new.into_iter().filter(|(key, _)| wanted.contains_key(key)));
    record_objects(schema, ObjectOrigin::Module, &recorded);
    now
}

/// Returns an `ALTER … SET SCHEMA` for each of the module's objects that is in `<schema>` but
/// belongs in `<schema>_private`, or the reverse.
fn moves(
    names: &SchemaNames,
    expected: &SchemaDescription,
    recorded: &SchemaDescription,
    found: &SchemaDescription,
) -> Vec<String> {
    let wanted = expected.index();
    let ours = recorded.index();
    let there = found.index();
    let schema = |key: &FactKey| {
        if key.is_private {
            &names.private
        } else {
            &names.identifier
        }
    };

    let statements = |key: &FactKey| {
        let (kind, name) = match key.kind {
            ObjectKind::Table | ObjectKind::View => ("TABLE", quote_ident(&key.relation)),
            ObjectKind::Function => ("ROUTINE", callable(&key.name)),
            ObjectKind::EnumType => ("TYPE", quote_ident(&key.name)),
            _ => return None,
        };

        let in_other_schema = FactKey {
            is_private: !key.is_private,
            ..key.clone()
        };
        let is_misplaced = there.contains_key(&in_other_schema)
            && !wanted.contains_key(&in_other_schema)
            && (ours.contains_key(key) || ours.contains_key(&in_other_schema));
        let from = schema(&in_other_schema);
        let to = schema(key);
        is_misplaced.then(|| format!("ALTER {kind} {from}.{name} SET SCHEMA {to}"))
    };

    let keys = expected.facts.iter().map(|(key, _)| key);
    keys.filter(|key| !there.contains_key(key))
        .filter_map(statements)
        .collect()
}

fn due_steps(schema: &str) -> Vec<String> {
    due_files(schema, "migrations")
}

/// Returns the module's files in `folder` that belong to releases after the recorded one.
fn due_files(schema: &str, folder: &str) -> Vec<String> {
    let Some(installed) = registry::installed(schema) else {
        return Vec::new();
    };
    if version_numbers(&installed.version) > version_numbers(VERSION) {
        error::raise(error::module::later_release(schema, &installed.version));
    }
    steps(
        &format!("{}/{folder}", installed.module.name),
        &installed.version,
    )
}

/// Returns the steps of the releases after `version`, in order.
fn steps(folder: &str, version: &str) -> Vec<String> {
    let mut releases = Vec::from_iter(sql_files::subfolders(folder));
    releases.retain(|release| version_numbers(release) > version_numbers(version));
    releases.sort_by_cached_key(|release| version_numbers(release));
    let files = |release: &String| sql_files::below(&format!("{folder}/{release}"));
    releases.iter().flat_map(files).collect()
}

/// Checks whether the schema has a module that was last installed or upgraded before `release`.
pub fn is_older_than(schema: &str, release: &str) -> bool {
    registry::installed(schema)
        .is_some_and(|installed| version_numbers(&installed.version) < version_numbers(release))
}

pub fn version_numbers(version: &str) -> Vec<u32> {
    version
        .split('.')
        .map_while(|number| number.parse().ok())
        .collect()
}

fn named_tables(step: &str) -> impl Iterator<Item = &str> {
    step.lines()
        .filter_map(|line| line.strip_prefix("-- Table: "))
}

fn has_its_tables(schema: &str, step: &str) -> bool {
    let private = format!("{schema}_private");
    named_tables(step).all(|table| {
        catalog::find(schema, table)
            .or(catalog::find(&private, table))
            .is_some()
    })
}

fn run_step(step: &str) {
    split(step)
        .iter()
        .for_each(|statement| run(&statement.text, &[]));
}

/// If a release replaces `f(a uuid)` with `f(a uuid, b text)`, copies the grants of the obsolete
/// function to the new one. Ignores functions in `<schema>_private`.
pub fn pass_on_grants(schema: &str, obsolete: &FactKey, expected: &SchemaDescription) {
    let start = obsolete.name.trim_end_matches(')');
    let mut functions = expected.of_kind(ObjectKind::Function);
    if !obsolete.is_private && functions.any(|(key, _)| key.name.starts_with(start)) {
        grant_to_successors(schema, start.split('(').next());
    }
}

/// Copies the grants of `function` to its overloads with additional arguments. With `None`, copies
/// those of every function called `"<name> replaced"` to the new `<name>`.
pub fn grant_to_successors(schema: &str, function: Option<&str>) {
    let grants = include_str!("successor_grants.sql");
    for grant in query::values::<String>(grants, &[schema.into(), function.into()]) {
        run(&grant, &[]);
    }
}
