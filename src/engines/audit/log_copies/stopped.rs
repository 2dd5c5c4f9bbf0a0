//! Finds the audit logs that still hold rows of a table that is no longer audited. When a recording
//! (a table's audit triggers) is stopped, a note (metadata in its log) saves its configuration.

use super::logged_table::EntryNames;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::history::former_logs;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::audited_tables;
use crate::engines::audit::log::note::NoteEvent;
use crate::engines::audit::log::notes;
use crate::engines::audit::reading::names;
use crate::engines::audit::reading::timeline::Timeline;
use crate::engines::audit::spec::Recording;
use crate::pg::catalog::{self, lookup};
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;

pub struct StoppedRecording {
    pub log: Oid,
    pub names: EntryNames,
    pub at: TimestampWithTimeZone,
    /// The start time, in microseconds, of the transaction that stopped the recording.
    pub began: i64,
}

/// Returns the table's stopped recordings that had `erasable => true`, at most one per log. Skips a
/// log unless the table's owner has the privileges of the log's owner. Empty for an audited table.
pub fn recordings(table: &Table) -> Vec<StoppedRecording> {
    if store::has::<Recording>(table.oid) {
        return Vec::new();
    }
    let logs = former_logs::all().into_iter();
    logs.filter_map(|log| in_log(table, log)).collect()
}

fn in_log(table: &Table, log: Oid) -> Option<StoppedRecording> {
    if !catalog::has_privileges_of(table.owner, lookup::owner(log)?) {
        return None;
    }

    let log = Log::look_up(log).ok()?;
    let notes = notes::of(&log);
    let note = names::last_start_or_stop(&notes, table)?;
    let NoteEvent::RecordingStopped {
        mapping,
        changes_only,
        privacy,
        ..
    } = &note.event
    else {
        return None;
    };

    let timeline = Timeline::read(&log, &audited_tables::with_partitions(table.oid), &[]);
    // The note does not say whether the recording was erasable if release 0.6.0 wrote it, or if
    // `audit_tables` skipped the table from the start. Assume that it was, provided that a start
    // note or `record = changes` shows that the table was ever audited.
    let had_started = *changes_only || timeline.last_start().is_some();
    if !privacy.as_ref().map_or(had_started, |one| one.erasable) {
        return None;
    }

    Some(StoppedRecording {
        log: log.table,
        names: EntryNames::new(mapping.clone()?, &timeline),
        at: note.at.try_into().ok()?,
        began: note.began?,
    })
}
