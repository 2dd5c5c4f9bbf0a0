//! Follows the primary key of a recorded table, by which entries name their rows.
//!
//! A dropped key stays in force: the recording remembers its columns. A key ends when one of them is dropped or rewritten, or
//! another key is added. The recording's description then seals a note, from which readers learn the former columns.

use super::{OwnRecording, mapping};
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::{partitions, store};
use crate::engines::audit::log::Log;
use crate::engines::audit::reading::layout::EntryLayout;
use crate::engines::audit::spec::{Recording, key_columns};
use crate::error::{self, audit as errors};
use crate::pg::catalog::{constraints, lookup, qualified_name, quote_ident};
use pgrx::PgRelation;
use pgrx::pg_sys::Oid;

/// Brings `dropped_key` up to date after a statement. `former` has the numbers and names of the key's columns before it.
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
    // Without a key, the owner had no choice but permanent entries. So the first key reopens the question.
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

/// Warns if the key has gained, lost or reordered columns, so that no earlier entry has the present key of its row. Another
/// column in the place of one may be a copy, under which the history continues.
pub fn warn_of_new_history(table: &PgRelation, former: &[(i16, String)], now: &[(i16, String)]) {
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

/// Refuses another key if an erasure could not find the entries under it, or not tell them from the older ones.
pub fn require_erasable(table: &PgRelation, recording: &Recording) {
    let Some(Ok(log)) = super::log_of(table, recording).map(Log::look_up) else {
        return;
    };
    if !key_columns(table.oid()).is_empty() {
        mapping::check(table, &log, recording);
        mapping::check_lengths(table, &log, recording, &Default::default());
    }
    let layout = EntryLayout::new(log.clone(), vec![recording.mapping.clone()]);
    // The start of a transaction can place an entry before the migration. A whole row still names its own person.
    let is_dated =
        layout.has_exact_times() || layout.time_column().is_some() && !recording.changes_only;
    if !is_dated && log.has_entries() {
        error::raise(errors::undated_key(&qualified_name(table), &log.name()));
    }
}

/// Returns the recorded tables that have lost their primary key.
pub fn findings(recordings: &[OwnRecording]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for OwnRecording { table, spec, .. } in recordings {
        let had_key = spec.erasable || !spec.dropped_key.is_empty();
        if !had_key || !table.primary_key().is_empty() {
            continue;
        }
        let columns = key_columns(table.oid)
            .iter()
            .map(|name| quote_ident(name))
            .collect::<Vec<_>>()
            .join(", ");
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
