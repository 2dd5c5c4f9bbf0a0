//! Finds the audit log entries that waiting erasures will erase, without erasing them. An undo must
//! not use these entries, or it would write a deleted person's values back into the tables.

use super::request::with_search_settings;
use super::{deadlines, deletion};
use crate::engines::audit::log_copies::EntryOrigin;
use crate::engines::audit::log_copies::waiting::WaitingPerson;
use crate::engines::person::erasure::fingerprints::TransactionStamp;
use crate::engines::person::erasure::queued;
use crate::engines::person::map::defaults;
use crate::engines::person::map::link::{Link, OpenKeys};
use crate::pg::catalog::lookup;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

#[derive(Clone, Copy)]
enum Wanted {
    Erased,
    Examined,
}

/// Returns the ids of the entries of `log` that would be erased if the deadlines of `people` passed
/// now. The people must be ordered by table.
pub fn entries_of(people: &[WaitingPerson], log: Oid) -> HashSet<String> {
    search(people, log, Wanted::Erased)
}

/// Returns the result of [`entries_of`], and the other entries of all rows that the erasures would
/// examine. Use this after an undo has written. If the undo has restored a comment's `ip`, the live
/// row has that value again, so [`entries_of`] would omit the entry that it came from.
pub fn examined_entries_of(people: &[WaitingPerson], log: Oid) -> HashSet<String> {
    search(people, log, Wanted::Examined)
}

/// Checks whether the erasure of one of `people` can cover rows of one of `tables`. The people must
/// be ordered by table.
pub fn may_reach(people: &[WaitingPerson], tables: &[Oid]) -> bool {
    let is_listed = |link: &Link| {
        let mut with_ancestors = lookup::ancestors(link.table.oid);
        with_ancestors.push(link.table.oid);
        with_ancestors.iter().any(|table| tables.contains(table))
    };
    let mut by_table = people.chunk_by(|one, other| one.people == other.people);
    by_table.any(|own| {
        let links =
            with_search_settings(|| deletion::cached_links(Some(own[0].people), OpenKeys::Follow));
        links.iter().any(is_listed)
    })
}

/// Checks whether the transaction of an entry may be the one that marked or deleted the person.
pub fn may_have_removed(origin: &EntryOrigin, person: &WaitingPerson) -> bool {
    let own = TransactionStamp::of(origin);
    let stored = queued::of_person(person.people, &person.id);
    let mut removals = stored.iter().flat_map(|erasure| &erasure.transactions);
    removals.any(|removal| removal.may_be_same(own))
}

fn search(people: &[WaitingPerson], log: Oid, wanted: Wanted) -> HashSet<String> {
    let by_table = people.chunk_by(|one, other| one.people == other.people);
    by_table
        .flat_map(|own| with_search_settings(|| entries_of_table(own, log, wanted)))
        .collect()
}

fn entries_of_table(people: &[WaitingPerson], log: Oid, wanted: Wanted) -> Vec<String> {
    let table = people[0].people;
    let Some(key) = defaults::key_of(table) else {
        return Vec::new();
    };
    let links = deletion::cached_links(Some(table), OpenKeys::Follow);

    let ids = people.iter().map(|person| person.id.clone()).collect();
    let pending = queued::of_people(table, ids);

    // One search covers all unfinished erasures, which wait for the answer to a question.
    let mut groups = deadlines::as_if_due(&key, &pending);
    let unfinished = pending.iter().filter(|one| one.unfinished.is_some());
    let times = pending.iter().filter_map(|one| one.unfinished.as_ref());
    if let Some(until) = times.map(|search| search.until).max() {
        groups.entry(until).or_default().extend(unfinished);
    }

    let mut entries = Vec::new();
    for (until, erasures) in groups {
        let (mut job, person, known) = deadlines::job_until(&links, &key, &erasures, until);
        let erased = job.preview(&person, known, log);
        entries.extend(match wanted {
            Wanted::Erased => erased,
            Wanted::Examined => job.examined_entries(log),
        });
    }
    entries
}
