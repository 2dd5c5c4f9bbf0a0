//! Finds the previous names (aliases) of an audited table, by walking backwards through the notes
//! (metadata) of its audit log.
//!
//! Entries (the log's rows) and notes use the name that the table had at their time. If `orders`
//! was renamed to `purchases` in May, its aliases are `orders` until May, and `purchases`.

use crate::attachment::table::Table;
use crate::engines::audit::log::note::{GapCause, Note, NoteEvent, TableIdentity};
use crate::engines::audit::spec::key_columns;
use crate::pg::catalog::lookup::RelationName;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

/// A name that entries have for the table or one of its partitions.
#[derive(Clone)]
pub struct TableAlias {
    /// The table or partition that had the name. It is `Oid::INVALID` if only the name is known, as
    /// for a partition that was dropped or detached.
    pub table: Oid,
    pub identity: TableIdentity,
    /// When a migration ended the use of this name, in microseconds. `i64::MAX` for a current name.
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
    /// The names at the point in time that the backward walk has reached. The first is the table's
    /// own, and those of its partitions follow.
    pub earliest: Vec<TableAlias>,
    later: Vec<TableAlias>,
    /// The new name and the time of each rename that the walk has reverted.
    taken: Vec<(TableIdentity, i64)>,
    /// The time of the latest of those renames whose new name another table had before.
    pub swapped_at: Option<i64>,
}

impl NameTrail {
    pub fn new(known: Vec<TableAlias>) -> NameTrail {
        NameTrail {
            earliest: known,
            later: Vec::new(),
            taken: Vec::new(),
            swapped_at: None,
        }
    }

    /// Checks whether the table or one of its partitions had this name at the point in time that
    /// the backward walk has reached.
    pub fn has(&self, name: &TableIdentity) -> bool {
        self.earliest
            .iter()
            .any(|alias| alias.identity.has_name_of(name))
    }

    /// Moves to the time before `note`: reverts a rename of the table or a partition, or adds back
    /// a removed partition. Returns false if the note changes none of the names.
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
                self.taken.push((table.clone(), note.at));
                // A table that is renamed and then renamed back takes its name from no other.
                self.taken.retain(|(name, _)| !name.has_name_of(former));
            }
            NoteEvent::PartitionLeft {
                partition, table, ..
            } if self.has(table) => self.earliest.push(ended(Oid::INVALID, partition)),
            event => {
                for (name, at) in &self.taken {
                    if event.tables().iter().any(|other| other.has_name_of(name)) && !self.has(name)
                    {
                        self.swapped_at = self.swapped_at.max(Some(*at));
                    }
                }
                return false;
            }
        }
        true
    }

    /// Returns all names that the walk has seen, sorted by `until`, so that current names come
    /// last.
    pub fn into_aliases(mut self) -> Vec<TableAlias> {
        self.later.extend(self.earliest);
        self.later.sort_by_key(|alias| alias.until);
        self.later
    }
}

/// Returns the `known` names of a table and its partitions with all their previous names, sorted by
/// `until`, so that current names come last.
pub fn aliases(notes: &[Note], known: Vec<TableAlias>) -> Vec<TableAlias> {
    let mut trail = NameTrail::new(known);
    for note in notes.iter().rev() {
        trail.step_back(note);
    }
    trail.into_aliases()
}

/// Returns the latest note that auditing of the table was started or stopped, or that an audit
/// trigger was switched off. Notes about an earlier table of the same name are ignored.
pub fn last_start_or_stop<'n>(notes: &'n [Note], table: &Table) -> Option<&'n Note> {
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
            // An earlier table with our table's name was renamed, detached or dropped. Stop,
            // because older notes under that name are about that table.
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

/// Returns the existing tables whose current name occurs in a note on a start or stop of auditing,
/// a rename, or an unlogged change. This also finds tables that no longer have audit triggers.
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
