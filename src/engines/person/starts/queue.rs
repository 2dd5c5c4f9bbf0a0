//! Runs the *pending erasures*, the rows of `community_state.erasure`, in batches for `maintain()`.
//!
//! A person's *first search* reads the whole log. It is pending if a legal hold or a deadline has
//! deferred it. A *repetition* reads only the new entries of a person who was erased in the last 30
//! days.
//!
//! The queue only lists candidates. While it is worked off, Ada may remove her mark, or be marked
//! again with a new deadline. Both write her pending erasure, so each batch locks these rows first,
//! and only then reads whether their people must still wait.

use super::request::{ids, run_again, with_search_settings};
use super::{delayed, marks};
use crate::attachment::{store, stored_rules};
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::audit::log_copies::{postponed, waiting};
use crate::engines::person::erasure::discovery::Reason;
use crate::engines::person::erasure::found::FoundKeys;
use crate::engines::person::erasure::job::{self, Job};
use crate::engines::person::erasure::pending::{self, ListedErasure, PendingErasure};
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::{self, defaults, search};
use crate::engines::person::spec::People;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::transaction::subtransaction::{attempt, sql_error_code};
use crate::pg::{catalog, transaction};
use pgrx::PgSqlErrorCode::ERRCODE_OUT_OF_MEMORY;
use pgrx::pg_sys::Oid;
use std::collections::{HashSet, VecDeque};

/// A batch has a limited *weight*. A repetition weighs 1, and a first search this much, because it
/// keeps all entries of the person in memory.
const WEIGHT_OF_FIRST_SEARCH: usize = 50;
const GREATEST_WEIGHT: usize = 50_000;

/// Up to this many first searches are no backlog.
const FEW_FIRST_SEARCHES: usize = 100;

pub struct ErasureQueue {
    listed: VecDeque<ListedErasure>,
    /// Shrinks when a batch has run out of memory.
    greatest_weight: usize,
}

impl ErasureQueue {
    /// Lists the pending erasures, except those whose deadline has not passed.
    pub fn list() -> ErasureQueue {
        with_search_settings(clean_up);

        let waiting = waiting::all().into_iter().filter(|one| !one.is_due);
        let waiting: HashSet<_> = waiting.map(|one| (one.people, one.id)).collect();
        let mut listed = pending::list();
        listed.retain(|one| !waiting.contains(&(one.people, one.id.clone())));
        ErasureQueue {
            listed: listed.into(),
            greatest_weight: GREATEST_WEIGHT,
        }
    }

    pub fn has_backlog(&self) -> bool {
        // The first searches are at the front.
        let next = self.listed.get(FEW_FIRST_SEARCHES);
        next.is_some_and(|one| one.is_deferred)
    }

    /// Runs all batches in the current transaction.
    pub fn run_all(mut self) {
        while self.run_batch(GREATEST_WEIGHT) {}
    }

    /// Runs the next batch, whose people are of one table, and returns whether there is more to do.
    /// After the last batch, runs the erasures of single rows that a legal hold has postponed.
    pub fn run_batch(&mut self, weight: usize) -> bool {
        let Some(first) = self.listed.front() else {
            with_search_settings(postponed::carry_out);
            return false;
        };

        let mut size = weight.min(self.greatest_weight);
        if first.is_deferred {
            size /= WEIGHT_OF_FIRST_SEARCH;
        }
        let is_alike = |one: &&ListedErasure| {
            (one.people, one.is_deferred) == (first.people, first.is_deferred)
        };
        let batch = self.listed.iter().take(size.max(1)).take_while(is_alike);
        let ids: Vec<_> = batch.map(|one| one.id.clone()).collect();

        let count = ids.len();
        match attempt(|| with_search_settings(|| erase_if_due(first.people, ids))) {
            Ok(()) => drop(self.listed.drain(..count)),
            Err(failure) if count > 1 && sql_error_code(&failure) == ERRCODE_OUT_OF_MEMORY => {
                self.greatest_weight = weight.min(self.greatest_weight) / 8;
            }
            Err(failure) => failure.rethrow(),
        }
        true
    }
}

fn erase_if_due(people: Oid, candidates: Vec<String>) {
    let mut ids = pending::lock_unless_busy(people, candidates);
    delayed::end_due_delays(people, &ids);

    let waiting = delayed::waiting_ids(people, &ids);
    ids.retain(|id| !waiting.contains(id));
    pending::of_people(people, ids)
        .chunk_by(|one, other| one.is_deferred() == other.is_deferred())
        .for_each(search_table);
}

/// Moves or deletes the pending erasures whose table of people is no longer declared.
fn clean_up() {
    let declared = defaults::declared().into_iter();
    pending::forget_erased_except(declared.map(|people| people.table.oid).collect());

    for own in pending::list().chunk_by(|one, other| one.people == other.people) {
        let people = own[0].people;
        if key_of(people).is_none() {
            let ids = own.iter().map(|one| one.id.clone()).collect();
            for erasure in pending::of_people(people, ids) {
                follow_table_name(&erasure);
            }
        }
    }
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

/// Runs one search for these people of one table, unless one of its logs is under a legal hold.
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
    let deleted = stored.iter().filter(|erasure| !erasure.row_stays);
    job.missing_ids = deleted.map(|erasure| erasure.id.clone()).collect();
    if job.find_log(LoggedTable::is_on_hold).is_some() {
        return;
    }

    let keys = stored
        .iter()
        .flat_map(|erasure| [&erasure.parents, &erasure.shared]);
    run_again(&mut job, keys.fold(FoundKeys::default(), FoundKeys::with));
    pending::finish(people, ids(&stored), job.has_spared_rows());

    let marked = marks::marked_ids(people, ids(&stored));
    pending::remember_as_erased(people, marked.into_iter().collect());
}
