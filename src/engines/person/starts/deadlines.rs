//! Resumes the erasures that wait for a deadline, because of the log option
//! `erase_after`, or because the person was *marked* as deleted under the option `deleted_if`.
//!
//! An undo that restores a person cancels their erasure, and so does loading the same row again. If
//! a deleted id exists at the deadline with other values, a new user has taken it. The entries up to
//! the deletion are then erased, and the later ones are retained.

use super::{marks, reloads};
use crate::engines::audit::log_copies::logged_table::{LoggedTable, NOW};
use crate::engines::audit::log_copies::queue;
use crate::engines::audit::log_copies::queue::state::ErasureState;
use crate::engines::audit::log_copies::waiting::{self, Wait, WaitCause};
use crate::engines::person::erasure::discovery::Reason;
use crate::engines::person::erasure::found::FoundKeys;
use crate::engines::person::erasure::job::{self, Job};
use crate::engines::person::erasure::queued::{self, QueuedErasure};
use crate::engines::person::map::defaults;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{self, Person};
use crate::engines::person::spec::DELETED_IF;
use crate::error::{self, person as errors};
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use pgrx::prelude::ToIsoString;
use std::collections::{BTreeMap, HashMap, HashSet};

/// Ends the delays of the people `ids` whose deadline has passed. The caller has locked their pending
/// erasures. It then erases these people like those after a legal hold, except for the ids that
/// have returned.
pub fn end_due_delays(people: Oid, ids: &[String]) {
    let Some(key) = defaults::key_of(people) else {
        return;
    };
    if waiting_ids(people, ids).is_empty() {
        return;
    }
    let links = job::links(Some(people));
    let job = Job::new(&links, key.clone(), Reason::Deletion);
    if job.find_log(LoggedTable::is_on_hold).is_some() {
        return;
    }

    // People who still exist go on waiting until the owner has corrected the option `deleted_if`.
    let mut ready = ids.to_vec();
    if marks::has_changed_meaning(people) {
        let present = search::existing_ids(&key, ready.clone());
        ready.retain(|id| !present.contains(id));
    }

    let pending = queued::of_people(people, ready.clone());
    let due = waiting::take_due(people, ready);
    let extents = extents(&key, &due, &waiting_ids(people, ids));

    queued::set_row_hash(people, extents.keys().cloned().collect(), None);

    // The caller's search cancels the erasure of an id that exists, unless `row_stays` is set.
    let staying = extents
        .iter()
        .filter(|(_, extent)| **extent == Extent::MarkedPerson);
    let staying = staying.map(|(id, _)| id.clone()).collect();
    queue::people::set_row_stays(people, extents.keys().cloned().collect(), staying);

    for (until, erasures) in by_time(people, &pending, &extents) {
        if until != NOW {
            let (mut job, person, known) = job_until(&links, &key, &erasures, until);
            job.run(&person, known);
        }
    }
}

pub fn waiting_ids(people: Oid, among: &[String]) -> HashSet<String> {
    let waits = waiting::of_table(people, Some(among.to_vec()));
    waits.into_iter().map(|wait| wait.id).collect()
}

/// What the end of a wait erases.
#[derive(Clone, Copy, PartialEq)]
enum Extent {
    /// The person's mark was removed, or they were loaded again unchanged.
    Nothing,
    /// The id has returned since its deletion at this time.
    Until(i64),
    DeletedPerson,
    MarkedPerson,
}

/// Decides what to erase for each id of `waits`, which are ordered by time. An id in `later` has
/// also returned, because it was deleted or marked again, and that wait has not ended.
fn extents(key: &ColumnRef, waits: &[Wait], later: &HashSet<String>) -> HashMap<String, Extent> {
    let ids: Vec<_> = waits.iter().map(|wait| wait.id.clone()).collect();
    let present = search::existing_ids(key, ids.clone());
    let marked = marks::marked_ids(key.table, ids);

    let has_returned = |wait: &&Wait| {
        wait.cause == WaitCause::Deletion
            && (present.contains(&wait.id) || later.contains(&wait.id))
    };
    let reloaded = reloads::unchanged(key, &waits.iter().filter(has_returned).collect::<Vec<_>>());

    let mut extents = HashMap::new();
    for Wait { id, cause, at } in waits {
        let extent = extents.entry(id.clone()).or_insert(Extent::Nothing);
        let is_last = !later.contains(id);
        match cause {
            _ if is_last && !present.contains(id) => *extent = Extent::DeletedPerson,
            WaitCause::Deletion if reloaded.contains(&(id.clone(), *at)) => (),
            WaitCause::Deletion => *extent = Extent::Until(*at),
            WaitCause::Mark if is_last && marked.contains(id) => *extent = Extent::MarkedPerson,
            WaitCause::Mark => (),
        }
    }
    extents
}

/// Groups the erasures by the time of their last entry to erase, so that one search covers all
/// people of a transaction, as after a table was emptied and loaded again.
fn by_time<'a>(
    people: Oid,
    pending: &'a [QueuedErasure],
    extents: &HashMap<String, Extent>,
) -> BTreeMap<i64, Vec<&'a QueuedErasure>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for erasure in pending.iter().filter(|erasure| erasure.people == people) {
        let until = match extents.get(&erasure.id) {
            None | Some(Extent::Nothing) => continue,
            Some(Extent::Until(deleted_at)) => *deleted_at,
            Some(Extent::DeletedPerson | Extent::MarkedPerson) => NOW,
        };
        groups.entry(until).or_default().push(erasure);
    }
    groups
}

