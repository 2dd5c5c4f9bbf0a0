//! Follows a table's names back through the notes of a log. Entries and notes have the name that the table had at their time.

use crate::attachment::table::Table;
use crate::engines::audit::log::note::{GapCause, Note, NoteEvent, TableIdentity};
use crate::engines::audit::spec::key_columns;
use crate::pg::catalog::lookup::RelationName;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

/// A name that entries have for the table or one of its partitions.
#[derive(Clone)]
pub struct TableAlias {
    /// Invalid for a former partition, whose bounds are unknown.
    pub table: Oid,
    pub identity: TableIdentity,
    /// The time of the migration that ended it.
    pub until: i64,
}

impl TableAlias {
    pub fn present(table: &Table) -> TableAlias {
        TableAlias {
            table: table.oid,
            identity: TableIdentity {
                schema: table.name.schema.clone(),
                name: table.name.relation.clone(),
                key: key_columns(table.oid),
            },
            until: i64::MAX,
        }
    }
}

/// The names of a table and its partitions, during a walk from the latest note to the first.
pub struct NameTrail {
    /// The names at the time of the next note. The first is the table's own.
    pub earliest: Vec<TableAlias>,
    later: Vec<TableAlias>,
}

impl NameTrail {
    pub fn new(known: Vec<TableAlias>) -> NameTrail {
        NameTrail {
            earliest: known,
            later: Vec::new(),
        }
    }

    /// Checks whether the next note means the table or one of its partitions by this name.
    pub fn has(&self, name: &TableIdentity) -> bool {
        self.earliest
            .iter()
            .any(|alias| alias.identity.has_name_of(name))
    }

    /// Steps back to the time before a note. Returns whether the note is about a name of the table.
    pub fn step_back(&mut self, note: &Note) -> bool {
        let ended = |table, name: &TableIdentity| TableAlias {
            table,
            identity: name.clone(),
            until: note.at,
        };
        match &note.event {
            NoteEvent::TableRenamed { former, table } if self.has(table) => {
                for alias in self
                    .earliest
                    .iter_mut()
                    .filter(|alias| alias.identity.has_name_of(table))
                {
                    let earlier = ended(alias.table, former);
                    self.later.push(std::mem::replace(alias, earlier));
                }
            }
            NoteEvent::PartitionLeft {
                partition, table, ..
            } if self.has(table) => self.earliest.push(ended(Oid::INVALID, partition)),
            _ => return false,
        }
        true
    }

    /// Returns all names, in the order of their ends.
    pub fn into_aliases(mut self) -> Vec<TableAlias> {
        self.later.extend(self.earliest);
        self.later.sort_by_key(|alias| alias.until);
        self.later
    }
}

/// Returns the present and former names of a table and its partitions, in the order of their ends.
pub fn aliases(notes: &[Note], known: Vec<TableAlias>) -> Vec<TableAlias> {
    let mut trail = NameTrail::new(known);
    for note in notes.iter().rev() {
        trail.step_back(note);
    }
    trail.into_aliases()
}

/// Returns the latest note that starts, interrupts or stops the recording of a table. Notes about an earlier table of its
/// name do not count.
pub fn last_switch<'n>(notes: &'n [Note], table: &Table) -> Option<&'n Note> {
    let mut trail = NameTrail::new(vec![TableAlias::present(table)]);
    for note in notes.iter().rev() {
        if trail.step_back(note) {
            continue;
        }
        let is_own = |name| trail.earliest[0].identity.has_name_of(name);
        match &note.event {
            NoteEvent::RecordingStarted { table, .. }
            | NoteEvent::RecordingStopped { table, .. }
            | NoteEvent::Gap {
                table,
                cause: GapCause::TriggersOff,
                ..
            } if is_own(table) => return Some(note),
            NoteEvent::TableRenamed { former: table, .. }
            | NoteEvent::PartitionLeft {
                partition: table, ..
            }
            | NoteEvent::Gap {
                table,
                cause: GapCause::TableDropped,
                ..
            } if is_own(table) => return None,
            _ => (),
        }
    }
    None
}

/// Returns the existing tables whose present names occur in notes on recordings.
pub fn noted_tables(notes: &[Note]) -> Vec<Table> {
    let names = notes.iter().filter_map(|note| match &note.event {
        NoteEvent::RecordingStarted { table, .. }
        | NoteEvent::RecordingStopped { table, .. }
        | NoteEvent::TableRenamed { table, .. }
        | NoteEvent::Gap { table, .. } => Some((&table.schema, &table.name)),
        _ => None,
    });
    let names = BTreeSet::from_iter(names).into_iter();
    names
        .filter_map(|(schema, name)| Table::of(RelationName::new(schema, name).find_table()?))
        .collect()
}
