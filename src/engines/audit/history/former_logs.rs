//! Caches, per backend, the audit logs in which some table may no longer be audited. An erasure
//! must search these too, since they still contain that table's values.
//!
//! A log records such a stop in its metadata (its *notes*). Without the cache, the erasure of each
//! row would read the notes of every log.

use crate::attachment::argument;
use crate::engines::audit::log::find;
use crate::engines::audit::log::note::{self, GapCause, NoteEvent};
use crate::engines::audit::spec::AuditLog;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{lookup, side_table};
use crate::pg::owner_rights::as_owner;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::Oid;

struct FormerLogs {
    left: Vec<Oid>,
}

impl Cacheable for FormerLogs {
    /// The invalidation of any table clears the cache. Writing a note invalidates its log, and any
    /// table may have become a log since the cache was filled.
    fn depends_on(&self, _table: Oid) -> bool {
        true
    }
}

backend_state! {
    static KNOWN: &'static TriggerCache<FormerLogs> = TriggerCache::leak();
}

/// Returns the logs with a note that the auditing of a table was stopped, or that an audit trigger
/// was dropped or disabled.
pub fn all() -> Vec<Oid> {
    let read = || FormerLogs {
        left: find::all()
            .into_iter()
            .filter(has_stopped_recording)
            .collect(),
    };
    KNOWN.with(|known| known.get(Oid::INVALID, read).left.clone())
}

/// Returns false for a damaged log, so that it does not prevent erasure from the others. A lock
/// timeout or a deadlock is raised, because that log may contain the values to erase.
fn has_stopped_recording(log: &Oid) -> bool {
    let read = || {
        let spec: AuditLog = argument::read("audit_append", "a log", &[find::argument_of(*log)?]);
        let seals = side_table::find(*log, &spec.side_tables[0])?;
        let notes = as_owner(lookup::owner(*log)?, || note::in_table(&seals.name));
        notes.into_iter().find(|note| match note.event {
            NoteEvent::RecordingStopped { .. } => true,
            NoteEvent::Gap { cause, .. } => cause == GapCause::TriggersOff,
            _ => false,
        })
    };
    attempt_unless_locked(read).is_ok_and(|note| note.is_some())
}
