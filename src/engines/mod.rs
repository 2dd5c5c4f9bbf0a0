//! The engines. Each has a folder, whose `mod.rs` states its promise and defines its SQL functions.

pub mod audit;
pub mod benchmark;
pub mod input;
pub mod pair;
pub mod person;
pub mod protect;
pub mod retention;
pub mod rollup;

use crate::attachment::kind::{Engine, Kind};
use crate::error::required;
use crate::pg::arguments::Regclass;
use crate::pg::limited::Short;
use pgrx::prelude::*;

/// Returns every kind of attachment.
pub fn all() -> Vec<&'static Engine> {
    vec![
        audit::spec::AuditLog::engine(),
        audit::spec::Recording::engine(),
        benchmark::spec::Benchmark::engine(),
        rollup::spec::Rollups::engine(),
        rollup::spec::Children::engine(),
        input::spec::ValueRules::engine(),
        input::spec::Sentences::engine(),
        input::spec::Quota::engine(),
        pair::spec::CanonicalPair::engine(),
        pair::spec::MutualChoice::engine(),
        person::spec::Entry::engine(),
        person::spec::People::engine(),
        protect::spec::Protection::engine(),
        retention::spec::Retention::engine(),
    ]
}

/// Makes the writes that wait for the commit, before a statement changes what they would do.
pub fn apply_waiting_writes() {
    rollup::write::levels::flush_all();
}

/// Checks whether an engine creates relations with such a name and such columns.
pub fn create(name: &str, columns: &[String]) -> bool {
    let mut shapes = all().into_iter().flat_map(|engine| engine.creates);
    shapes.any(|shape| shape.fits(name, columns))
}

// This function of the audit engine lies here, because it asks every engine what that derives.
#[pg_extern]
fn undo_transaction(
    target: Option<Regclass>,
    entry: Option<Short>,
) -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(key, String),
        name!(operation, &'static str),
    ),
> {
    let (target, entry) = (required(target, "target"), required(entry, "entry"));
    TableIterator::new(audit::undo::undo(target.oid(), &entry, &all()))
}
