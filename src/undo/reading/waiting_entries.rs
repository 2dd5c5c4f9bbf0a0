//! Finds the entries (rows of the audit log) that an undo treats as erased, because the erasure of
//! their person is only waiting for its deadline. That person was deleted under the log option
//! `erase_after`, or marked as deleted under the option `deleted_if`. The erasure of a deleted row
//! can also wait for the answer about its nullable key.
//!
//! Suppose that all diaries are deleted by mistake, Wren then deletes her account, and a new member
//! takes her name. Her diary is still in the log, but a revert must not give it to the new member.
//! Her entries are usable only by an undo that restores her too, which cancels her erasure. A
//! marked person is restored when the undo's UPDATE removes her mark.

use super::entries::{self, UndoEntry};
use super::log_tables;
use crate::engines::audit::Operation;
use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::scope::table_index_of_entry;
use crate::engines::audit::waiting::{self, WaitingPerson};
use crate::engines::person::starts::preview;
use crate::error::{self, undo as errors};
use crate::pg::query::Snapshot;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::target::UndoTarget;
use pgrx::pg_sys::Oid;
use std::cell::RefCell;
use std::collections::{HashMap, HashSet};

/// The people who were waiting when an undo or `restore_row` began.
#[derive(Default)]
pub struct KnownWaits(Vec<WaitingPerson>);

impl KnownWaits {
    pub fn read() -> KnownWaits {
        KnownWaits(Snapshot::Latest.run(waiting::all))
    }

    /// Returns the waiting people who were deleted after the transaction of `entry_id` began. If
    /// Wren left on Monday and the transaction changed her former diary on Tuesday, the diary was
    /// no longer hers, so her waiting erasure does not restrict the undo.
    fn deleted_since(&self, layout: &EntryLayout, entry_id: Option<&str>) -> Vec<WaitingPerson> {
        if self.0.is_empty() {
            return Vec::new();
        }
        let Some(entry) = entry_id.and_then(|id| entries::by_id(layout, id)) else {
            return Vec::new();
        };
        let people = self.0.iter().cloned();
        people
            .filter(|one| Some(one.deleted_at) >= entry.origin.time)
            .collect()
    }

    /// Raises 40001 if the call has used an entry of a person who has begun to wait meanwhile, as
    /// when the call had to wait for the row that Wren's deletion had locked.
    pub fn refuse_new_waits(&self, layout: &EntryLayout, used_ids: &[String]) {
        let people = self.0.iter();
        let known: HashMap<_, _> = people
            .map(|one| ((one.people, &one.id), one.deleted_at))
            .collect();
        let mut new = Snapshot::Latest.run(waiting::all);
        // An earlier time is no new deletion. It appears if the call has cancelled the later one of
        // an id's two deletions.
        new.retain(|one| known.get(&(one.people, &one.id)) < Some(&one.deleted_at));
        if new.is_empty() {
            return;
        }

        let theirs = Snapshot::Latest.run(|| preview::examined_entries_of(&new, layout.log.table));
        if used_ids.iter().any(|id| theirs.contains(id)) {
            error::raise(errors::deleted_meanwhile(&layout.log.name()));
        }
    }
}

#[derive(Default)]
pub struct WaitingEntries {
    pub known: KnownWaits,
    log: Oid,
    ids: RefCell<HashSet<String>>,
    /// The waiting people whose entries have not been searched for, because their erasure covers no
    /// table of the undone transactions. Only a deleted parent row can make that necessary.
    unsearched: RefCell<Vec<WaitingPerson>>,
    /// The waiting people whose own row the undone transactions have marked or deleted. Their
    /// entries are used until an attempt shows that the undo does not restore them.
    returning: RefCell<Vec<WaitingPerson>>,
    /// The DELETE entries of those rows. They always stay usable, so that the result reports why
    /// the person is not restored, such as `value taken`.
    deletions: HashSet<String>,
    /// The people of [`waiting::unfinished`] whose entries have not been searched for. They are read
    /// for the first deleted row.
    unfinished: RefCell<Option<Vec<WaitingPerson>>>,
}

