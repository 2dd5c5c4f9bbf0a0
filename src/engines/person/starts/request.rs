//! Starts the erasures of audit log entries that no DELETE triggers: that of `erase_person`, and
//! the repetitions at its commit and by `maintain()`.
//!
//! Each erased person has a *pending erasure*, a row in `community_state.erasure`, for 30 days.
//! During that time, `maintain()` erases the entries of their rows that are deleted later.

use super::{delayed, marks};
use crate::attachment::table::Table;
use crate::attachment::{store, stored_rules};
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::audit::log_copies::repetition::{
    self, ErasedRows, ErasureCalls, ErasureTarget,
};
use crate::engines::audit::log_copies::waiting;
use crate::engines::person::erasure::discovery::Reason;
use crate::engines::person::erasure::found::FoundKeys;
use crate::engines::person::erasure::job::{self, Job};
use crate::engines::person::erasure::pending::{self, PendingErasure, PendingKind};
use crate::engines::person::export;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::search::{self, Person};
use crate::engines::person::map::{self, defaults};
use crate::engines::person::spec::People;
use crate::error::{self, person as errors};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::owner_rights::as_owner;
use crate::pg::transaction::deferred::{self, Stage};
use crate::pg::{catalog, transaction};
use pgrx::pg_sys::Oid;
use std::cell::RefCell;
use std::collections::HashSet;

backend_state! {
    static CALLS: RefCell<ErasureCalls> = RefCell::default();
}

pub fn with_search_settings<T>(work: impl FnOnce() -> T) -> T {
    with_settings(&[SAFE_SEARCH_PATH, (c"timezone", "UTC")], work)
}

/// Erases the log entries of one person's rows, and returns each table's name with the numbers of
/// erased and retained entries. Raises an error if one of the logs is under a legal hold.
pub fn erase_person(people: Oid, id: &str) -> Vec<(String, i64, i64)> {
    let person = export::person_of(people, id);
    let key = defaults::key_of(people).unwrap_or_default();
    let links = map::select_links(people, job::links);
    let mut job = Job::new(&links, key.clone(), Reason::Request);
    require_no_hold(&job);

    let id = person.ids.concat();
    waiting::remove(people, &id);
    let stored = pending::read(Some((people, &id))).pop();
    // If the person's row no longer exists, store them as `Deleted`. Their pending erasure is then
    // cancelled if the id is inserted again, which is not so for `RowStays`.
    let kind = if search::existing_ids(&key, person.ids.clone()).is_empty() {
        PendingKind::Deleted
    } else {
        PendingKind::RowStays
    };
    let is_first_call = stored.is_none();
    job.earlier_removals = stored
        .iter()
        .flat_map(|one| one.transactions.clone())
        .collect();
    let stored = stored.map(|erasure| erasure.parents).unwrap_or_default();

    let found = job.run(&person, job.in_tables(&person).with(&stored));
    pending::write(people, &id, found.without(&stored), kind);

    let target = ErasureTarget::of(people);
    CALLS.with_borrow_mut(|calls| calls.add(target, id.clone()));
    deferred::at_commit(Stage::RepeatedPeople, || {
        with_search_settings(|| CALLS.take().repeat(repeat_at_commit))
    });
    // That search misses a post which the transaction goes on to detach from the person, as with
    // `SET user_id = NULL, body = ''`. So also repeat the erasure of the live rows by their keys.
    for (table, keys) in std::mem::take(&mut job.live_rows) {
        as_owner(table.owner, || {
            repetition::erase_rows_at_commit(table.oid, keys)
        });
    }

    if is_first_call
        && kind == PendingKind::RowStays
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
    let stored: Vec<_> = rows
        .keys()
        .iter()
        .flat_map(|id| pending::read(Some((people, id))))
        .collect();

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
    let search = |erasures: &[&PendingErasure], reason| {
        let mut job = Job::new(&links, key.clone(), reason);
        job.erasures = erasures;
        require_no_hold(&job);
        // Omit `PendingErasure::shared`, as `erase_person` does. Those parent keys were found in
        // one search for several people, so they may belong to another person.
        let parents = erasures.iter().map(|erasure| &erasure.parents);
        run_again(
            people,
            &mut job,
            parents.fold(FoundKeys::default(), FoundKeys::with),
        );
    };
    if !others.is_empty() {
        search(&others, Reason::Request);
    }
    // If a new person has taken the id, the live rows are theirs. Erase only deleted rows, and
    // cancel the pending erasure.
    if let Some(first) = reused.first() {
        search(&reused, Reason::Repetition(first.since));
        pending::forget(people, ids(&reused));
    }
}

