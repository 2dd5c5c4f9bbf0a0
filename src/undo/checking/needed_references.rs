//! Finds the references to deleted rows that an erasure needs if it has not run yet.
//!
//! The audit log still contains a deleted person's data during a legal hold, and while the option
//! `erase_after` delays their erasure. Suppose that an undo reinserted the person's deleted post
//! with NULL in `posts.author_id`. The erasure would no longer recognize the post as theirs, and
//! its text would remain for good. A column such as `posts.updated_by_id` may become NULL, because
//! the erasure does not follow it.

use crate::attachment::feature::ErasureColumn;
use crate::attachment::store::Attachment;
use crate::engines::audit::{self, Log, postponed, waiting};
use crate::undo::planning::target::UndoTarget;
use crate::undo::planning::write::UndoWrite;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// The references that a reinserted row must not replace with NULL.
pub enum NeededReferences {
    /// The log is under a legal hold, or a deferred erasure is due and has not run yet. Any
    /// reference is then assumed to be needed.
    All,
    /// Only `erase_after` delays erasures. There is one item for each table with waiting people.
    OfWaitingPeople(Vec<WaitingErasures>),
}

/// The waiting people of one table, and the columns through which their rows will be found.
pub struct WaitingErasures {
    ids: HashSet<String>,
    columns: Vec<ErasureColumn>,
}

impl NeededReferences {
    pub fn read(log: Oid, attachments: &[Attachment]) -> NeededReferences {
        // Read these first. A concurrent `maintain()` turns a waiting erasure into an overdue one,
        // which the other order could miss in both reads.
        let waiting_people = waiting::all();
        if audit::is_on_hold(&Log::open(log))
            || waiting::is_any_overdue()
            || postponed::due().contains(&log)
        {
            return NeededReferences::All;
        }

        let by_table = waiting_people.chunk_by(|one, other| one.people == other.people);
        let erasures = by_table.map(|people| WaitingErasures {
            ids: people.iter().map(|person| person.id.clone()).collect(),
            columns: attachments
                .iter()
                .filter(|one| one.table.oid == people[0].people)
                .flat_map(|one| one.spec.erasure_columns(&one.table))
                .collect(),
        });
        NeededReferences::OfWaitingPeople(erasures.collect())
    }

    /// Checks whether an erasure could miss the row that `write` reinserts, if the columns
    /// `emptied` were set to NULL.
    pub fn includes(&self, target: &UndoTarget, write: &UndoWrite, emptied: &[String]) -> bool {
        let NeededReferences::OfWaitingPeople(all) = self else {
            return true;
        };
        all.iter().any(|erasures| {
            erasures.columns.iter().any(|column| {
                target.relatives.contains(&column.table)
                    && emptied.contains(&column.name)
                    && erasures.may_follow(column, write)
            })
        })
    }
}

impl WaitingErasures {
    /// Checks whether the column's value may lead to one of the people. That is assumed for any
    /// reference to a parent row, such as `items.order_id`, because finding the owner of a deleted
    /// order would take the erasure's own search of the logs.
    fn may_follow(&self, column: &ErasureColumn, write: &UndoWrite) -> bool {
        let value = write.wanted.key_text(std::slice::from_ref(&column.name));
        !column.contains_person_id || value.is_none_or(|id| self.ids.contains(&id))
    }
}
