//! Recognizes the objects of modules during a restore, which loads the list of installed modules
//! late or not at all.
//!
//! A schema counts as a module's if it has the module's *marker function*, such as the forum's
//! `keep_goal_metrics`.

use super::definition::{IDENTITY, IDENTITY_SCHEMA, MODULES, Module};
use super::placeholders::{SchemaNames, fill_types};
use super::releases::REMOVED_NAMES;
use crate::pg::query::{self, Snapshot};
use crate::pg::trees::parser::{StatementKind, split};
use std::cell::OnceCell;
use std::collections::HashSet;

const HAS_FUNCTION: &str =
    "SELECT true FROM pg_proc f JOIN pg_namespace n ON n.oid = f.pronamespace
                            WHERE n.nspname = $1::name AND f.proname = $2::name";

backend_state! {
    /// Caches the names of each module's tables, views and functions, parsed from its SQL files.
    static NAMES: OnceCell<Vec<(&'static Module, HashSet<String>)>> = const { OnceCell::new() };
}

pub fn is_marker_function(name: &str) -> bool {
    modules().any(|module| module.marker_function == name)
}

/// Checks whether the schema is `community_state`, or `<schema>_private` of a schema with a module.
pub fn is_private_schema(schema: &str) -> bool {
    let has_module = |home| MODULES.iter().any(|module| has_marker_of(home, module));
    schema == "community_state" || schema.strip_suffix("_private").is_some_and(has_module)
}

/// Checks whether the schema holds a module that has a table, view or function of this name.
pub fn defines(schema: &str, name: &str) -> bool {
    NAMES.with(|all| {
        let all = all.get_or_init(|| modules().map(|module| (module, names(module))).collect());
        all.iter()
            .any(|(module, names)| names.contains(name) && has_marker_of(schema, module))
    })
}

fn modules() -> impl Iterator<Item = &'static Module> {
    MODULES.iter().chain([&IDENTITY])
}

fn has_marker_of(schema: &str, module: &Module) -> bool {
    (module.name != IDENTITY.name || schema == IDENTITY_SCHEMA)
        && Snapshot::Latest.run(|| {
            query::is_true(
                HAS_FUNCTION,
                &[schema.into(), module.marker_function.into()],
            )
        })
}

fn names(module: &Module) -> HashSet<String> {
    let schema = SchemaNames::of(module.name);
    let topics = module.topics(module.part_names().len());
    let statements = topics
        .iter()
        .flat_map(|text| split(&schema.fill(&fill_types(text, |_, _, _| None))));
    let names = statements.filter_map(|statement| match statement.kind {
        StatementKind::CreateTable { table: name, .. }
        | StatementKind::CreateView(name)
        | StatementKind::CreateFunction { function: name, .. } => Some(name),
        _ => None,
    });
    names.chain(REMOVED_NAMES.map(str::to_owned)).collect()
}
