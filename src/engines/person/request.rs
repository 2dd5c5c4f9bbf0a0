//! The searches that no deletion starts: that of `erase_person`, and the later ones of `maintain()`.

use super::export;
use super::found::FoundKeys;
use super::job::{self, Job, Reason};
use super::notes::{self, ErasureNote};
use super::search::Person;
use super::spec::People;
use crate::attachment::store;
use crate::error::{self, person as errors};
use crate::pg::catalog;
use pgrx::pg_sys::Oid;

/// Returns each table with the numbers of entries that lost their values and that keep them.
pub fn erase_person(people: Oid, id: &str) -> Vec<(String, i64, i64)> {
    let person = export::person_of(people, id);
    let mut job = Job::new(Some(people), Reason::Request);
    if let Some(log) = job.held_log() {
        error::raise(errors::held(&log));
    }
    let id = person.ids.concat();
    let noted = notes::read(Some((people, &id))).pop();
    // The note of a deleted person still ends when the id returns.
    let is_present = |People { key }| !job::present(&(people, key), person.ids.clone()).is_empty();
    let row_stays = store::read(people).is_none_or(is_present);
    let noted = noted.map(|note| note.parents).unwrap_or_default();
    let found = job.run(&person, job.in_tables(&person).with(&noted));
    notes::write(people, &id, found.without(&noted), row_stays);
    let counts = job.counts.into_iter();
    Vec::from_iter(counts.map(|(table, (erased, kept))| (table, erased, kept)))
}

/// Searches for all noted people, those of one table together.
pub fn search_again() {
    let all = notes::read(None);
    all.chunk_by(|one, other| one.people == other.people)
        .for_each(search_table);
}

fn search_table(noted: &[ErasureNote]) {
    let (people, ids) = (
        noted[0].people,
        Vec::from_iter(noted.iter().map(|note| note.id.clone())),
    );
    let (key, declared) = match store::read(people) {
        Some(People { key }) => (key, Some(people)),
        None if catalog::find("auth", "users") == Some(people) => ("id".to_owned(), None),
        None => return notes::forget(people, ids),
    };
    let present = job::present(&(people, key), ids);
    let (returned, noted): (Vec<_>, Vec<_>) = noted
        .iter()
        .partition(|note| !note.row_stays && present.contains(&note.id));
    let ids = |notes: &[&ErasureNote]| Vec::from_iter(notes.iter().map(|note| note.id.clone()));
    notes::forget(people, ids(&returned));
    let Some(earliest) = noted.first() else {
        return;
    };
    let mut job = Job::new(declared, Reason::Repetition(earliest.since));
    if job.held_log().is_some() {
        return;
    }
    let person = Person {
        ids: ids(&noted),
        ..Person::default()
    };
    let keys = noted.iter().flat_map(|note| [&note.parents, &note.shared]);
    let known = keys.fold(FoundKeys::default(), FoundKeys::with);
    let found = job.run(&person, job.in_tables(&person).with(&known));
    // This search may have erased the only entries that lead to rows which are deleted later.
    notes::add(people, person.ids.clone(), found.without(&known));
    notes::finish(people, person.ids);
}
