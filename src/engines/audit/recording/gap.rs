//! Seals notes where a table changes in a way that its entries do not show.

use crate::attachment::table::Table;
use crate::engines::audit::log::note::{Cause, Event, Identity};
use crate::engines::audit::log::{Log, seal, unsealed};
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::PgLogLevel;
use std::cell::Cell;

thread_local! {
    /// The engine itself is replacing triggers, and seals notes of its own.
    static IS_QUIET: Cell<bool> = const { Cell::new(false) };
}

/// Runs `work`, whose changes are no gaps.
pub fn quietly(work: impl FnOnce()) {
    struct Restore(bool);
    impl Drop for Restore {
        fn drop(&mut self) {
            IS_QUIET.set(self.0);
        }
    }
    let _restore = Restore(IS_QUIET.replace(true));
    work()
}

/// Returns the name under which a note is about the table, which may be dropped already.
pub fn identity(table: &Table) -> Identity {
    Identity {
        schema: table.name.schema.clone(),
        name: table.name.relation.clone(),
        key: Vec::new(),
    }
}

pub fn seal(table: &Table, recording: &Recording, cause: Cause, detail: &str) {
    let event = Event::Gap {
        table: identity(table),
        cause,
        detail: detail.to_owned(),
        columns: None,
    };
    try_to_seal(table, recording, event, detail);
}

/// Seals the note if the log has seals, or entries that wait for theirs.
///
/// A lock error fails the command. So does any other failure to seal a note without which the past would be read wrongly.
/// A log that lacks a side table, as in the middle of a restore, only causes a warning.
pub fn try_to_seal(table: &Table, recording: &Recording, event: Event, detail: &str) {
    if IS_QUIET.get() {
        return;
    }
    let log = attempt_unless_locked(|| {
        let log = table.beside(&recording.schema, &recording.log).find()?;
        Log::look_up(log).ok()
    });
    let is_optional = matches!(
        event,
        Event::Gap {
            cause: Cause::ColumnsChanged | Cause::TableDropped,
            ..
        }
    );
    let note = |log: &Log| {
        if seal::is_in_use(log) || !unsealed::wanted(log.table).is_empty() {
            seal::note(log, event);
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
