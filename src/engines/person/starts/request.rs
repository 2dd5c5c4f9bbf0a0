//! Starts the erasures of audit log entries that no DELETE triggers: that of `erase_person`, and
//! its repetition at the commit.
//!
//! Each erased person has a *queued erasure*, a row in `community_state.erasure`, for 30 days.
//! During that time, `maintain()` erases the entries of their rows that are deleted later.

use super::late_writes;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::audit::log_copies::queue;
use crate::engines::audit::log_copies::queue::people::PersonRow;
use crate::engines::audit::log_copies::queue::state::ErasureState;
use crate::engines::audit::log_copies::repetition::{
    self, ErasedRows, ErasureCalls, ErasureTarget,
};
use crate::engines::audit::log_copies::waiting;
use crate::engines::person::erasure::discovery::Reason;
use crate::engines::person::erasure::found::FoundKeys;
use crate::engines::person::erasure::job::{self, Job};
use crate::engines::person::erasure::queued::{self, QueuedErasure};
use crate::engines::person::export;
use crate::engines::person::map::search::{self, Person};
use crate::engines::person::map::{self, defaults};
use crate::error::{self, person as errors};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::owner_rights::as_owner;
use crate::pg::transaction::deferred::{self, Stage};
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

static CALLS: ErasureCalls = ErasureCalls::empty();

pub fn with_search_settings<T>(work: impl FnOnce() -> T) -> T {
    with_settings(&[SAFE_SEARCH_PATH, (c"timezone", "UTC")], work)
}

/// Erases the log entries of one person's rows, and returns each table's name with the numbers of
/// erased and retained entries. Raises an error if one of the logs is under a legal hold.
pub fn erase_person(people: Oid, id: &str) -> Vec<(String, i64, i64)> {
    let person = export::person_of(people, Some(id));
    let key = defaults::key_of(people).unwrap_or_default();
    let links = map::select_links(people, job::links);
    let mut job = Job::new(&links, key.clone(), Reason::Request);
    require_no_hold(&job);

    let id = person.ids.concat();
    waiting::remove(people, &id);
    queue::people::lock(people, &id);
    let stored = queued::of_person(people, &id);
    // If the person's row no longer exists, store them as `Deleted`. Their queued erasure is then
    // cancelled if the id is inserted again, which is not so for `Stays`.
    let row = if search::existing_ids(&key, person.ids.clone()).is_empty() {
        PersonRow::Deleted
    } else {
        PersonRow::Stays
    };
    let is_first_call = stored.is_none();
    job.earlier_removals = stored
        .iter()
        .flat_map(|one| one.transactions.clone())
        .collect();
    let stored = stored.map(|erasure| erasure.parents).unwrap_or_default();

    let found = job.run(&person, job.in_tables(&person).with(&stored));
    queued::write(
        people,
        vec![id.clone()],
        found.without(&stored),
        ErasureState::Repeating,
        row,
    );
    queued::set_row_hash(people, vec![id.clone()], None);
    job.store_if_unfinished(vec![id.clone()]);
    if row == PersonRow::Stays {
        late_writes::start_watching(people);
    }

    CALLS.add(ErasureTarget::of(people), id.clone());
    deferred::at_commit(Stage::RepeatedPeople, || {
        with_search_settings(|| CALLS.repeat(repeat_at_commit))
    });
    // That search misses a post which the transaction goes on to detach from the person, as with
    // `SET user_id = NULL, body = ''`. So also repeat the erasure of the live rows by their keys.
    for (table, keys) in std::mem::take(&mut job.live_rows) {
        as_owner(table.owner, || {
            repetition::erase_rows_at_commit(table.oid, keys)
        });
    }

    if is_first_call
        && row == PersonRow::Stays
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

fn require_no_hold(job: &Job) {
    if let Some(log) = job.find_log(LoggedTable::is_on_hold) {
        error::raise(errors::held(&log));
    }
}

/// Repeats this transaction's calls of `erase_person` for one table of people, because it has
/// written more entries since.
fn repeat_at_commit(rows: &ErasedRows) {
    let people = rows.target.table;
    let Some(key) = defaults::key_of(people) else {
        return;
    };
    let stored = queued::of_people(people, rows.keys());

    let mut inserted = HashSet::new();
    rows.each_with_later_entries(|id, later| {
        if later.iter().any(|entry| !entry.existed) {
            inserted.insert(id.clone());
        }
    });
    let present = search::existing_ids(&key, rows.keys());
    let (reused, others): (Vec<_>, Vec<_>) = stored.iter().partition(|erasure| {
        present.contains(&erasure.id) && (!erasure.row_stays || inserted.contains(&erasure.id))
    });

    let links = map::select_links(people, job::links);
    let search = |erasures: &[&QueuedErasure], reason| {
        let mut job = Job::new(&links, key.clone(), reason);
        job.erasures = erasures;
        require_no_hold(&job);
        // Omit `QueuedErasure::shared`, as `erase_person` does. Those parent keys were found in
        // one search for several people, so they may belong to another person.
        let parents = erasures.iter().map(|erasure| &erasure.parents);
        run_again(
            &mut job,
            parents.fold(FoundKeys::default(), FoundKeys::with),
        );
    };
    if !others.is_empty() {
        search(&others, Reason::Request);
    }
    // If a new person has taken the id, the live rows are theirs. Erase only deleted rows, and
    // cancel the queued erasure.
    if let Some(first) = reused.first() {
        search(&reused, Reason::Repetition(first.since));
        queue::people::forget(people, ids(&reused));
    }
}

/// Runs one search for all people in `job.erasures`. `known` has their stored parent keys.
pub(super) fn run_again(job: &mut Job, known: FoundKeys) {
    let person = Person {
        ids: ids(job.erasures),
        ..Person::default()
    };
    let found = job.run(&person, job.in_tables(&person).with(&known));

    // Store the newly found parent keys, such as order ids. The orders' entries are erased now, so
    // nothing else would lead to items that are deleted later.
    job.store_keys(person.ids, found.without(&known));
}

pub(super) fn ids(erasures: &[&QueuedErasure]) -> Vec<String> {
    erasures.iter().map(|erasure| erasure.id.clone()).collect()
}
