//! Finds the defects of an audited table that `audit_tables` reports, and repairs only if its
//! argument `tables` lists the table: a missing log, and a log column that stays NULL.
//!
//! A recording is a table's audit triggers. Its mapping gives the source of each log column.

use crate::attachment::fix::{Fix, select};
use crate::attachment::literal::text_array;
use crate::attachment::store::Attachment;
use crate::attachment::table::Table;
use crate::engines::audit::log::insert_columns;
use crate::engines::audit::recording;
use crate::engines::audit::recording::unfilled::{open_log, unfilled_columns};
use crate::engines::audit::spec::{Mapping, Recording};
use crate::pg::catalog::{self, lookup, quote_literal};
use crate::state::module_tables;

/// Checks whether the table's log is missing, as after a dump without the log's schema. That is
/// also so if a new log has taken the name, and lacks a mapped column such as `tenant_id`.
pub fn has_lost_log(table: &Table, recording: &Recording) -> bool {
    let name = table.name_in_schema(&recording.schema, &recording.log);
    name.find().is_none_or(|log| {
        let mut columns = recording.mapping.keys();
        columns.any(|column| lookup::column_number(log, column).is_none())
    })
}

/// Returns the fix that `doctor()` offers if `part` is a recording that has lost its log.
pub fn fix_for_lost_log(part: &Attachment) -> Option<Fix> {
    let table = &part.table;
    if !has_lost_log(table, part.typed()?) || module_tables::contains(&table.name) {
        return None;
    }

    let call = select(&format!(
        "audit_tables({}, {})",
        text_array([&table.name.relation]),
        quote_literal(&table.name.schema)
    ));
    // Dropping a log with CASCADE disables the triggers. The table's writes succeed then, so the
    // owner has time to restore the log from a backup instead.
    Some(if recording::is_on(table.oid) {
        Fix::repair("to start a new log with the same exclusions", call)
    } else {
        Fix::choice(
            "to audit it again, in a new log unless you restore the old one",
            call,
        )
    })
}

/// Returns the mapping that repairs a listed table, or `None` if it needs no new one.
pub fn repaired_mapping(
    table: &Table,
    recording: &Recording,
    exclude: &[String],
) -> Option<Mapping> {
    if has_lost_log(table, recording) {
        let log = open_log(table, recording)?;
        return Some(insert_columns::by_column_names(
            &catalog::open(table.oid),
            &log,
            exclude,
        ));
    }

    let mut repaired = recording.mapping.clone();
    repaired.extend(unfilled_columns(table, recording, exclude));
    (repaired != recording.mapping).then_some(repaired)
}