impl WaitingEntries {
    /// `entry_ids` has an entry of each transaction to undo, newest first.
    pub fn read(layout: &EntryLayout, entry_ids: &[String]) -> WaitingEntries {
        let known = KnownWaits::read();
        let mut people = known.deleted_since(layout, entry_ids.last().map(String::as_str));
        if people.is_empty() {
            return WaitingEntries {
                known,
                log: layout.log.table,
                ..WaitingEntries::default()
            };
        }

        let tables = log_tables::all(&layout.log);
        let by_key: HashMap<_, _> = people
            .iter()
            .map(|one| ((one.people, &one.id), one))
            .collect();
        let mut removed = HashSet::new();
        let mut deletions = HashSet::new();
        let mut changed_tables = HashSet::new();
        for entry in entry_ids
            .iter()
            .flat_map(|id| entries::of_transaction(layout, id))
        {
            let Some(index) = table_index_of_entry(&tables, &entry.origin) else {
                continue;
            };
            changed_tables.insert(tables[index].oid);
            if entry.operation != Operation::Insert
                && let Some(key) = &entry.key
                && let Some(person) = by_key.get(&(tables[index].oid, key))
                && entry.moment <= Some(person.deleted_at)
                // Undoing any other UPDATE of her row, as in a bulk edit, cannot restore her.
                && (entry.operation == Operation::Delete
                    || preview::may_have_removed(&entry.origin, person))
            {
                removed.insert((person.people, person.id.clone()));
                if entry.operation == Operation::Delete {
                    deletions.insert(entry.id);
                }
            }
        }

        let returning =
            people.extract_if(.., |one| removed.contains(&(one.people, one.id.clone())));
        let found = WaitingEntries {
            known,
            log: layout.log.table,
            ids: RefCell::default(),
            unsearched: RefCell::default(),
            returning: RefCell::new(returning.collect()),
            deletions,
            unfinished: RefCell::default(),
        };
        if preview::may_reach(&people, &Vec::from_iter(changed_tables)) {
            found.add_entries_of(&people);
        } else {
            found.unsearched.replace(people);
        }
        found
    }

    /// Checks an entry of one of the undone transactions.
    pub fn contains_undone(&self, entry: &UndoEntry) -> bool {
        if entry.operation == Operation::Delete {
            let mut all = self.unfinished.borrow_mut();
            let all = all.get_or_insert_with(|| Snapshot::Latest.run(waiting::unfinished));
            let is_later = |one: &mut WaitingPerson| Some(one.deleted_at) >= entry.origin.time;
            let people: Vec<_> = all.extract_if(.., is_later).collect();
            if !people.is_empty() {
                self.add_entries_of(&people);
            }
        }
        self.ids.borrow().contains(&entry.id)
    }

    /// Checks any entry of the log.
    pub fn contains(&self, entry_id: &str) -> bool {
        // The undo's writes cannot mislead this search, because they are in tables that it ignores.
        let people = self.unsearched.take();
        if !people.is_empty() {
            self.add_entries_of(&people);
        }
        self.ids.borrow().contains(entry_id)
    }

    /// Returns the people whose entries an attempt has used without cancelling their erasure. Call
    /// this after its writes.
    pub fn unrestored_people(&self) -> Vec<WaitingPerson> {
        let mut returning = self.returning.borrow().clone();
        if !returning.is_empty() {
            let now = Snapshot::Latest.run(waiting::all);
            let now: HashSet<_> = now.iter().map(identity).collect();
            returning.retain(|one| now.contains(&identity(one)));
        }
        returning
    }

    /// Treats the entries of `people` as erased from now on. Call this while no write of the undo
    /// is in effect, because the search reads the tables.
    pub fn add_entries_of(&self, people: &[WaitingPerson]) {
        let added: HashSet<_> = people.iter().map(identity).collect();
        self.returning
            .borrow_mut()
            .retain(|one| !added.contains(&identity(one)));

        let ids = Snapshot::Latest.run(|| preview::entries_of(people, self.log));
        self.ids.borrow_mut().extend(&ids - &self.deletions);
    }
}

/// Checks whether `restore_row` must not use the entry for the row `key`. It may use that of a
/// waiting person's own row.
pub fn blocks_restore(
    known: &KnownWaits,
    layout: &EntryLayout,
    entry_id: &str,
    target: &UndoTarget,
    key: &PackedRow,
) -> bool {
    let unfinished = KnownWaits(Snapshot::Latest.run(waiting::unfinished));
    let mut people = known.deleted_since(layout, Some(entry_id));
    people.extend(unfinished.deleted_since(layout, Some(entry_id)));
    people.retain(|one| !target.relatives.contains(&one.people) || one.id != target.key_text(key));
    preview::may_reach(&people, &target.relatives)
        && Snapshot::Latest
            .run(|| preview::entries_of(&people, layout.log.table))
            .contains(entry_id)
}

fn identity(person: &WaitingPerson) -> (Oid, &str, i64) {
    (person.people, &person.id, person.deleted_at)
}
