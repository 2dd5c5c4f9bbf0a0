//! Keeps the suspects out of the audit log: columns that may be secrets, such as `password_hash` or
//! a copy of an excluded column.
//!
//! Every call and every migration excludes them, unless the log's option `accepted` lists them. A
//! secret that entries need, such as a primary key, is refused instead. `status()` reports the
//! suspects that an earlier release, or a migration without event triggers, has left audited.

use crate::attachment::fix::{Fix, select};
use crate::attachment::literal::text_array;
use crate::attachment::secrets;
use crate::attachment::table::Table;
use crate::engines::audit::log::accepted;
use crate::engines::audit::spec::{Recording, add_missing};
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{columns, quote_ident, quote_literal};
use crate::text::secret::is_ambiguous_name;
use pgrx::pg_sys::Oid;

pub const RUNBOOK_ADVICE: &str = "To remove it from older entries and from exports too, \
    follow the runbook's section on secrets in the log.";

/// Adds the suspects to the exclusions of `recording`, and returns them. Spares `allowed`, the
/// primary key, and the columns that the mapping copies.
pub fn exclude_suspects(
    table: &Table,
    recording: &mut Recording,
    allowed: &[String],
) -> Vec<String> {
    let key = table.primary_key();
    let mut all = Vec::new();
    // Repeat until nothing is added: once `otp` is excluded, a copy of it is a suspect too.
    loop {
        let excluded = [&recording.exclude[..], &recording.absent].concat();
        let mut added = secrets::suspects(table.oid, &excluded);
        added.retain(|name| {
            !allowed.contains(name)
                && !recording.accepted.contains(name)
                && !key.contains(name)
                && !recording.copies(name)
        });
        if added.is_empty() {
            return all;
        }
        add_missing(&mut recording.exclude, &added);
        add_missing(&mut recording.secrets, &added);
        all.extend(added);
    }
}

/// Applies the rule for secrets in a call of `audit_changes` or `audit_tables`, and returns the
/// newly excluded columns. An excluded secret is logged again if it is among the log's `accepted`
/// columns, unless the caller has `listed` it in the argument `exclude`.
pub fn apply_to_call(
    table: &Table,
    recording: &mut Recording,
    accepted: &[String],
    listed: &[String],
) -> Vec<String> {
    for name in std::mem::take(&mut recording.secrets) {
        if table.column(&name).is_none() {
            continue;
        }
        if !accepted.contains(&name) {
            add_missing(&mut recording.exclude, std::slice::from_ref(&name));
            recording.secrets.push(name);
        } else if !listed.contains(&name) {
            recording.exclude.retain(|other| *other != name);
        }
    }
    exclude_suspects(table, recording, accepted)
}

/// Returns the secrets that `recording` would log although no call can exclude them: those in the
/// primary key, and those that its mapping copies.
pub fn indispensable(table: &Table, recording: &Recording) -> Vec<String> {
    let key = table.primary_key();
    let mut names = secrets::suspects(table.oid, &[]);
    names.retain(|name| recording.copies(name) || key.contains(name) && !recording.excludes(name));
    names
}

/// Returns the table's columns that the option `accepted` of its log lists.
pub fn accepted_by_log(table: &Table, recording: &Recording) -> Vec<String> {
    let log = table.name_in_schema(&recording.schema, &recording.log);
    log.find()
        .map_or_else(Vec::new, |log| accepted::columns(log, table))
}

pub fn suspects(table: Oid, recording: &Recording) -> Vec<String> {
    let excluded = [&recording.exclude[..], &recording.absent].concat();
    let mut names = secrets::suspects(table, &excluded);
    names.retain(|name| {
        recording.records(name)
            && columns::named(table, name).is_some_and(|column| !column.is_virtual())
    });
    names
}

pub fn unaccepted(table: &Table, recording: &Recording) -> Vec<String> {
    let mut names = suspects(table.oid, recording);
    names.retain(|name| !is_accepted(table, recording, name));
    secrets::to_report(table, names)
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
            && !suspects(table.oid, recording).contains(&column.name)
    });
    secrets::to_report(table, columns.map(|column| column.name).collect())
}

/// Checks whether the owner has agreed to log a column: by listing it in the log's option
/// `accepted`, or by a call that the recording has stored.
pub fn is_accepted(table: &Table, recording: &Recording, column: &String) -> bool {
    recording.accepted.contains(column) || accepted_by_log(table, recording).contains(column)
}

/// Returns the columns that a call adds to [`Recording::accepted`]: those whose exclusion it ends,
/// and the suspects that it cannot exclude, such as the key `code` beside an excluded `old_code`.
/// Omits the columns that the log accepts, which become suspects again if it ceases to.
pub fn to_accept(table: &Table, recording: &Recording, former_exclude: &[String]) -> Vec<String> {
    let suspects = suspects(table.oid, recording);
    let by_log = accepted_by_log(table, recording);
    let columns = recording.image_columns(table.oid).into_iter();
    let mut names: Vec<_> = columns.map(|column| column.name).collect();
    names.retain(|name| {
        let is_chosen = suspects.contains(name) || former_exclude.contains(name);
        recording.records(name)
            && (recording.accepted.contains(name) || is_chosen && !by_log.contains(name))
    });
    secrets::to_accept(table, names)
}

/// Returns the call of `audit_tables` that audits `table` without the columns `excluded`. `log`
/// is an SQL literal, or NULL.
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
