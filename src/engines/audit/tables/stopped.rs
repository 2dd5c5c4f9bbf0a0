//! Keeps a table skipped by `audit_tables` when it is renamed, or loaded from a schema dump. Also
//! keeps its columns excluded when they are renamed.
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
use crate::engines::audit::log::note::{self, Note, NoteEvent};
use crate::engines::audit::log::sealing::seal;
use crate::engines::audit::log::{Log, OpenLog, access};
use crate::engines::audit::reading::names::{self, TableAlias};
use crate::engines::audit::recording::exclusions;
use crate::engines::audit::spec::Recording;
use crate::pg::catalog::{lookup, scan};
use crate::pg::query::Snapshot;
use crate::pg::transaction::subtransaction::{attempt_unless_locked, run_and_roll_back};
use crate::pg::trees::ddl_command::DdlCommand;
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

/// Writes a note for each renamed table that a log lists as skipped, if
/// the table's owner may insert into that log. Each element of `renamed` is one table, before and
/// after the statement.
pub fn follow_renames(mut renamed: Vec<[Table; 2]>) {
    renamed.retain(|[_, now]| !store::has::<Recording>(now.oid));
    let schemas = renamed.iter().flatten().map(|table| &table.name.schema);
    let logs = logs_of(schemas.collect());

    // Skip a log that may be halfway through a move to another schema: its hash chain table
    // `<log>_seal` or `<log>_head` is missing, or the statement renamed only the log or those two.
    let is_whole = |log: &Log| {
        log.tables().len() == 3
            && !renamed
                .iter()
                .all(|[_, now]| log.tables().contains(&now.oid))
    };
    for log in logs.into_iter().filter(|log| is_whole(log)) {
        let notes = readable_notes(&log);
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

/// Passes the exclusion of a column on to its new name, in each table that the statement has
/// changed and that has no audit triggers to do so.
pub fn follow_column_rename(command: &DdlCommand) {
    let Some([old, new]) = &command.renamed_column else {
        return;
    };
    let tables = command.relations().flat_map(scan::with_descendants);
    let mut tables: Vec<_> = tables.filter_map(Table::of).collect();
    tables.retain(|table| lookup::is_table(table.oid) && !store::has::<Recording>(table.oid));

    let logs = logs_of(tables.iter().map(|table| &table.name.schema).collect());
    let notes: Vec<_> = logs.iter().map(|log| readable_notes(log)).collect();
    for table in &tables {
        if exclusions::remembered(&notes, table).excludes(old) {
            exclusions::remember_renamed(table.oid, new);
        }
    }
}

/// Returns the logs that may have notes about the tables of these schemas. These include all logs of
/// the current user, because nothing shows which log a table without audit triggers has used.
fn logs_of(schemas: BTreeSet<&String>) -> Vec<OpenLog> {
    if schemas.is_empty() {
        return Vec::new();
    }
    let mut logs = access::owned(None);
    for schema in schemas {
        logs.extend(shared_log::in_use(schema));
        logs.extend(shared_log::default(schema));
    }

    logs.sort_by_key(|log| log.to_u32());
    logs.dedup();
    let opened = logs.into_iter().filter_map(|log| Log::look_up(log).ok());
    opened.collect()
}

/// Returns no notes for a damaged log, which must not block the rename of a table that it may never
/// have audited. The rollback releases the locks, of which a thousand logs would need too many.
fn readable_notes(log: &Log) -> Vec<Note> {
    let read = || run_and_roll_back(|| Snapshot::Latest.run(|| note::all(log)));
    attempt_unless_locked(read).unwrap_or_default()
}
