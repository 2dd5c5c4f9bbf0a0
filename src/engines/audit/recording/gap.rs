//! Writes notes on gaps: changes to an audited table that the entries (rows) of its audit log do
//! not show, such as writes while the audit triggers are disabled.
//!
//! A note is metadata in the log. It lets `audit_table_at` refuse to return a past state that may
//! be wrong. Notes and entries are sealed, which means linked into a hash chain in `<log>_seal`.

use crate::attachment::table::Table;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::{self, GapCause, NoteEvent, TableIdentity};
use crate::engines::audit::log::sealing::{seal, unsealed};
use crate::engines::audit::log::{audited_tables, readers};
use crate::engines::audit::reading::names::{self, TableAlias};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog::{self, lookup, quote_ident};
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use std::cell::Cell;
use std::collections::BTreeSet;
use std::mem::DropGuard;

backend_state! {
    /// Makes [`write_note`] do nothing while the extension itself replaces or drops audit triggers,
    /// as in `stop_audit_changes`, which writes its own note.
    static IS_QUIET: Cell<bool> = const { Cell::new(false) };
}

/// Runs `work` without writing notes on gaps, so that it can replace or drop audit triggers without
/// recording that they were switched off.
pub fn without_notes(work: impl FnOnce()) {
    let _restore = DropGuard::new(IS_QUIET.replace(true), |before| IS_QUIET.set(before));
    work()
}

/// Returns the table's name for a note. The key is left empty and no catalog is read, so this also
/// works for a dropped table.
pub fn identity(table: &Table) -> TableIdentity {
    TableIdentity {
        schema: table.name.schema.clone(),
        name: table.name.relation.clone(),
        key: Vec::new(),
    }
}

/// Writes a note on a gap. If triggers are switched off, the note also stores the excluded columns,
/// so that a later `audit_tables` excludes them again.
pub fn write(table: &Table, recording: &Recording, cause: GapCause, detail: &str) {
    let event = NoteEvent::Gap {
        table: identity(table),
        cause,
        detail: detail.to_owned(),
        columns: None,
        converted: Vec::new(),
        privacy: (cause == GapCause::TriggersOff)
            .then(|| readers::with_row_security(table.oid, recording.privacy())),
    };
    write_note(table, recording, event, detail);
}

/// Writes a note to the table's log. Skips a missing log, and one that has neither seals nor
/// entries to seal at this commit, so that a dump can still be restored into it.
///
/// A failure aborts the command, because history would be wrong without the note. It only causes a
/// warning if the log's definition is unreadable or `<log>_seal` or `<log>_head` is missing, or if
/// the note only reports a changed list of columns, a dropped table or a truncated default
/// partition. A lock error always aborts.
pub fn write_note(table: &Table, recording: &Recording, event: NoteEvent, detail: &str) {
    if IS_QUIET.get() {
        return;
    }

    let log = attempt_unless_locked(|| {
        let log = table
            .name_in_schema(&recording.schema, &recording.log)
            .find()?;
        Log::look_up(log).ok()
    });

    let is_optional = matches!(
        event,
        NoteEvent::Gap {
            cause: GapCause::ColumnsChanged | GapCause::TableDropped,
            ..
        } | NoteEvent::DefaultTruncated { .. }
    );
    let note = |log: &Log| {
        if seal::is_in_use(log) || !unsealed::needed_lanes(log.table).is_empty() {
            if !may_write_note(log, table.owner, &identity(table), recording) {
                error::raise(error::attachment::may_not_write(
                    &table.name.to_string(),
                    &log.name(),
                ));
            }
            seal::write_note(log, event);
        }
    };

    let sealed = log.and_then(|log| match log {
        Some(log) if is_optional || log.tables().len() < 3 => attempt_unless_locked(|| note(&log)),
        Some(log) => {
            note(&log);
            Ok(())
        }
        None => Ok(()),
    });
    if let Err(reason) = sealed {
        error::audit::unsealed_gap(&table.name.to_string(), detail, &reason)
            .report(PgLogLevel::WARNING);
    }
}

