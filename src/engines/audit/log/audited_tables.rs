//! Finds the log of an audited table, and the audited tables of a log. A [`Recording`] is the
//! argument of a table's audit triggers.

use super::{Log, table_name};
use crate::attachment::feature::FeatureSpec;
use crate::attachment::{store, trigger};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::OpenRelation;
use crate::pg::catalog;
use pgrx::pg_sys::Oid;

/// Looks up the recording's log by its stored name, without checking that the table found is still
/// an audit log.
pub fn log_of(table: &OpenRelation, recording: &Recording) -> Option<Oid> {
    let schema = recording
        .schema
        .clone()
        .unwrap_or_else(|| table.namespace());
    catalog::find(&schema, &recording.log)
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

/// Raises 22023 for a partition of an audited table. Writes through that table are logged under its
/// name, so the partition's own entries are incomplete. `log` may be another log than that table's,
/// in which the partition was audited before it was attached.
pub fn refuse_partition(table: Oid, log: Option<Oid>) {
    for above in catalog::lookup::ancestors(table).into_iter().rev() {
        if store::has::<Recording>(above) && (log.is_none() || log == current_log(above)) {
            error::raise(error::audit::partition_without_past(
                &table_name(table),
                &table_name(above),
            ));
        }
    }
}

/// Returns the table and its partitions. Foreign partitions are omitted, because they cannot have
/// triggers with transition tables.
pub fn with_partitions(table: Oid) -> Vec<Oid> {
    [vec![table], catalog::lookup::partitions(table)].concat()
}
