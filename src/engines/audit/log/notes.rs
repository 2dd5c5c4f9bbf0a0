//! Per-backend cache of each audit log's notes: its metadata on events such as a renamed table.
//! They are read again when the number of the log's last note changes.

use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::{self, Note, NoteEvent};
use crate::engines::audit::spec::Mapping;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use pgrx::pg_sys::Oid;
use std::cell::RefCell;
use std::rc::Rc;

struct CachedNotes {
    tables: Vec<Oid>,
    notes: RefCell<Rc<[Note]>>,
}

impl Cacheable for CachedNotes {
    fn depends_on(&self, table: Oid) -> bool {
        self.tables.contains(&table)
    }
}

backend_state! {
    static KNOWN: &'static TriggerCache<CachedNotes> = TriggerCache::leak();
}

/// Returns the notes that the caller's snapshot shows, the oldest first.
pub fn of(log: &Log) -> Rc<[Note]> {
    let empty = || CachedNotes {
        tables: log.tables(),
        notes: RefCell::default(),
    };
    let last = note::last(log);
    let known = KNOWN.with(|all| all.get(log.table, empty));
    if known.notes.borrow().last().map_or(0, |note| note.sequence) != last {
        known.notes.replace(note::all(log).into());
    }
    known.notes.borrow().clone()
}

/// Returns the mapping (the source of each log column) that was saved whenever auditing of a table
/// was stopped, oldest first. It is needed to read the rows that were logged until then.
pub fn former_mappings(notes: &[Note]) -> impl Iterator<Item = Mapping> {
    notes.iter().filter_map(|note| match &note.event {
        NoteEvent::RecordingStopped { mapping, .. } => mapping.clone(),
        _ => None,
    })
}
