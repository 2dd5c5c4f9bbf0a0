//! The module engine installs, repairs, migrates, verifies and removes modules. A module is plain SQL in
//! `sql/<module>/`, run into one schema. Its tables are ordinary tables of the database's owner, never members of the
//! extension. Objects of the application stay as they are. `community_state` is the only registry.

mod adopt;
mod comments;
mod counter_list;
mod defaults;
mod definition;
mod describe;
mod difference;
mod install;
mod kind;
mod migration;
mod placeholders;
mod registry;
mod remove;
mod run_scripts;
mod statements;
mod upgrade;
mod value_list;

pub use definition::VERSION;

use crate::error::{self, required};
use crate::pg::context::with_ordinary_objects;
use crate::pg::keeper::as_keeper;
use crate::pg::{catalog, subtransaction};
use crate::settings;
use pgrx::prelude::*;
use upgrade::Upgrade;

/// Installs a module in a schema. If it is installed already, repairs it: existing objects stay, missing ones are
/// created. Everything happens in the caller's transaction.
///
/// A table that exists under a name of the module is adopted with its rows. The roles that could use it keep
/// access to all rows. If objects prevent the installation, one error names them all.
///
/// - `module`: a name from `founders`, …; NULL is an error (22004).
/// - `schema`: NULL for a schema of the module's own name. It is created where missing.
/// - `part`: of a module that has parts, the last one wanted. NULL for the installed parts, or else all.
///
/// Returns the schema. Volatile. Errors: 22023 unknown module or part, or a reserved schema; 42501 another role can
/// create objects in the schema; 42710, 42804, 42809 objects in the way; 55000 the schema holds another module.
///
/// ```sql
/// SELECT community_core.install_module('founders', schema => 'tenant_a');
/// SELECT community_core.install_module('spaces', part => 'content');
/// ```
#[pg_extern]
fn install_module(
    module: Option<&str>,
    schema: default!(Option<&str>, "NULL"),
    part: default!(Option<&str>, "NULL"),
) -> String {
    let module = definition::find(required(module, "module"));
    let schema = schema.unwrap_or(module.home());
    let is_due = as_keeper(|| migration::is_due(schema));
    migration::require_updated_extension();
    if is_due {
        migration::migrate_engines();
    }
    install::install(module, schema, part);
    schema.to_owned()
}

/// Removes a module. Without `drop_data` only its rules go: triggers, policies, views and functions. Its tables
/// stay, and app roles see none of their rows. With `drop_data` its tables go, too, and its schema if that is empty.
/// Adopted tables stay in both cases, as they were before. A NOTICE says what is dropped.
///
/// - `schema`: a schema that holds a module; NULL is an error (22004).
/// - `drop_data`: NULL is false.
/// - `part`: only this part of the module, the last that is installed; NULL for the whole module.
///
/// Volatile. Errors: 22023 the module has no such part; 42704 no module or part is installed there; 2BP01 other
/// objects, modules or parts need it.
///
/// ```sql
/// SELECT community_core.remove_module('tenant_a', drop_data => true);
/// SELECT community_core.remove_module('spaces', part => 'commerce');
/// ```
#[pg_extern]
fn remove_module(
    schema: Option<&str>,
    drop_data: default!(Option<bool>, "false"),
    part: default!(Option<&str>, "NULL"),
) {
    remove::remove(required(schema, "schema"), drop_data.unwrap_or(false), part);
}

/// Lists the installed modules, one row for each schema that holds one. `rows` is PostgreSQL's estimate as of the last
/// ANALYZE; `parts` are the installed parts. Stable; takes no transaction id.
///
/// ```sql
/// SELECT * FROM community_core.modules();
/// ```
#[pg_extern(stable)]
fn modules() -> TableIterator<
    'static,
    (
        name!(module, String),
        name!(schema, String),
        name!(version, String),
        name!(installed_at, Option<TimestampWithTimeZone>),
        name!(tables, i64),
        name!(rows, i64),
        name!(parts, Vec<String>),
    ),