/// Checks whether role $2 or the role named $3 owns log $1, or may insert into it.
const MAY_WRITE: &str = "
SELECT true FROM pg_class c, pg_roles r WHERE c.oid = $1 AND (r.oid = $2 OR r.rolname = $3::name)
   AND (pg_has_role(r.oid, c.relowner, 'USAGE') OR has_any_column_privilege(r.oid, c.oid, 'INSERT'))";

/// Checks whether a note about `table` may be written to `log`. A hand-written trigger can specify
/// anyone's log, so `owner` or the session's role must own the log or have INSERT on it. No
/// privilege is needed if the log already has an entry of the table, or a note on its rename, a gap
/// or the start of its auditing.
pub fn may_write_note(log: &Log, owner: Oid, table: &TableIdentity, recording: &Recording) -> bool {
    let roles = [log.table.into(), owner.into(), note::role().into()];
    if Snapshot::Latest.run(|| query::is_true(MAY_WRITE, &roles)) {
        return true;
    }

    // A partition's notes and most of its entries carry the name of the partitioned table, so
    // search for the names of its ancestors too.
    let above = catalog::find(&table.schema, &table.name).map(lookup::ancestors);
    let above = above.into_iter().flatten().filter_map(Table::of);
    let mut names = [table.clone()]
        .into_iter()
        .chain(above.map(|table| identity(&table)));
    Snapshot::Latest
        .run(|| names.any(|name| has_note(log, &name) || has_entry(log, &name, recording)))
}

fn has_note(log: &Log, name: &TableIdentity) -> bool {
    note::all(log).iter().any(|note| match &note.event {
        NoteEvent::RecordingStarted { table }
        | NoteEvent::TableRenamed { table, .. }
        | NoteEvent::Gap { table, .. } => table.has_name_of(name),
        _ => false,
    })
}

/// Checks whether the log has an entry for the table `name`. It compares each log column that any
/// audited table fills with its table or schema name. Otherwise, a hand-written trigger on
/// `mine.orders` could omit the schema column, and match the entries of `public.orders`.
fn has_entry(log: &Log, name: &TableIdentity, recording: &Recording) -> bool {
    let others = audited_tables::tables_of(log.table);
    let recordings = others.iter().map(|(_, other)| other).chain([recording]);
    let fields = recordings
        .flat_map(|one| &one.mapping)
        .filter(|(column, _)| log.column_index(column).is_some());
    let tests: BTreeSet<_> = fields
        .filter_map(|(column, source)| match source {
            Source::Table => Some(format!("concat({}) = $1", quote_ident(column))),
            Source::Schema => Some(format!("concat({}) = $2", quote_ident(column))),
            _ => None,
        })
        .collect();
    let tests = Vec::from_iter(tests).join(" AND ");

    let sql = format!("SELECT true FROM ONLY {} WHERE {tests} LIMIT 1", log.name());
    let arguments = [name.name.as_str().into(), name.schema.as_str().into()];
    !tests.is_empty()
        && !log
            .owner_switch()
            .run(|| query::values::<bool>(&sql, &arguments))
            .is_empty()
}

/// Checks whether the log may have a TRUNCATE entry for a table, under its current or a previous
/// name. If the log has no column for the operation, any entry without a row's key counts as a
/// TRUNCATE. If it has none for the table name, the entries of all tables count.
pub fn may_have_truncation(log: &Log, table: &TableIdentity, recording: &Recording) -> bool {
    let [id, operation, name] = [Source::Key, Source::Operation, Source::Table].map(|source| {
        recording
            .column_of(&[source])
            .map_or("NULL".to_owned(), |column| quote_ident(column))
    });
    let sql = format!(
        "SELECT true FROM ONLY {} WHERE {id} IS NULL AND ({operation}::text = 'TRUNCATE' AND {name}::text = ANY ($1)) IS NOT FALSE LIMIT 1",
        log.name()
    );

    Snapshot::Latest.run(|| {
        let known = TableAlias {
            table: Oid::INVALID,
            identity: table.clone(),
            until: i64::MAX,
        };
        let aliases = names::aliases(&note::all(log), vec![known]);
        let names: Vec<_> = aliases
            .into_iter()
            .map(|alias| alias.identity.name)
            .collect();
        log.owner_switch()
            .run(|| query::values::<bool>(&sql, &[names.into()]))
            == [true]
    })
}
