//! Finds the stopped recordings of a table in the notes of the logs.

use super::logged_table::EntryNames;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::history::former_logs;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::NoteEvent;
use crate::engines::audit::reading::timeline::Timeline;
use crate::engines::audit::reading::{names, notes};
use crate::engines::audit::recording;
use crate::engines::audit::spec::Recording;
use crate::pg::catalog::{self, lookup};
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;

pub struct StoppedRecording {
    pub log: Oid,
    pub names: EntryNames,
    pub at: TimestampWithTimeZone,
    /// The start of the transaction that stopped it.
    pub began: i64,
}

/// Returns the erasable recordings that an unaudited table has had in the logs of its owner.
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
    let note = names::last_switch(&notes, table)?;
    let NoteEvent::RecordingStopped {
        mapping,
        changes_only,
        privacy,
        ..
    } = &note.event
    else {
        return None;
    };
    let timeline = Timeline::read(&log, &recording::with_partitions(table.oid), &[]);
    // `privacy` is missing for a table that was skipped from the start, and in the notes of release 0.6.0.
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
