//! Handles changes to an audited table's primary key, by which the entries (rows) of its audit log
//! identify the changed rows.
//!
//! After `ALTER TABLE orders DROP CONSTRAINT orders_pkey`, new entries still use `id`, which the
//! triggers' argument ([`Recording`]) stores as `dropped_key`. A key ends only when one of its
//! columns is dropped or recomputed, or a different key is added. `description.rs` then stores the
//! old key's columns in the log.
//!
//! Entries are erasable if a row's values can later be removed from them, which requires its key.

use super::{OwnRecording, mapping};
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::{partitions, store};
use crate::engines::audit::log::Log;
use crate::engines::audit::log::audited_tables;
use crate::engines::audit::reading::layout::EntryLayout;
use crate::engines::audit::spec::{Recording, key_columns};
use crate::error::{self, audit as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::{constraints, ident_list, lookup, qualified_name};
use pgrx::pg_sys::Oid;

/// Updates `dropped_key` in `recording` and in the triggers after a DDL statement: sets it if the
/// primary key was dropped, and clears it if one was added. If a key column was dropped, it is also
/// cleared, unless the entries are erasable. `former` has the numbers and names of the key's
/// columns before the statement.
pub fn update_dropped_key(table: Oid, recording: &mut Recording, former: &[(i16, String)]) {
    let mut columns = recording.dropped_key.clone();
    if !former.is_empty() {
        let names = former
            .iter()
            .map(|(number, name)| lookup::column_name(table, *number).unwrap_or(name.clone()));
        columns = names.collect();
    }

    let lacks_column = columns
        .iter()
        .any(|name| lookup::column_number(table, name).is_none());
    let has_key = constraints::primary_key(table).is_some();
    // `is_permanent` records an explicit `erasable => false`, and silences the warning that entries
    // cannot be erased. A table without a key had no alternative, so reset it when a key is added.
    let resets_permanent = has_key && columns.is_empty() && recording.is_permanent;
    if has_key || lacks_column && !recording.erasable {
        columns.clear();
    }

    if columns != recording.dropped_key || resets_permanent {
        recording.is_permanent &= !resets_permanent;
        recording.dropped_key = columns;
        for mut attachment in store::attachments::<Recording>(table) {
            attachment.spec = Box::new(recording.clone());
            partitions::write(&attachment);
        }
    }
}

/// Warns that the history of existing rows restarts if a new key has more, fewer or reordered
/// columns. Replacing one column by another gives no warning, because the new one may be a copy,
/// such as a bigint version of `id`, under which the history continues.
pub fn warn_of_new_history(table: &OpenRelation, former: &[(i16, String)], now: &[(i16, String)]) {
    let is_reordered = former != now && former.iter().all(|column| now.contains(column));
    if !former.is_empty()
        && !now.is_empty()
        && (former.len() != now.len() || is_reordered)
        && !lookup::is_partition(table.oid())
        && !partitions::is_empty(table.oid())
    {
        errors::history_restarts(&qualified_name(table)).report(pgrx::PgLogLevel::WARNING);
    }
}

/// Rejects a new primary key on a table with erasable entries if the log cannot store that key, or
/// lacks the timestamps to distinguish entries under the old key from those under the new one.
pub fn require_erasable(table: &OpenRelation, recording: &Recording) {
    let Some(Ok(log)) = audited_tables::log_of(table, recording).map(Log::look_up) else {
        return;
    };
    if !key_columns(table.oid()).is_empty() {
        mapping::check(table, &log, recording);
        mapping::check_lengths(table, &log, recording, &Default::default());
    }

    let layout = EntryLayout::new(log.clone(), vec![recording.mapping.clone()]);
    // If the log stores only each transaction's start time, an entry written after the key change
    // can appear older than it. That is tolerated if entries contain whole rows, because an erasure
    // can then still see whose row it is.
    let is_dated =
        layout.has_exact_times() || layout.time_column().is_some() && !recording.changes_only;
    if !is_dated && log.has_entries() {
        error::raise(errors::undated_key(&qualified_name(table), &log.name()));
    }
}

/// Returns a `status()` warning for each audited table that has lost its primary key, and has
/// erasable entries or still logs the dropped key.
pub fn findings(recordings: &[OwnRecording]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for OwnRecording { table, spec, .. } in recordings {
        let had_key = spec.erasable || !spec.dropped_key.is_empty();
        if !had_key || !table.primary_key().is_empty() {
            continue;
        }

        let columns = ident_list(key_columns(table.oid));
        let add = format!("ALTER TABLE {} ADD PRIMARY KEY", table.name);
        let (effect, fix) = if columns.is_empty() {
            (
                "its entries cannot name their rows",
                Fix::advice("Add a primary key."),
            )
        } else {
            (
                "its changes cannot be undone",
                Fix::repair("to add it again", format!("{add} ({columns})")),
            )
        };
        let detail = format!("the recorded table has lost its primary key, so {effect}");
        findings.push(Finding::warning(&table.name, detail).with_fix(fix));
    }
    findings
}
