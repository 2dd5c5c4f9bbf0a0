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
//! `new_secrets` excludes added secrets. [`follow_log`] handles DDL on the log itself, which must
//! keep the triggers working.
//!
//! This file lists the caller's recordings, and checks or recreates their triggers.

pub mod bounds;
pub mod capture;
pub mod default_log;
pub mod description;
pub mod entry_sql;
pub mod exclusions;
mod feature;
pub mod follow;
pub mod follow_log;
pub mod gap;
pub mod geometry;
pub mod images;
pub mod key;
pub mod leaks;
pub mod mapping;
mod new_secrets;
pub mod options;
mod person_columns;
mod row_inputs;
pub mod secrets;
pub mod setup;
pub mod unfilled;
pub mod unfit_json;

use super::log::audited_tables::with_partitions;
use super::spec::Recording;
use crate::attachment::feature::FeatureSpec;
use crate::attachment::table::Table;
use crate::attachment::{argument, store, trigger};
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
