//! The SQL functions that set and list options.

use crate::attachment::options::{OptionDefinition, is_last, store_without_hook, stored};
use crate::engines;
use crate::engines::audit::log;
use crate::engines::pair::sides;
use crate::error::{self, attachment as errors, required};
use crate::installer::adopted::{self, MODULE_ACCESS};
use crate::pg::arguments::Regclass;
use crate::pg::catalog::{self, qualified_name};
use crate::pg::query::Snapshot;
use crate::pg::transaction::table_lock::{letting_others_pass, lock_all};
use pgrx::pg_sys::{AccessExclusiveLock, LOCKMODE, Oid, ShareRowExclusiveLock};
use pgrx::prelude::*;

/// Returns each option with the name of the feature that offers it, or "module" for
/// `module_access`.
fn all_options() -> impl Iterator<Item = (&'static str, &'static OptionDefinition)> {
    let engines = engines::all().into_iter();
    let of_engines =
        engines.flat_map(|engine| engine.options.iter().map(|option| (engine.name, option)));
    of_engines.chain([("module", &MODULE_ACCESS)])
}

fn options_of(relation: Oid) -> Vec<&'static OptionDefinition> {
    let all = all_options().map(|(_, option)| option);
    all.filter(|option| (option.applies)(relation)).collect()
}

fn options_in_data(relation: Oid) -> Vec<(&'static str, Option<String>)> {
    let engines = engines::all().into_iter();
    engines
        .flat_map(|engine| (engine.options_in_data)(relation))
        .collect()
}

#[pg_extern]
fn set_option(relation: Option<Regclass>, name: Option<&str>, value: Option<&str>) {
    let _snapshot = Snapshot::PerQuery.enter();
    let relation = required(relation, "relation");
    let name = required(name, "name");
    catalog::require_owner(&relation.open());

    // `module_access` changes a module's grants on a table of the application. Do not lock the
    // table first: the installer applies that option, and acquires all its locks together.
    if name == MODULE_ACCESS.name && adopted::accepts_module_access(relation.oid()) {
        return adopted::set_access(relation.oid(), value);
    }
    letting_others_pass(|| lock_and_set(&relation, name, value));
}

fn lock_and_set(relation: &Regclass, name: &str, value: Option<&str>) {
    let drops_trigger = value.is_none() && is_last(relation.oid(), name);
    let mode = if drops_trigger {
        AccessExclusiveLock
    } else {
        ShareRowExclusiveLock
    };
    lock_all(&[(relation.oid(), mode as LOCKMODE)]);

    let mut options = options_of(relation.oid());
    if name == sides::ACCEPTED.name
        && value.is_some_and(|list| sides::can_accept(relation.oid(), list))
    {
        options.push(&sides::ACCEPTED);
    }
    let Some(option) = options.iter().find(|option| option.name == name) else {
        let is_of_logs = log::options::OPTIONS
            .iter()
            .any(|option| option.name == name);
        let log = log::find::log_name_of(relation.oid());
        let relation = qualified_name(&relation.open());
        let known: Vec<_> = options.iter().map(|option| option.name).collect();

        if is_of_logs && let Some(log) = log {
            error::raise(error::audit::option_of_log(
                &relation,
                name,
                &catalog::quote_literal(&log),
                &known.join(", "),
            ));
        }
        error::raise(if known.is_empty() {
            errors::no_options(&relation)
        } else {
            errors::unknown_option(name, &relation, &known.join(", "))
        })
    };

    // An audit log stores its retention period (`keep`) and legal hold (`hold`) in table rows,
    // which override the options in the trigger argument. Copy them to that argument first, so that
    // `set` compares the new value with the one in effect.
    for (name, value) in options_in_data(relation.oid()) {
        store_without_hook(relation.oid(), name, value);
    }
    option.set(relation.oid(), value);
}

#[pg_extern(stable, strict)]
fn options(
    relation: Regclass,
) -> TableIterator<
    'static,
    (
        name!(name, &'static str),
        name!(value, Option<String>),
        name!(is_set, bool),
        name!(accepts, &'static str),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let relation = relation.oid();
    let in_data = options_in_data(relation);

    TableIterator::new(
        options_of(relation)
            .iter()
            .map(|option| {
                if let Some((_, value)) = in_data.iter().find(|(name, _)| *name == option.name) {
                    return (option.name, value.clone(), value.is_some(), option.accepts);
                }
                if option.name == MODULE_ACCESS.name
                    && let Some(access) = adopted::access(relation)
                {
                    return (
                        option.name,
                        Some(access.value().to_owned()),
                        access.is_chosen(),
                        option.accepts,
                    );
                }
                let is_set = stored(relation, option.name).is_some();
                (option.name, option.value(relation), is_set, option.accepts)
            })
            .collect::<Vec<_>>(),
    )
}

#[pg_extern(immutable)]
fn known_options() -> TableIterator<
    'static,
    (
        name!(engine, &'static str),
        name!(name, &'static str),
        name!(accepts, &'static str),
        name!(default_value, Option<&'static str>),
        name!(description, &'static str),
    ),
> {
    TableIterator::new(all_options().map(|(engine, option)| {
        (
            engine,
            option.name,
            option.accepts,
            option.default,
            option.description,
        )
    }))
}

#[pg_trigger]
fn stored_options<'a>(
    _trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgHeapTupleError> {
    Ok(None)
}

extension_sql_file!(
    "../../sql/extension/options.sql",
    name = "option_comments",
    requires = [set_option, options, known_options, stored_options]
);
