//! Resumes and reports the erasures that the log option `erase_after` has delayed.
//!
//! An undo that restores a person cancels their erasure. So if the id exists at the deadline, it
//! has returned in another way, such as a new user who took the name `ada`. The entries up to the
//! deletion are then erased, and the later ones are retained.

use super::discovery::Reason;
use super::found::FoundKeys;
use super::job::{self, Job};
use super::pending::PendingErasure;
use crate::attachment::finding::{Finding, Severity};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::audit::log_copies::waiting;
use crate::engines::person::map::defaults;
use crate::engines::person::map::search::{self, Person};
use crate::error::person as errors;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use pgrx::prelude::ToIsoString;
use std::collections::{BTreeMap, HashMap};

/// Ends the delays whose deadline has passed, and returns whether there were any. The caller then
/// erases these people like those after a legal hold, except for the ids that have returned.
pub fn end_due_delays(pending: &[PendingErasure]) -> bool {
    let due = waiting::all().into_iter().filter(|one| one.is_due);
    let mut tables: Vec<_> = due.map(|one| one.people).collect();
    tables.dedup();
    for people in &tables {
        end_delays_of(*people, pending);
    }
    !tables.is_empty()
}

fn end_delays_of(people: Oid, pending: &[PendingErasure]) {
    let Some(key) = defaults::key_of(people) else {
        return;
    };
    let links = job::links(Some(people));
    let job = Job::new(&links, key.clone(), Reason::Deletion);
    if job.find_log(LoggedTable::is_on_hold).is_some() {
        return;
    }

    // An id has also returned if it was deleted again, and that deletion is still waiting.
    let deletions: HashMap<_, _> = waiting::take_due(people).into_iter().collect();
    let mut returned = search::existing_ids(&key, deletions.keys().cloned().collect());
    let later = waiting::all()
        .into_iter()
        .filter(|one| one.people == people);
    returned.extend(later.map(|one| one.id));

    // Search once for all people of a transaction, as after a table was emptied and loaded again.
    let mut by_time = BTreeMap::<_, Vec<_>>::new();
    for erasure in pending.iter().filter(|erasure| erasure.people == people) {
        if let Some(deleted_at) = deletions.get(&erasure.id)
            && returned.contains(&erasure.id)
        {
            by_time.entry(*deleted_at).or_default().push(erasure);
        }
    }

    for (deleted_at, erasures) in &by_time {
        let person = Person {
            ids: erasures.iter().map(|erasure| erasure.id.clone()).collect(),
            ..Person::default()
        };
        let parents = erasures.iter().map(|erasure| &erasure.parents);
        let mut job = Job::new(&links, key.clone(), Reason::Deletion);
        job.erasures = erasures;
        job.until = *deleted_at;
        job.run(&person, parents.fold(FoundKeys::default(), FoundKeys::with));
    }
}

/// Tells the caller of `verify_erasure` why the person's entries still have their values.
pub fn warn_if_waiting(people: Oid, id: &str) {
    let mut all = waiting::all().into_iter();
    if let Some(one) = all.find(|one| one.people == people && one.id == id) {
        errors::erasure_is_delayed(id, &one.due_at.to_iso_string()).report(PgLogLevel::WARNING);
    }
}

/// Returns an informational finding (level `ok`) with the number of waiting people, for each of the
/// caller's tables of people that has any.
pub fn findings() -> Vec<Finding> {
    let all = waiting::all();
    let by_table = all.chunk_by(|one, other| one.people == other.people);
    let findings = by_table.filter_map(|own| {
        let table = Table::of(own[0].people).filter(Table::is_owned_by_caller)?;
        let detail = format!(
            "the option erase_after delays the erasure of deleted people: {} waiting, the first until {}",
            own.len(),
            own[0].due_at.to_iso_string()
        );
        Some(Finding::new(Severity::Ok, &table.name, detail).with_value(own.len() as i64))
    });
    findings.collect()
}