> {
    let modules = as_keeper(|| {
        if !registry::exists() {
            return Vec::new();
        }
        catalog::rows(include_str!("modules.sql"), &[], |row| {
            let text = |column: usize| row.get::<String>(column).map(Option::unwrap_or_default);
            let number = |column: usize| row.get::<i64>(column).map(Option::unwrap_or_default);
            let parts = row.get::<Vec<String>>(7)?.unwrap_or_default();
            Ok((
                text(1)?,
                text(2)?,
                text(3)?,
                row.get(4)?,
                number(5)?,
                number(6)?,
                parts,
            ))
        })
    });
    TableIterator::new(modules)
}

/// Lists the differences between what a module defines and what is there: missing or changed tables, columns,
/// constraints, indexes, triggers, policies, views, functions and grants, triggers that are not enabled, and rewrite
/// rules. Objects that the application added, and longer lists of values, do not count.
///
/// - `schema`: a schema that holds a module; NULL for all of them.
///
/// Stable; takes no transaction id and no lock but those of reading the catalog. Errors: 42704 no module in that
/// schema; 25006 the definition is recorded for another version (`migrate_modules()` records it anew).
///
/// ```sql
/// SELECT * FROM community_core.verify_module('founders');
/// ```
#[pg_extern(stable)]
fn verify_module(
    schema: default!(Option<&str>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(schema, String),
        name!(kind, String),
        name!(relation, Option<String>),
        name!(name, Option<String>),
        name!(difference, String),
        name!(expected, Option<String>),
        name!(actual, Option<String>),
    ),
> {
    let filled = |text: String| (!text.is_empty()).then_some(text);
    let rows = as_keeper(|| {
        let schemas = schema.map_or_else(registry::schemas, |schema| vec![schema.to_owned()]);
        let differences = schemas.into_iter().flat_map(|schema| {
            let installed = registry::require(&schema);
            if (installed.server_version, installed.version.as_str())
                != (registry::server_version(), VERSION)
            {
                error::raise(error::module::needs_rehearsal(&schema));
            }
            let defined = registry::objects(&schema, registry::Origin::Module);
            let found = difference::compare(&defined, &describe::describe(&schema));
            found
                .into_iter()
                .map(move |difference| (schema.clone(), difference))
        });
        let rows = differences.map(|(schema, found)| {
            let key = found.key;
            let (what, expected, actual) = (found.what.to_owned(), found.expected, found.actual);
            (
                schema,
                key.kind.to_string(),
                filled(key.relation),
                filled(key.name),
                what,
                expected,
                actual,
            )
        });
        rows.collect::<Vec<_>>()
    });
    TableIterator::new(rows)
}

/// Brings every installed module to this version of the extension, and records its definition anew. A module that
/// fails stays as it was, and its error is returned.
///
/// Returns one row per module: from which version to which, and the error or NULL. Volatile. Error: 55P03 a table was not
/// free within `lock_timeout`; nothing has changed then.
///
/// ```sql
/// SELECT * FROM community_core.migrate_modules();
/// ```
#[pg_extern]
fn migrate_modules() -> TableIterator<
    'static,
    (
        name!(module, String),
        name!(schema, String),
        name!(from_version, String),
        name!(to_version, String),
        name!(error, Option<String>),
    ),
> {
    let upgrades = as_keeper(|| {
        registry::create();
        migration::require_updated_extension();
        let rehearse = |schema: String| {
            let upgrade = attempt(|| Upgrade::rehearse(&schema));
            (schema, upgrade)
        };
        let upgrades: Vec<_> = registry::schemas().into_iter().map(rehearse).collect();
        upgrade::lock(
            upgrades
                .iter()
                .filter_map(|(_, upgrade)| upgrade.as_ref().ok()),
        );
        upgrades
    });
    migration::migrate_engines();
    let rows = as_keeper(|| Vec::from_iter(upgrades.into_iter().map(migrate)));
    TableIterator::new(rows)
}

/// Runs `work`, and returns the message of an ERROR.
fn attempt<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    let work = || {
        // Until a subtransaction has an id, its queries do not see the earlier changes of this statement.
        registry::run("SELECT", &[]);
        work()
    };
    subtransaction::attempt(work).map_err(|failure| subtransaction::message(&failure))
}

