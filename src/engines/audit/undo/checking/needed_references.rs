//! Finds the references to deleted rows that an erasure needs if it has not run yet.
//!
//! The audit log still contains a deleted person's data during a legal hold, and while the option
//! `erase_after` delays their erasure. Suppose that an undo reinserted the person's deleted post
//! with NULL in `posts.author_id`. The erasure would no longer recognize the post as theirs, and
//! its text would remain for good.

use crate::engines::audit::log::removal::{postponed, waiting};
use crate::engines::audit::log::{Log, note};
use crate::engines::audit::undo::planning::write::UndoWrite;
use crate::engines::audit::undo::writing::constraints::TargetForeignKey;
use crate::pg::catalog::constraints;
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};

/// The references through one foreign key that a reinserted row must not replace with NULL.
pub enum NeededReferences {
    All,
    /// Maps a column of the foreign key to the ids of the waiting people that it may contain.
    ToPeople(HashMap<String, HashSet<String>>),
}

impl NeededReferences {
    pub fn of(key: &TargetForeignKey, log: Oid) -> NeededReferences {
        let waiting_people = waiting::all();
        if note::is_on_hold(&Log::open(log))
            || waiting::may_need_any_key_to(key.constraint.referenced)
            || postponed::due().contains(&log)
        {
            return NeededReferences::All;
        }

        let mut ids_by_column = HashMap::<_, HashSet<_>>::new();
        for people in waiting_people.chunk_by(|one, other| one.people == other.people) {
            let reached = reached_columns(key, people[0].people);
            let id_columns = constraints::primary_key(people[0].people).map(|key| key.columns);
            let id_reference = reached
                .iter()
                .find(|(_, column)| id_columns.as_deref() == Some(&[*column]));

            if let Some((name, _)) = id_reference {
                let ids = people.iter().map(|person| person.id.clone());
                ids_by_column.entry(name.clone()).or_default().extend(ids);
            } else if !reached.is_empty() {
                // The key references another unique column, such as `users.name`. Only the ids of
                // the waiting people are known here, so any name may be one of theirs.
                return NeededReferences::All;
            }
        }
        NeededReferences::ToPeople(ids_by_column)
    }

    /// Checks whether the reference in the row that `write` would reinsert is needed.
    pub fn contains(&self, write: &UndoWrite) -> bool {
        match self {
            NeededReferences::All => true,
            NeededReferences::ToPeople(ids_by_column) => ids_by_column.iter().any(|(name, ids)| {
                let id = write.wanted.key_text(std::slice::from_ref(name));
                id.is_none_or(|id| ids.contains(&id))
            }),
        }
    }
}

/// Pairs each column of `key` with the numbers of the columns of the table `people` that it
/// references, directly or through further foreign keys. For example, `posts.author_id` reaches
/// `users.id` through `profiles.user_id`.
fn reached_columns(key: &TargetForeignKey, people: Oid) -> Vec<(String, i16)> {
    let parent = key.constraint.referenced;
    let mut reached = Vec::new();
    for (name, column) in key
        .child_columns
        .iter()
        .zip(&key.constraint.referenced_columns)
    {
        let mut chain = constraints::referenced_columns(parent, *column);
        chain.push((parent, *column));
        let of_people = chain.into_iter().filter(|(table, _)| *table == people);
        reached.extend(of_people.map(|(_, column)| (name.clone(), column)));
    }
    reached
}
