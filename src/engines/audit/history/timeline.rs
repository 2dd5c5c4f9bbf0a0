//! Reads from a log's notes which names a table had, and when its entries stopped showing all that happened to it.

use crate::engines::audit::log::note::{self, Cause, Event, Identity, Note};
use crate::engines::audit::spec::Mapping;
use pgrx::pg_sys::Oid;

/// A name that entries have for the table or one of its partitions.
#[derive(Clone)]
pub struct Alias {
    /// Invalid for a former partition, whose bounds are unknown.
    pub table: Oid,
    pub identity: Identity,
    /// The time of the migration that ended it.
    pub until: i64,
}

#[derive(Clone, Copy, PartialEq)]
pub enum ChangeKind {
    Start,
    /// Rows may have changed without entries.
    Gap,
    /// The entries before it are right, but lack what a reader of the whole table needs.
    Border,
    Cut,
}

/// An event across which the past cannot be read.
pub struct Break {
    pub at: i64,
    pub kind: ChangeKind,
    what: String,
}

impl Break {
    pub fn reason(&self) -> String {
        format!("{} at {}", self.what, note::moment(self.at))
    }
}

#[derive(Default)]
pub struct Timeline {
    /// An entry belongs to the first alias that has its name, and that ended after it.
    pub aliases: Vec<Alias>,
    pub breaks: Vec<Break>,
    /// The table left this log. It has the mapping of that time, if the note has it.
    pub left: Option<Option<Mapping>>,
}

impl Timeline {
    /// Returns the cut that reaches furthest. Of the entries before its time, any may be gone.
    pub fn last_cut(&self) -> Option<&Break> {
        let cuts = self.breaks.iter().filter(|one| one.kind == ChangeKind::Cut);
        cuts.max_by_key(|cut| cut.at)
    }

    /// Follows the notes back from the names that the table and its partitions are `known` by.
    pub fn of(notes: Vec<Note>, known: Vec<Alias>) -> Timeline {
        let (mut earliest, mut timeline) = (known, Timeline::default());
        for note in notes.into_iter().rev() {
            let is_own = |table: &Identity| {
                earliest
                    .iter()
                    .any(|alias| alias.identity.has_name_of(table))
            };
            let (at, kind, what) = match note.event {
                Event::TableRenamed { former, table } => {
                    for alias in earliest
                        .iter_mut()
                        .filter(|alias| alias.identity.has_name_of(&table))
                    {
                        let earlier = Alias {
                            table: alias.table,
                            identity: former.clone(),
                            until: note.at,
                        };
                        timeline.aliases.push(std::mem::replace(alias, earlier));
                    }
                    continue;
                }
                Event::PartitionLeft { partition, table } if is_own(&table) => {
                    let what = format!("partition {} left the table", partition.name);
                    earliest.push(Alias {
                        table: Oid::INVALID,
                        identity: partition,
                        until: note.at,
                    });
                    (note.at, ChangeKind::Gap, what)
                }
                Event::RecordingStarted { table } if is_own(&table) => (
                    note.at,
                    ChangeKind::Start,
                    "the recording started".to_owned(),
                ),
                Event::RecordingStopped { table, mapping } if is_own(&table) => {
                    timeline.left.get_or_insert(mapping);
                    (
                        note.at,
                        ChangeKind::Gap,
                        "the recording was stopped".to_owned(),
                    )
                }
                Event::TableTruncated { table } if is_own(&table) => (
                    note.at,
                    ChangeKind::Gap,
                    "the table was truncated".to_owned(),
                ),
                Event::Gap {
                    table,
                    cause,
                    detail,
                } if is_own(&table) => match cause {
                    Cause::ColumnsChanged | Cause::PartitionAttached => {
                        (note.at, ChangeKind::Border, detail)
                    }
                    _ => (note.at, ChangeKind::Gap, detail),
                },
                Event::Cut { before, .. } => (
                    before,
                    ChangeKind::Cut,
                    "the cut part of the log ends".to_owned(),
                ),
                _ => continue,
            };
            timeline.breaks.push(Break { at, kind, what });
        }
        timeline.aliases.extend(earliest);
        timeline.aliases.sort_by_key(|alias| alias.until);
        timeline
    }
}