/// Repeats the pending erasures, with one search per table of people, unless one of its logs is
/// under a legal hold. Erasures that a legal hold or `erase_after` has deferred get a separate
/// search, because they must read the whole log, and not only new entries.
pub fn search_again() {
    let declared = defaults::declared().into_iter();
    pending::forget_erased_except(declared.map(|people| people.table.oid).collect());

    let mut all = pending::read(None);
    let orphans: Vec<_> = all
        .iter()
        .filter(|erasure| key_of(erasure.people).is_none())
        .collect();
    if !orphans.is_empty() {
        orphans.into_iter().for_each(follow_table_name);
        all = pending::read(None);
    }
    if delayed::end_due_delays(&all) {
        all = pending::read(None);
    }

    // Read the waiting people after `all`, so that a deletion that commits in between is skipped.
    let waiting = waiting::all();
    let waiting: HashSet<_> = waiting.iter().map(|one| (one.people, &one.id)).collect();
    all.retain(|erasure| !waiting.contains(&(erasure.people, &erasure.id)));
    all.chunk_by(|one, other| {
        one.people == other.people && one.is_deferred() == other.is_deferred()
    })
    .for_each(search_table);
}

/// Returns the primary key column of a table of `declare_people`, or `id` for `auth.users`. Returns
/// `None` for any other table.
fn key_of(people: Oid) -> Option<ColumnRef> {
    let is_accounts = catalog::find("auth", "users") == Some(people);
    defaults::key_of(people).or_else(|| is_accounts.then(|| ColumnRef::new(people, "id")))
}

/// Handles a pending erasure whose table of people was dropped or is no longer declared. If a
/// declared table now has that name, a deleted person's erasure moves there. If a migration has
/// lost the declaration, the erasure is kept for a new `declare_people`. Otherwise it is deleted.
fn follow_table_name(erasure: &PendingErasure) {
    const THIRTY_DAYS: i64 = 30 * 86_400 * 1_000_000;
    let stored_name = erasure
        .stamp
        .as_ref()
        .and_then(|stamp| RelationName::parse(&stamp.table));

    for name in RelationName::of(erasure.people)
        .into_iter()
        .chain(stored_name)
    {
        let table = name.find_table();
        if let Some(successor) = table.filter(|table| store::has::<People>(*table)) {
            // Move only a deleted person's erasure to the recreated table. If their row had
            // remained, the row with this id in the new table may be somebody else's.
            if !erasure.row_stays {
                pending::move_to(erasure, successor);
            }
            break;
        }

        // A migration that drops `users` also drops its `declare_people` trigger, but the call
        // stays in `community_state.rule`. Keep the erasure until the call is repeated, but at most
        // 30 days if the table is missing.
        let is_recent = erasure.erased_at.into_inner() > transaction::start() - THIRTY_DAYS;
        if (table.is_some() || is_recent) && !stored_rules::definitions::<People>(&name).is_empty()
        {
            return;
        }
    }

    pending::forget(erasure.people, vec![erasure.id.clone()]);
}

fn search_table(stored: &[PendingErasure]) {
    let people = stored[0].people;
    let stored: Vec<_> = stored.iter().collect();
    let Some(key) = key_of(people) else {
        return;
    };

    // Cancel the erasures of deleted people whose id exists again.
    let present = search::existing_ids(&key, ids(&stored));
    let (returned, stored): (Vec<_>, Vec<_>) = stored
        .into_iter()
        .partition(|erasure| !erasure.row_stays && present.contains(&erasure.id));
    pending::forget(people, ids(&returned));
    let Some(earliest) = stored.first() else {
        return;
    };

    let links = map::select_links(people, job::links);
    let mut job = if earliest.is_deferred() {
        Job::new(&links, key, Reason::Deletion)
    } else {
        // A shared row is erased only once it has been deleted for `erase_after`. So the search
        // must also read the entries that the previous one has skipped.
        let delay = job::delay_of_shared_rows(&links);
        let since = earliest
            .since
            .into_inner()
            .saturating_sub(delay.unwrap_or(0));
        let since = since.try_into().unwrap_or(earliest.since);
        let mut job = Job::new(&links, key, Reason::Repetition(since));
        if let Some(delay) = delay {
            job.spare_shared_rows_since(transaction::start() - delay);
        }
        job
    };
    job.erasures = &stored;
    if job.find_log(LoggedTable::is_on_hold).is_some() {
        return;
    }

    let keys = stored
        .iter()
        .flat_map(|erasure| [&erasure.parents, &erasure.shared]);
    run_again(
        people,
        &mut job,
        keys.fold(FoundKeys::default(), FoundKeys::with),
    );
    pending::finish(people, ids(&stored), job.has_spared_rows());

    let marked = marks::marked_ids(people, Some(ids(&stored)));
    pending::remember_as_erased(people, marked.into_iter().collect());
}

/// Runs one search for all people in `job.erasures`. `known` has their stored parent keys.
fn run_again(people: Oid, job: &mut Job, known: FoundKeys) {
    let person = Person {
        ids: ids(job.erasures),
        ..Person::default()
    };
    let found = job.run(&person, job.in_tables(&person).with(&known));

    // Store the newly found parent keys, such as order ids. The orders' entries are erased now, so
    // nothing else would lead to items that are deleted later.
    pending::add(people, person.ids, found.without(&known));
}

fn ids(erasures: &[&PendingErasure]) -> Vec<String> {
    erasures.iter().map(|erasure| erasure.id.clone()).collect()
}