fn migrate(
    (schema, upgrade): (String, Result<Upgrade, String>),
) -> (String, String, String, String, Option<String>) {
    let registry::Installed {
        module, version, ..
    } = registry::require(&schema);
    let outcome = upgrade.and_then(|upgrade| attempt(|| upgrade.run()));
    let failure = outcome.err();
    let now = if failure.is_some() {
        version.clone()
    } else {
        VERSION.to_owned()
    };
    (module.name.to_owned(), schema, version, now, failure)
}

/// The last step of CREATE EXTENSION: installs the modules that the setting `community_core.modules` names, unless
/// schema `community_state` says that the tables come with a dump. Its objects belong to the database, not to the
/// extension.
#[pg_extern]
fn install_chosen_modules() {
    with_ordinary_objects(|| install::install_chosen(&settings::modules()));
}

/// The last step of ALTER EXTENSION community_core UPDATE: brings every installed module to this version, in the same
/// transaction. If one fails, nothing is upgraded. Tables on which nothing changes are not locked.
#[pg_extern]
fn upgrade_modules() {
    with_ordinary_objects(|| {
        as_keeper(registry::create);
        migration::pass_on_extension_grants();
        upgrade::upgrade();
    });
}

/// Maintains `updated_at`: a BEFORE UPDATE row trigger on every table of a module that has the column. The update of a
/// counter does not change it, so that a like does not make a post look edited.
#[pg_trigger]
fn update_updated_at_column<'a>(
    trigger: &'a pgrx::PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, impl WhoAllocated>>, spi::Error> {
    let Some(new) = trigger.new() else {
        return Ok(None);
    };
    let mut new = new.into_owned();
    if !crate::pg::upkeep::is_upkeep() {
        let now = pgrx::datum::datetime_support::now();
        if new.set_by_name("updated_at", now).is_err() {
            let table = trigger.table_name().unwrap_or_default();
            error::raise(error::undefined_column(&table, "updated_at"));
        }
    }
    Ok(Some(new))
}

extension_sql!(
    r#"
COMMENT ON FUNCTION install_module(text, text, text) IS
'Installs a module in a schema, or repairs it if it is installed already. Tables under its names are adopted with their rows. module: its name; schema: NULL for one of the module''s name; part: the last part wanted, NULL for the installed ones or else all. Returns the schema. Volatile. Errors: 22004, 22023, 42501, 42710, 42804, 42809, 55000. Example: SELECT community_core.install_module(''founders'', schema => ''tenant_a'')';
COMMENT ON FUNCTION remove_module(text, boolean, text) IS
'Removes the triggers, policies, views and functions of a module, and with drop_data its tables. Adopted tables stay as they were before. schema: one that holds a module; part: only this one, the last that is installed. Volatile. Errors: 22004, 22023, 2BP01, 42704. Example: SELECT community_core.remove_module(''tenant_a'')';
COMMENT ON FUNCTION modules() IS
'Lists the installed modules, one row per schema. rows: estimated as of the last ANALYZE; parts: the installed ones. Stable. Example: SELECT * FROM community_core.modules()';
COMMENT ON FUNCTION verify_module(text) IS
'Lists the differences between a module''s definition and its schema. Objects that the application added do not count. schema: NULL for all. Stable. Errors: 25006, 42704. Example: SELECT * FROM community_core.verify_module(''founders'')';
COMMENT ON FUNCTION migrate_modules() IS
'Brings every installed module to this version of the extension. One that fails stays as it was, and its error is returned. Volatile. Example: SELECT * FROM community_core.migrate_modules()';
COMMENT ON FUNCTION install_chosen_modules() IS
'The last step of CREATE EXTENSION: installs the modules that the setting community_core.modules names, unless schema community_state exists. Volatile. Errors: those of install_module. Example: SELECT community_core.install_chosen_modules()';
COMMENT ON FUNCTION upgrade_modules() IS
'The last step of ALTER EXTENSION UPDATE: brings every installed module to this version. If one fails, nothing is upgraded. Volatile. Errors: those of install_module. Example: SELECT community_core.upgrade_modules()';
COMMENT ON FUNCTION update_updated_at_column() IS
'Row trigger BEFORE UPDATE: sets updated_at to now(), except where the counter engine keeps a counter. Error: 42703.';
"#,
    name = "module_comments",
    requires = [
        install_module,
        remove_module,
        modules,
        verify_module,
        migrate_modules,
        install_chosen_modules,
        upgrade_modules,
        update_updated_at_column
    ]
);
