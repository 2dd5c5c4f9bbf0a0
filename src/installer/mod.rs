//! Installs, repairs, upgrades, verifies and removes modules.
//!
//! A module, such as `forum`, is the SQL of `sql/<module>/`, run in one schema. Its tables are
//! ordinary tables of the database's owner, never members of the extension. Its *definition* is the
//! list of the objects that this SQL creates, as PostgreSQL prints them. The *registry* is the
//! tables in `community_state` that list the installed modules and their definitions.
//!
//! # The phases of an installation
//!
//! An installation, a repair and an upgrade run the same phases. An empty schema skips the trial
//! and the comparison.
//!
//! 1. **Read.** [`definition`] lists the module's files, and [`topics`] turns them into statements
//!    for one schema.
//! 2. **Trial.** [`apply::install`] runs them in a scratch schema, reads the definition from the
//!    catalog and rolls back.
//! 3. **Compare.** [`compare`] describes the real schema in the same format, and lists the
//!    differences.
//! 4. **Check.** [`adoption`] finds the application's objects that conflict with the module.
//!    `plan_module` ends here, in [`plan`].
//! 5. **Apply.** [`apply::change`] runs the statements that have work to do, as the owner of the
//!    modules.
//! 6. **Record.** [`registry`] stores the definition, and the objects that the schema had before.
//!
//! [`upgrading`] adds the release's migration [`steps`] before phase 3, and preserves the owner's
//! own changes, and [`releases`] has the one-time steps that are written in Rust.
//! [`removal`] drops what the registry lists as the module's. [`restore`] revokes
//! default privileges while a dump is restored, and [`handover`] transfers the modules to a new
//! owner.
//!
//! # States
//!
//! - A schema is **intact** if it matches the definition that this release recorded. It then
//!   usually needs no trial.
//! - An upgraded schema **catches up** while backfills are queued ([`steps::catch_up`]).
//! - An **adopted** table existed before its module. It is **open** if it has the module's policies
//!   and grants, and otherwise **closed** ([`adoption::table_access`]).
//! - A module **withholds** all access from app roles, and hands out no work, while the
//!   confirmation of an adopted table's rows is pending ([`adoption::confirmation`]).
//! - A module that is **removed** without its data leaves its tables, which a later installation
//!   uses again.
//!
//! # Locks
//!
//! - A trial references a copy of `auth.users` ([`topics::auth_users_copy`]), so as not to block
//!   sign-ins. It still locks the real table if it has to create the trigger `audit_erase_person`.
//! - An upgrade plans all modules and acquires their locks before it changes any
//!   ([`upgrading::locks`]), except for [`upgrading::last_indexes`]. These waits share one
//!   `lock_timeout` ([`upgrading::lock_budget`]).

pub mod adopted;
mod adoption;
mod apply;
mod compare;
mod definition;
mod handover;
mod placeholders;
mod plan;
mod recognition;
mod registry;
mod releases;
mod removal;
mod restore;
mod steps;
mod topics;
mod upgrading;

pub use definition::VERSION;

use crate::error::{self, required};
use crate::pg::context::with_ordinary_objects;
use crate::pg::owner_rights::as_state_owner;
use crate::pg::query::{self, Snapshot};
use crate::settings;
use crate::state;
use adoption::finding;
use apply::install;
use compare::{describe, difference};
use pgrx::prelude::*;
use removal::remove;
use steps::{catch_up, migration, scope};
use upgrading::upgrade;
use upgrading::upgrade::OnError;

#[pg_extern]
fn install_module(
    module: Option<&str>,
    schema: default!(Option<&str>, "NULL"),
    part: default!(Option<&str>, "NULL"),
) -> String {
    let _snapshot = Snapshot::PerQuery.enter();
    let module = definition::find(required(module, "module"));
    let schema = schema.unwrap_or(module.default_schema());

    let is_due = as_state_owner(|| migration::is_due(schema));
    migration::require_updated_extension();
    if is_due {
        as_state_owner(|| releases::v0_12_0::check_consents(schema));
        releases::engines::migrate();
    }

    install::install(module, schema, part);
    schema.to_owned()
}

