//! The engines. Each has a folder, whose `mod.rs` states its promise and defines its SQL functions.

pub mod audit;
pub mod benchmark;
pub mod counter;
pub mod input;
pub mod pair;
pub mod person;
pub mod protect;
pub mod retention;

use crate::attachment::kind::{Engine, Kind};

/// Returns every kind of attachment.
pub fn all() -> Vec<&'static Engine> {
    vec![
        audit::spec::AuditLog::engine(),
        audit::spec::Recording::engine(),
        benchmark::spec::Benchmark::engine(),
        counter::spec::Counters::engine(),
        counter::spec::Children::engine(),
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

/// Checks whether an engine creates relations with such a name and such columns.
pub fn create(name: &str, columns: &[String]) -> bool {
    let mut shapes = all().into_iter().flat_map(|engine| engine.creates);
    shapes.any(|shape| shape.fits(name, columns))
}
