//! A recording is the set of triggers that write the changes of a table into an audit log.
//!
//! [`setup`] creates the triggers, with a [`mapping`] that says what each column of the log receives. When they fire,
//! [`capture`] runs the INSERT that [`entry_sql`] has built. [`follow`] adapts a recording to a migration, and [`gap`] adds a
//! note to the log if rows may have changed without an entry.
//!
//! This file finds the log of a table, and the tables that a log records.

pub mod bounds;
pub mod capture;
pub mod description;
pub mod entry_sql;
pub mod exclusions;
mod feature;
pub mod follow;
pub mod gap;
pub mod geometry;
pub mod images;
pub mod key;
pub mod leaks;
pub mod mapping;
pub mod operation;
pub mod options;
mod person_columns;
mod row_inputs;
pub mod secrets;
pub mod setup;
pub mod unfit_json;

use super::log::Log;
use super::source::Source;
use super::spec::Recording;
use crate::attachment::feature::FeatureSpec;
use crate::attachment::table::Table;
use crate::attachment::{argument, store, trigger};
use crate::error;
use crate::pg::catalog;
use pgrx::PgRelation;
use pgrx::pg_sys::Oid;

pub struct OwnRecording {
    pub table: Table,
    pub spec: Recording,
    pub log: Oid,
}

/// Returns the recordings of the caller's tables, unless they have lost their log.
pub fn of_caller() -> Vec<OwnRecording> {
    let all = store::all::<Recording>().into_iter().filter_map(|one| {
        let spec = one.typed::<Recording>()?.clone();
        let table = one.table;
        let log = table.name_in_schema(&spec.schema, &spec.log).find()?;
        Some(OwnRecording { table, spec, log })
    });
    all.filter(|one| one.table.is_owned_by_caller()).collect()
}

/// Returns the table that has the name of the recording's log.
pub fn log_of(table: &PgRelation, recording: &Recording) -> Option<Oid> {
    let schema = recording.schema.as_deref().unwrap_or(table.namespace());
    catalog::find(schema, &recording.log)
}

/// Returns the log in which a table is recorded.
pub fn present_log(table: Oid) -> Option<Oid> {
    log_of(&catalog::open(table), &store::read(table)?)
}

/// Returns the tables and partitions that are recorded in the log. Locks none of them.
pub fn tables_of(log: Oid) -> Vec<(Oid, Recording)> {
    let engine = Recording::engine();
    let triggers = trigger::on(&trigger::tables_calling(engine.functions));
    let recorded = store::group(&[engine], triggers)
        .0
        .into_iter()
        .filter_map(|found| {
            let recording = found.typed::<Recording>()?;
            let named = found
                .table
                .name_in_schema(&recording.schema, &recording.log)
                .find()?;
            (named == log).then(|| (found.table.oid, recording.clone()))
        });
    recorded.collect()
}

/// Raises 22023 if the log cannot tell the entries of a table and its partitions from those of other tables.
pub fn require_own_entries(log: &Log, recording: &Recording, family: &[Oid]) {
    let is_shared = || {
        tables_of(log.table)
            .iter()
            .any(|(other, _)| !family.contains(other))
    };
    if recording.column_of(&[Source::Table]).is_none() && is_shared() {
        let what = "to which of its tables an entry belongs";
        error::raise(error::audit::no_history(
            &log.name(),
            what,
            "table_name text",
        ));
    }
}

/// Gives the triggers of one table or partition another argument.
pub fn rewrite(table: Oid, recording: &Recording) {
    let name = Table::existing(table).name;
    for definition in recording.triggers() {
        definition.create(&name, &argument::write(recording));
    }
}

/// Checks whether the table and its partitions have all triggers of a recording, and these fire.
pub fn is_on(table: Oid) -> bool {
    let tables = with_partitions(table);
    let mut needed = Recording::default().triggers();
    // That trigger writes no entry, and only partitioned tables have it.
    needed.retain(|one| !one.is_for_moves);
    let mut triggers = trigger::on(&tables);
    triggers.retain(|one| one.is_enabled && needed.iter().any(|wanted| wanted.name == one.name));
    triggers.len() >= tables.len() * needed.len()
}

/// Returns the table and its partitions. Foreign tables are left out: their triggers get no transition tables.
pub fn with_partitions(table: Oid) -> Vec<Oid> {
    [vec![table], catalog::lookup::partitions(table)].concat()
}