#[pg_extern]
fn plan_module(
    module: Option<&str>,
    schema: default!(Option<&str>, "NULL"),
    part: default!(Option<&str>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(effect, &'static str),
        name!(kind, String),
        name!(relation, Option<String>),
        name!(name, Option<String>),
        name!(detail, Option<String>),
    ),
> {
    let _snapshot = Snapshot::PerQuery.enter();
    let module = definition::find(required(module, "module"));
    migration::require_updated_extension();
    let findings = plan::plan(module, schema.unwrap_or(module.default_schema()), part);

    TableIterator::new(findings.into_iter().map(
        |finding::InstallFinding {
             effect,
             key,
             detail,
         }| {
            (
                effect.name(),
                key.kind.to_string(),
                none_if_empty(key.relation),
                none_if_empty(key.name),
                none_if_empty(detail),
            )
        },
    ))
}

fn none_if_empty(text: String) -> Option<String> {
    (!text.is_empty()).then_some(text)
}

#[pg_extern]
fn remove_module(
    schema: Option<&str>,
    drop_data: default!(Option<bool>, "false"),
    part: default!(Option<&str>, "NULL"),
) {
    let _snapshot = Snapshot::PerQuery.enter();
    remove::remove(required(schema, "schema"), drop_data.unwrap_or(false), part);
}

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
    let _snapshot = Snapshot::showing_own_writes().enter();
    let modules = as_state_owner(|| {
        if !registry::exists() {
            return Vec::new();
        }

        query::rows(include_str!("modules.sql"), &[], |row| {
            let text = |column: usize| row.value::<String>(column);
            let number = |column: usize| row.value::<i64>(column);
            let parts = row.value::<Vec<String>>(7);
            (
                text(1),
                text(2),
                text(3),
                row.get(4),
                number(5),
                number(6),
                parts,
            )
        })
    });

    TableIterator::new(modules)
}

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
    let _snapshot = Snapshot::showing_own_writes().enter();

    let rows = as_state_owner(|| {
        let schemas = schema.map_or_else(registry::schemas, |schema| vec![schema.to_owned()]);
        let differences = schemas.into_iter().flat_map(|schema| {
            let installed = registry::require(&schema);
            if (installed.server_version, installed.version.as_str())
                != (registry::server_version(), VERSION)
            {
                error::raise(error::module::needs_rehearsal(&schema));
            }

            let defined = registry::objects(&schema, registry::ObjectOrigin::Module);
            let mut found = difference::compare(&defined, &describe::describe(&schema));

            // Do not report a constraint that an upgrade added as NOT VALID, and that `catch_up()`
            // has yet to validate.
            let pending = catch_up::pending(&schema);
            found.retain(|difference| !pending.contains(&scope::validation_step(&difference.key)));
            found
                .into_iter()
                .map(move |difference| (schema.clone(), difference))
        });

        let rows = differences.map(|(schema, found)| {
            let key = found.key;
            let what = found.what.name().to_owned();
            let expected = found.expected;
            let actual = found.actual;
            (
                schema,
                key.kind.to_string(),
                none_if_empty(key.relation),
                none_if_empty(key.name),
                what,
                expected,
                actual,
            )
        });
        rows.collect::<Vec<_>>()
    });

    TableIterator::new(rows)
}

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
    let _snapshot = Snapshot::PerQuery.enter();
    handover::hand_over();

    as_state_owner(migration::require_updated_extension);
    TableIterator::new(upgrade::upgrade(OnError::SkipModule))
}

#[pg_extern]
fn catch_up_batch() -> bool {
    let _snapshot = Snapshot::PerQuery.enter();
    as_state_owner(|| {
        state::take_over();
        catch_up::run_batch()
    })
}

#[pg_extern]
fn install_chosen_modules() {
    let _snapshot = Snapshot::PerQuery.enter();
    with_ordinary_objects(|| install::install_chosen(&settings::modules()));

    // PostgreSQL hides notices while the extension's script runs, so send this one at the commit.
    crate::pg::transaction::before_commit(|| {
        error::module::needs_schedule().report(PgLogLevel::NOTICE);
    });
}

#[pg_extern]
fn upgrade_modules() {
    let _snapshot = Snapshot::PerQuery.enter();

    // An ALTER EXTENSION UPDATE across several releases runs several scripts, and each calls
    // `upgrade_modules()`. Upgrade the modules only in the last one, when all functions that they
    // need exist.
    let is_last =
        !crate::pg::context::is_extension_script() || migration::outdated_extension().is_none();
    with_ordinary_objects(|| {
        releases::v0_3_0::pass_on_extension_grants();
        if is_last {
            upgrade::upgrade(OnError::Abort);
        }
    });
}

/// Maintains `updated_at`: a BEFORE UPDATE row trigger on every table of a module that has the
/// column. The update of a counter does not change it, so that a like does not make a post look
/// edited.
#[pg_trigger]
fn update_updated_at_column<'a>(
    trigger: &'a pgrx::PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, impl WhoAllocated>>, spi::Error> {
    let _snapshot = Snapshot::PerQuery.enter();
    let Some(new) = trigger.new() else {
        return Ok(None);
    };

    let mut new = new.into_owned();
    if !crate::pg::rollup_write::is_rollup_write() {
        let now = pgrx::datum::datetime_support::now();
        if new.set_by_name("updated_at", now).is_err() {
            let table = trigger.table_name().unwrap_or_default();
            error::raise(error::undefined_column(&table, "updated_at"));
        }
    }
    Ok(Some(new))
}

extension_sql_file!(
    "../../sql/extension/modules.sql",
    name = "module_comments",
    requires = [
        state_tables,
        restore::after_create,
        install_module,
        plan_module,
        remove_module,
        modules,
        verify_module,
        migrate_modules,
        catch_up_batch,
        install_chosen_modules,
        upgrade_modules,
        update_updated_at_column
    ]
);
