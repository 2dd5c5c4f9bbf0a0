//! Finds the suspects: audited columns that may be secrets, such as `password_hash` or a copy of an
//! excluded column. `status()` reports each one until the owner either excludes it from the audit
//! log, or accepts that it is logged. The tables of modules are not reported.

use crate::attachment::fix::{Fix, select};
use crate::attachment::literal::text_array;
use crate::attachment::secrets::NameLists;
use crate::attachment::table::Table;
use crate::attachment::{secrets, store};
use crate::engines::audit::log::accepted;
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{Column, columns, quote_ident, quote_literal};
use crate::text::secret::is_ambiguous_name;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

pub const RUNBOOK_ADVICE: &str = "To remove it from older entries and from exports too, \
    follow the runbook's section on secrets in the log.";

pub fn suspects(table: Oid, recording: &Recording, lists: NameLists) -> Vec<String> {
    let excluded = [&recording.exclude[..], &recording.absent].concat();
    let mut names = secrets::suspects_by(lists, table, &excluded);
    names.retain(|name| {
        recording.records(name)
            && columns::named(table, name).is_some_and(|column| !column.is_virtual())
    });
    names
}

pub fn unaccepted(table: &Table, recording: &Recording, lists: NameLists) -> Vec<String> {
    let mut names = suspects(table.oid, recording, lists);
    names.retain(|name| !is_accepted(table, recording, name));
    secrets::unaccepted(table, names, &[])
}

/// Returns the audited text columns with inconclusive names, such as `mailbox_pass`, that the owner
/// has not accepted. Unlike suspects, they are never excluded or accepted automatically.
pub fn ambiguous(table: &Table, recording: &Recording) -> Vec<String> {
    let columns = columns::all(table.oid).into_iter().filter(|column| {
        is_ambiguous_name(&column.name)
            && PgType::of(column.type_oid).category == b'S'
            && !column.is_virtual()
            && recording.records(&column.name)
            && !is_accepted(table, recording, &column.name)
            && !suspects(table.oid, recording, NameLists::All).contains(&column.name)
    });
    secrets::unaccepted(table, columns.map(|column| column.name).collect(), &[])
}

/// Checks whether the owner has agreed to log a column: by calling `audit_changes` without
/// excluding it while it was a suspect, by ending its exclusion, or by listing it in the log's
/// option `accepted`.
pub fn is_accepted(table: &Table, recording: &Recording, column: &String) -> bool {
    let log = table
        .name_in_schema(&recording.schema, &recording.log)
        .find();
    recording.accepted.contains(column)
        || log.is_some_and(|log| accepted::columns(log, table).contains(column))
}

/// Returns the columns to store as accepted when the audit triggers are created or replaced: the
/// suspects that are still logged, and the logged columns that `before` excluded or accepted.
/// Returns none for a module's table.
pub fn to_accept(table: &Table, recording: &Recording, before: Option<&Recording>) -> Vec<String> {
    let suspects = suspects(table.oid, recording, NameLists::All);
    let was_chosen = |name: &String| {
        before.is_some_and(|before| before.exclude.contains(name) || before.accepted.contains(name))
    };
    let names = recording
        .image_columns(table.oid)
        .into_iter()
        .map(|column| column.name);
    let accepted =
        names.filter(|name| suspects.contains(name) || was_chosen(name) && recording.records(name));
    secrets::to_accept(table, accepted.collect())
}

/// Emits a WARNING for each audited column that is a suspect, or whose name satisfies
/// `is_doubtful`.
pub fn warn(table: &Table, is_doubtful: fn(&str) -> bool) {
    let recording = store::read::<Recording>(table.oid).unwrap_or_default();
    let suspects = suspects(table.oid, &recording, NameLists::All);
    for Column { name, .. } in recording.image_columns(table.oid) {
        if suspects.contains(&name) || is_doubtful(&name) && recording.records(&name) {
            let warning = if table.primary_key().contains(&name) {
                error::audit::recorded_secret_key(&table.name.to_string(), &name)
            } else {
                error::audit::recorded_secret(&table.name.to_string(), &name)
            };
            warning.report(PgLogLevel::WARNING);
        }
    }
}

/// Emits a WARNING for each suspect that the owner has neither excluded nor accepted.
pub fn warn_after_migration(table: &Table, recording: &Recording) {
    let mut columns = unaccepted(table, recording, NameLists::All);
    for key in columns.extract_if(.., |name| table.primary_key().contains(name)) {
        error::audit::recorded_secret_key(&table.name.to_string(), &key)
            .report(PgLogLevel::WARNING);
    }
    secrets::warn(table, "the audit log", columns);
}

/// Returns the call of `audit_tables` that audits `table` without the columns `excluded`. `log`
/// is an SQL literal.
pub fn audit_tables_call(table: &Table, excluded: &[String], log: &str) -> String {
    let name = &table.name.relation;
    let excluded: Vec<_> = excluded
        .iter()
        .map(|column| format!("{name}.{column}"))
        .collect();
    format!(
        "audit_tables({}, {}, exclude => {}, log => {log})",
        text_array([name]),
        quote_literal(&table.name.schema),
        text_array(&excluded)
    )
}

/// Returns the two statements that `status()` suggests for a suspect: one excludes it (or stops
/// auditing, if it is in the primary key), and one accepts it.
pub fn fixes(table: &Table, log: Oid, column: &str) -> Vec<Fix> {
    let exclude = if table.primary_key().iter().any(|key| key == column) {
        Fix::choice(
            "entries need the primary key, so to keep it out of the log, stop auditing the table",
            select(&format!("stop_audit_changes({})", table.literal())),
        )
    } else {
        Fix::choice(
            "to keep it out of new entries, but not out of older ones or the export",
            format!(
                "SELECT community_core.audit_tables({}, {}, exclude => {})",
                text_array([&table.name.relation]),
                quote_literal(&table.name.schema),
                text_array([&format!("{}.{column}", table.name.relation)])
            ),
        )
    };
    let accept = accepted::call(log, &format!("{}.{}", table.name, quote_ident(column)));
    vec![exclude, Fix::choice("if the log may hold it", accept)]
}
