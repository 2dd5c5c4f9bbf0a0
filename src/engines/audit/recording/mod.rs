//! A recording is the set of triggers that write one table's changes to an audit log. Their
//! argument is a [`Recording`]. Each changed row becomes an entry, which is a row of the log.
//!
//! **Setup.** [`setup`] creates the triggers, with a [`mapping`] that gives the source of each log
//! column. [`exclusions`] and [`secrets`] find columns that should stay out of the log, and
//! [`leaks`] reports those that reached it anyway.
//!
//! **Writes.** When a trigger fires, [`capture`] runs the INSERT that [`entry_sql`] has built, with
//! the values that `row_inputs` computes for each row. [`images`], [`geometry`] and [`unfit_json`]
//! handle values that `to_jsonb` should not store as they are.
//!
//! **Migrations.** [`follow`] compares the table's [`description`] and [`key`] before and after
//! DDL. [`gap`] records what the entries do not show in a note, which is metadata in the log.
//!
//! This file finds the log of a table, and the audited tables of a log.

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

/// Returns the recordings on tables whose owner's privileges the current user has. Recordings whose
/// log no longer exists are omitted.
pub fn of_caller() -> Vec<OwnRecording> {
    let all = store::all::<Recording>().into_iter().filter_map(|one| {
        let spec = one.typed::<Recording>()?.clone();
        let table = one.table;
        let log = table.name_in_schema(&spec.schema, &spec.log).find()?;
        Some(OwnRecording { table, spec, log })
    });
    all.filter(|one| one.table.is_owned_by_caller()).collect()
}

/// Looks up the recording's log by its stored name, without checking that the table found is still
/// an audit log.
pub fn log_of(table: &PgRelation, recording: &Recording) -> Option<Oid> {
    let schema = recording.schema.as_deref().unwrap_or(table.namespace());
    catalog::find(schema, &recording.log)
}

/// Returns the log that a table's triggers write to, or `None` if it is unaudited or the log was
/// dropped.
pub fn current_log(table: Oid) -> Option<Oid> {
    log_of(&catalog::open(table), &store::read(table)?)
}

/// Returns the tables and partitions whose triggers write to `log`. Locks none of them.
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

/// Raises 22023 if the recording does not log the table's name, although a table outside `family`
/// (the table and its partitions) uses the same log. Their entries could not be told apart.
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

/// Recreates the audit triggers of one table or partition, with `recording` as their argument.
pub fn rewrite(table: Oid, recording: &Recording) {
    let name = Table::existing(table).name;
    for definition in recording.triggers() {
        definition.create(&name, &argument::write(recording));
    }
}

/// Checks whether the audit triggers exist and are enabled on the table and all its partitions.
pub fn is_on(table: Oid) -> bool {
    let tables = with_partitions(table);
    let mut needed = Recording::default().triggers();
    // Ignore the trigger that detects rows moved between partitions. It writes no entry, and
    // ordinary tables do not have it.
    needed.retain(|one| !one.is_for_moves);
    let mut triggers = trigger::on(&tables);
    triggers.retain(|one| one.is_enabled && needed.iter().any(|wanted| wanted.name == one.name));
    triggers.len() >= tables.len() * needed.len()
}

/// Returns the table and its partitions. Foreign partitions are omitted, because they cannot have
/// triggers with transition tables.
pub fn with_partitions(table: Oid) -> Vec<Oid> {
    [vec![table], catalog::lookup::partitions(table)].concat()
}
