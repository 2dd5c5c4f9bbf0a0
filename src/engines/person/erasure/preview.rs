//! Finds the audit log entries that waiting erasures will erase, without erasing them. An undo must
//! not use these entries, or it would write a deleted person's values back into the tables.

use super::deletion;
use super::discovery::Reason;
use super::found::FoundKeys;
use super::job::Job;
use super::pending;
use super::request::with_search_settings;
use crate::engines::audit::log_copies::waiting::WaitingPerson;
use crate::engines::person::map::defaults;
use crate::engines::person::map::search::{self, Person};
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, HashSet};

/// Returns the ids of the entries of `log` that would be erased if the deadlines of `people` passed
/// now. The people must be ordered by table.
pub fn entries_of(people: &[WaitingPerson], log: Oid) -> HashSet<String> {
    let by_table = people.chunk_by(|one, other| one.people == other.people);
    by_table
        .flat_map(|own| with_search_settings(|| entries_of_table(own, log)))
        .collect()
}

fn entries_of_table(people: &[WaitingPerson], log: Oid) -> Vec<String> {
    let table = people[0].people;
    let Some(key) = defaults::key_of(table) else {
        return Vec::new();
    };
    let links = deletion::cached_links(Some(table));

    // If a new person has taken an id, only the entries up to the deletion are erased. All other
    // people share one search.
    let returned = search::existing_ids(&key, people.iter().map(|one| one.id.clone()).collect());
    let mut by_time = BTreeMap::<_, Vec<_>>::new();
    for person in people {
        let until = if returned.contains(&person.id) {
            person.deleted_at
        } else {
            i64::MAX
        };
        let stored = pending::read(Some((table, &person.id)));
        by_time.entry(until).or_default().extend(stored);
    }

    let mut entries = Vec::new();
    for (until, erasures) in &by_time {
        let erasures: Vec<_> = erasures.iter().collect();
        let person = Person {
            ids: erasures.iter().map(|erasure| erasure.id.clone()).collect(),
            ..Person::default()
        };
        let mut job = Job::new(&links, key.clone(), Reason::Deletion);
        job.erasures = &erasures;
        job.until = *until;

        let parents = erasures.iter().map(|erasure| &erasure.parents);
        let known = parents.fold(job.in_tables(&person), FoundKeys::with);
        entries.extend(job.preview(&person, known, log));
    }
    entries
}
