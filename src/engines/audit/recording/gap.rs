//! Seals notes where a table changes in a way that its entries do not show.

use crate::attachment::table::Table;
use crate::engines::audit::log::note::{Cause, Event, Identity};
use crate::engines::audit::log::{Log, seal, unsealed};
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::transaction::subtransaction::{attempt, message};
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

pub fn seal(table: &Table, recording: &Recording, cause: Cause, detail: &str) {
    let identity = Identity {
        schema: table.name.schema.clone(),
        name: table.name.relation.clone(),
        key: Vec::new(),
    };
    let event = Event::Gap {
        table: identity,
        cause,
        detail: detail.to_owned(),
    };
    try_to_seal(table, recording, event, detail);
}

/// Seals the note if the log has seals, or entries that wait for theirs. A failure stops no command, so that a restore
/// goes on.
pub fn try_to_seal(table: &Table, recording: &Recording, event: Event, detail: &str) {
    if IS_QUIET.get() {
        return;
    }
    let sealed = attempt(|| {
        let log = table.beside(&recording.schema, &recording.log).find();
        if let Some(Ok(log)) = log.map(Log::look_up)
            && (seal::is_in_use(&log) || !unsealed::wanted(log.table).is_empty())
        {
            seal::note_of(table.owner, &log, event);
        }
    });
    if let Err(failure) = sealed {
        error::audit::unsealed_gap(&table.name.to_string(), detail, &message(&failure))
            .report(PgLogLevel::WARNING);
    }
}
