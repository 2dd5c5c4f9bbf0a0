//! The searches that no deletion starts: that of `erase_person`, and the later ones of `maintain()`.

use super::discovery::Reason;
use super::found::FoundKeys;
use super::job::{self, Job};
use super::notes::{self, ErasureNote, NoteKind};
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::person::export;
use crate::engines::person::map::defaults;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::search::{self, Person};
use crate::engines::person::spec::People;
use crate::error::{self, person as errors};
use crate::pg::catalog;
use pgrx::pg_sys::Oid;

/// Returns each table with the numbers of entries that lost their values and that keep them.
pub fn erase_person(people: Oid, id: &str) -> Vec<(String, i64, i64)> {
    let person = export::person_of(people, id);
    let key = defaults::key_of(people).unwrap_or_default();
    let links = job::links(Some(people));
    let mut job = Job::new(&links, key.clone(), Reason::Request);
    if let Some(log) = job.log_that(LoggedTable::is_held) {
        error::raise(errors::held(&log));
    }
    let id = person.ids.concat();
    let noted = notes::read(Some((people, &id))).pop();
    // The note of a deleted person still ends when the id returns.
    let kind = if search::present(&key, person.ids.clone()).is_empty() {
        NoteKind::Deleted
    } else {
        NoteKind::RowStays
    };
    let is_first_call = noted.is_none();
    let noted = noted.map(|note| note.parents).unwrap_or_default();
    let found = job.run(&person, job.in_tables(&person).with(&noted));
    notes::write(people, &id, found.without(&noted), kind);
    if is_first_call
        && kind == NoteKind::RowStays
        && job.counts.values().all(|(erased, _)| *erased == 0)
    {
        errors::nothing_erased(&Table::existing(people).name.to_string(), &id)
            .report(pgrx::PgLogLevel::WARNING);
    }
    let counts = job.counts.into_iter();
    counts
        .map(|(table, (erased, kept))| (table, erased, kept))
        .collect()
}

/// Searches for all noted people, those of one table together. The first searches after a hold run apart from the others.
pub fn search_again() {
    let all = notes::read(None);
    all.chunk_by(|one, other| {
        one.people == other.people && one.since.is_finite() == other.since.is_finite()
    })
    .for_each(search_table);
}

fn search_table(noted: &[ErasureNote]) {
    let (people, ids) = (
        noted[0].people,
        noted.iter().map(|note| note.id.clone()).collect::<Vec<_>>(),
    );
    let (key, declared) = match store::read(people) {
        Some(People { key }) => (key, Some(people)),
        None if catalog::find("auth", "users") == Some(people) => ("id".to_owned(), None),
        None => return notes::forget(people, ids),
    };
    let key = ColumnRef::new(people, &key);
    let present = search::present(&key, ids);
    let (returned, noted): (Vec<_>, Vec<_>) = noted
        .iter()
        .partition(|note| !note.row_stays && present.contains(&note.id));
    let ids = |notes: &[&ErasureNote]| notes.iter().map(|note| note.id.clone()).collect::<Vec<_>>();
    notes::forget(people, ids(&returned));
    let Some(earliest) = noted.first() else {
        return;
    };
    let reason = if earliest.since.is_finite() {
        Reason::Repetition(earliest.since)
    } else {
        Reason::Deletion
    };
    let links = job::links(declared);
    let mut job = Job::new(&links, key, reason);
    if job.log_that(LoggedTable::is_held).is_some() {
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