/// Groups the waiting erasures among `queued` as their deadline would, if it passed now. Includes
/// the deleted people who have no deadline, because only a legal hold has deferred their erasure.
pub(super) fn as_if_due<'a>(
    key: &ColumnRef,
    pending: &'a [QueuedErasure],
) -> BTreeMap<i64, Vec<&'a QueuedErasure>> {
    let ids = pending.iter().map(|erasure| erasure.id.clone()).collect();
    let waits = waiting::of_table(key.table, Some(ids));
    let mut extents = extents(key, &waits, &HashSet::new());

    let deferred = pending.iter().filter(|erasure| {
        erasure.people == key.table
            && erasure.state == ErasureState::Waiting
            && !extents.contains_key(&erasure.id)
    });
    let deferred: Vec<_> = deferred.map(|erasure| erasure.id.clone()).collect();
    if !deferred.is_empty() {
        let present = search::existing_ids(key, deferred.clone());
        let deleted = deferred.into_iter().filter(|id| !present.contains(id));
        extents.extend(deleted.map(|id| (id, Extent::DeletedPerson)));
    }
    by_time(key.table, pending, &extents)
}

/// Prepares the job for one group of [`by_time`], and returns it with the arguments of its search.
pub(super) fn job_until<'a>(
    links: &'a [Link],
    key: &ColumnRef,
    erasures: &'a [&'a QueuedErasure],
    until: i64,
) -> (Job<'a>, Person, FoundKeys) {
    let mut job = Job::new(links, key.clone(), Reason::Deletion);
    job.erasures = erasures;
    job.discovery.until = until;
    let person = Person {
        ids: erasures.iter().map(|erasure| erasure.id.clone()).collect(),
        ..Person::default()
    };

    // If the id has returned, the live rows may be the newcomer's.
    let live = match until {
        NOW => job.in_tables(&person),
        _ => FoundKeys::default(),
    };
    let parents = erasures.iter().map(|erasure| &erasure.parents);
    (job, person, parents.fold(live, FoundKeys::with))
}

/// Erases the waiting people from a log that is about to be dropped, because no undo can use it
/// afterwards. A person's erasure goes on waiting for the other logs that it covers.
pub fn carry_out_in(log: Oid) {
    let deferred = queue::people::list()
        .into_iter()
        .filter(|one| one.state == ErasureState::Waiting);
    let mut tables: Vec<_> = deferred.map(|erasure| erasure.people).collect();
    tables.sort_by_key(|table| table.to_u32());
    tables.dedup();

    for key in tables.into_iter().filter_map(defaults::key_of) {
        let people = key.table;
        let links = job::links(Some(people));
        let job = Job::new(&links, key.clone(), Reason::Deletion);
        let logs = job.discovery.logs();
        let Some((_, logged)) = logs.iter().find(|(_, logged)| logged.log().oid == log) else {
            continue;
        };
        if logged.is_on_hold() {
            error::raise(error::audit::drop_on_hold(&logged.log().name.to_string()));
        }

        for (until, erasures) in as_if_due(&key, &queued::all()) {
            let (mut job, person, known) = job_until(&links, &key, &erasures, until);
            job.only_log = Some(log);
            let found = job.run(&person, known.clone());
            if logs.len() == 1 {
                queue::people::forget(people, person.ids);
            } else if until == NOW {
                // The erased entries may have been all that led to rows in the other logs.
                job.store_keys(person.ids, found.without(&known));
            }
        }
    }
}

/// Returns the longest `erase_after`, in microseconds, among the logs of the tables that have a link
/// with the answer `shared`.
pub fn delay_of_shared_rows(links: &[Link]) -> Option<i64> {
    let shared = links.iter().filter(|link| link.entry.is_shared());
    let logs = shared.flat_map(|link| job::erasable_logs(&link.table, Reason::Deletion));
    logs.filter_map(|logged| logged.erasure_delay()).max()
}

/// Returns the option that has caused the oldest wait of the people `ids`, or of all for `None`.
pub fn delaying_option(people: Oid, ids: Option<Vec<String>>) -> &'static str {
    match waiting::of_table(people, ids).first() {
        Some(wait) if wait.cause == WaitCause::Mark => DELETED_IF,
        _ => "erase_after",
    }
}

/// Returns the name of a log whose legal hold defers the erasures of `people`.
pub fn held_log(people: Oid) -> Option<String> {
    let links = job::links(Some(people));
    Job::new(&links, defaults::key_of(people)?, Reason::Deletion).find_log(LoggedTable::is_on_hold)
}

/// Tells the caller of `verify_erasure` why the person's entries still have their values.
pub fn warn_if_waiting(people: Oid, id: &str) {
    let mut all = waiting::all().into_iter();
    if let Some(one) = all.find(|one| one.people == people && one.id == id) {
        if one.is_due
            && let Some(log) = held_log(people)
        {
            return errors::erasure_is_held(&log, id).report(PgLogLevel::WARNING);
        }
        let option = delaying_option(people, Some(vec![id.to_owned()]));
        errors::erasure_is_delayed(option, id, &one.due_at.to_iso_string())
            .report(PgLogLevel::WARNING);
    }
}
