//! Keeps a table skipped by `audit_tables` when it is renamed, or loaded from a schema dump.
//!
//! After `skip => '{sessions}'` or `stop_audit_changes`, the table has no audit trigger. A note
//! (metadata in the audit log) records its name. So a rename needs a note too, or the next
//! `audit_tables` would audit the table as a new one.
//!
//! A schema dump has no notes, so `skip` also stores a *mark* in the table's trigger
//! `community_core_options`. Storing it in the log's trigger would block the writers of all audited
//! tables. `audit_changes` leaves the mark, because dropping a trigger would block the table's
//! readers. It has no effect while the table has audit triggers.

use super::shared_log;
use crate::attachment::table::Table;
use crate::attachment::{options, store};
use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::{self, NoteEvent};
use crate::engines::audit::log::sealing::seal;
use crate::engines::audit::reading::names::{self, TableAlias};
use crate::engines::audit::spec::Recording;
use crate::pg::query::Snapshot;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

const MARK: &str = "skipped";

pub fn is_marked(table: Oid) -> bool {
    options::stored(table, MARK).is_some()
}

pub fn mark(table: Oid) {
    options::store_without_hook(table, MARK, Some("on".to_owned()));
}

pub fn unmark(table: Oid) {
    options::store_without_hook(table, MARK, None);
}

/// Writes a note for each renamed table that a log of its old or new schema lists as skipped, if
/// the table's owner may insert into that log. Each element of `renamed` is one table, before and
/// after the statement.
pub fn follow_renames(mut renamed: Vec<[Table; 2]>) {
    renamed.retain(|[_, now]| !store::has::<Recording>(now.oid));
    let schemas: BTreeSet<_> = renamed
        .iter()
        .flatten()
        .map(|table| &table.name.schema)
        .collect();
    let logs = schemas.into_iter().flat_map(|schema| {
        shared_log::in_use(schema)
            .into_iter()
            .chain(shared_log::default(schema))
    });
    let logs: BTreeSet<_> = logs.map(|log| log.to_u32()).collect();

    // Skip a log that may be halfway through a move to another schema: its hash chain table
    // `<log>_seal` or `<log>_head` is missing, or the statement renamed only the log or those two.
    let is_whole = |log: &Log| {
        log.tables().len() == 3
            && !renamed
                .iter()
                .all(|[_, now]| log.tables().contains(&now.oid))
    };
    for log in logs
        .into_iter()
        .filter_map(|log| Log::look_up(log.into()).ok())
        .filter(|log| is_whole(log))
    {
        // Treat a damaged log as having no notes. It must not block the rename of a table that it
        // may never have audited.
        let notes =
            attempt_unless_locked(|| Snapshot::Latest.run(|| note::all(&log))).unwrap_or_default();
        for [former, now] in &renamed {
            let last = names::last_start_or_stop(&notes, former).map(|note| &note.event);
            if matches!(last, Some(NoteEvent::RecordingStopped { .. }))
                && shared_log::is_writable_for(log.table, now)
            {
                let [former, table] =
                    [former, now].map(|table| TableAlias::present(table).identity);
                seal::write_note(&log, NoteEvent::TableRenamed { former, table });
            }
        }
    }
}
