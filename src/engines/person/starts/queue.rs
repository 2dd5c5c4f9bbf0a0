//! Runs the *queued erasures*, the rows of `community_state.erasure`, in batches for `maintain()`.
//!
//! A person's *first search* reads the whole log. It is pending if a legal hold or a deadline has
//! deferred it. A *repetition* reads only the new entries of a person who was erased in the last 30
//! days.
//!
//! The queue only lists candidates. While it is worked off, Ada may remove her mark, or be marked
//! again with a new deadline. Both write her queued erasure, so each batch locks these rows first,
//! and only then reads whether their people must still wait.

use super::late_writes::{self, LateWrites};
use super::request::{ids, run_again, with_search_settings};
use super::{deadlines, marks};
use crate::attachment::{store, stored_rules};
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::audit::log_copies::queue;
use crate::engines::audit::log_copies::queue::people::ListedErasure;
use crate::engines::audit::log_copies::queue::state::ErasureState;
use crate::engines::audit::log_copies::{postponed, waiting};
use crate::engines::person::erasure::discovery::Reason;
use crate::engines::person::erasure::found::FoundKeys;
use crate::engines::person::erasure::job::{self, Job};
use crate::engines::person::erasure::queued::{self, QueuedErasure};
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::gaps;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::{self, defaults, search};
use crate::engines::person::spec::People;
use crate::error::person as errors;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::{catalog, transaction};
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use std::cell::LazyCell;
use std::collections::{BTreeMap, HashSet, VecDeque};

/// A batch has a limited *weight*. A repetition weighs 1, and a first search this much, because it
/// keeps all entries of the person in memory.
const WEIGHT_OF_FIRST_SEARCH: usize = 50;
const GREATEST_WEIGHT: usize = 50_000;

/// A batch that has failed is split into this many.
const SHRINK_FACTOR: usize = 8;

/// Up to this many first searches are no backlog.
const FEW_FIRST_SEARCHES: usize = 100;

pub struct ErasureQueue {
    listed: VecDeque<ListedErasure>,
    /// The batch that the next step runs.
    chosen: Vec<ListedErasure>,
    /// `None` until the erasures that have never failed are done.
    late_writes: Option<Vec<LateWrites>>,
    /// The first error that has stopped an erasure.
    pub failure: Option<String>,
}

impl ErasureQueue {
    pub fn is_due() -> bool {
        queue::people::is_due()
            || !postponed::due().is_empty()
            || !with_search_settings(LateWrites::due).is_empty()
    }

    /// Lists the queued erasures, except those whose deadline has not passed.
    pub fn list() -> ErasureQueue {
        with_search_settings(clean_up);

        let waiting = waiting::all().into_iter().filter(|one| !one.is_due);
        let waiting: HashSet<_> = waiting.map(|one| (one.people, one.id)).collect();
        let mut listed = queue::people::list();
        listed.retain(|one| !waiting.contains(&(one.people, one.id.clone())));
        ErasureQueue {
            listed: listed.into(),
            chosen: Vec::new(),
            late_writes: None,
            failure: None,
        }
    }

    pub fn has_backlog(&self) -> bool {
        let expensive = self.listed.iter().filter(|one| one.is_expensive);
        expensive.count() > FEW_FIRST_SEARCHES
            || self.listed.iter().any(|one| one.batch_limit.is_some())
    }

    /// Omits the people who were searched for in the last day. `maintain()` also comes here for late
    /// writes, possibly in each of its runs.
    pub fn without_repetitions_unless_due(mut self) -> ErasureQueue {
        if !queue::people::is_due() {
            self.listed.retain(|one| one.batch_limit.is_some());
        }
        self
    }

    /// Runs all steps in the current transaction.
    pub fn run_all(mut self) {
        while self.step(GREATEST_WEIGHT) {}
        if let Some(failure) = self.failure {
            errors::erasure_failed(&failure).report(PgLogLevel::WARNING);
        }
    }

    /// Does the work of one transaction, and returns whether there is more to do. Late writes, and the
    /// erasures of single rows after a legal hold, come before the erasures that have failed.
    pub fn step(&mut self, weight: usize) -> bool {
        let is_next = |one: &ListedErasure| one.batch_limit.is_none();
        if !self.chosen.is_empty() {
            self.run_chosen();
        } else if self.late_writes.is_none() && !self.listed.front().is_some_and(is_next) {
            with_search_settings(postponed::carry_out);
            self.late_writes = Some(with_search_settings(LateWrites::due));
        } else if let Some(mut writes) = self.late_writes.as_mut().and_then(Vec::pop) {
            match attempt_unless_locked(|| with_search_settings(|| writes.run_batch())) {
                Ok(true) => self.late_writes.get_or_insert_default().push(writes),
                Ok(false) => (),
                Err(message) => drop(self.failure.get_or_insert(message)),
            }
        }

        match &self.late_writes {
            None if !self.listed.front().is_some_and(is_next) => true,
            Some(writes) if !writes.is_empty() => true,
            _ => self.choose(weight),
        }
    }

    /// Chooses the next batch, whose people are of one table, and returns whether there is one.
    ///
    /// The batch is stored as having failed, and `maintain()` commits that before the attempt. So it
    /// goes to the end of the queue even if a timeout or a crash ends the attempt.
    fn choose(&mut self, weight: usize) -> bool {
        let Some(first) = self.listed.front() else {
            return false;
        };
        let mut size = weight.min(GREATEST_WEIGHT);
        if first.is_expensive {
            size /= WEIGHT_OF_FIRST_SEARCH;
        }
        size = size.min(first.batch_limit.unwrap_or(size)).max(1);

        let kind = |one: &ListedErasure| (one.people, one.is_expensive, one.batch_limit);
        let alike = self
            .listed
            .iter()
            .take(size)
            .take_while(|one| kind(one) == kind(first));
        let count = alike.count();
        self.chosen = self.listed.drain(..count).collect();

        let limit = Some(count.div_ceil(SHRINK_FACTOR));
        self.chosen
            .iter_mut()
            .for_each(|one| one.batch_limit = limit);
        let ids = self.chosen.iter().map(|one| one.id.clone()).collect();
        queue::people::set_attempt(self.chosen[0].people, ids, limit);
        true
    }

    /// Runs the chosen batch. After an error, its people are tried again in smaller batches.
    fn run_chosen(&mut self) {
        let batch = std::mem::take(&mut self.chosen);
        let people = batch[0].people;
        let ids: Vec<_> = batch.iter().map(|one| one.id.clone()).collect();
        match attempt_unless_locked(|| with_search_settings(|| erase_if_due(people, ids.clone()))) {
            Ok(()) => queue::people::set_attempt(people, ids, None),
            Err(_) if batch.len() > 1 => self.listed.extend(batch),
            Err(message) => drop(self.failure.get_or_insert(message)),
        }
    }
}

fn erase_if_due(people: Oid, candidates: Vec<String>) {
    let mut ids = queue::people::lock_unless_busy(people, candidates);
    deadlines::end_due_delays(people, &ids);

    let waiting = deadlines::waiting_ids(people, &ids);
    ids.retain(|id| !waiting.contains(id));
    queued::of_people(people, ids)
        .chunk_by(|one, other| one.state == other.state)
        .for_each(search_table);
}

/// Moves or deletes the queued erasures whose table of people is no longer declared.
fn clean_up() {
    let declared = defaults::declared().into_iter();
    let declared: Vec<_> = declared.map(|people| people.table.oid).collect();
    queue::people::forget_erased_except(declared.clone());
    late_writes::stop_watching_except(declared);

    for own in queue::people::list().chunk_by(|one, other| one.people == other.people) {
        let people = own[0].people;
        if key_of(people).is_none() {
            let ids = own.iter().map(|one| one.id.clone()).collect();
            for erasure in queued::of_people(people, ids) {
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

/// Handles a queued erasure whose table of people was dropped or is no longer declared. If a
/// declared table now has that name, a deleted person's erasure moves there. If a migration has
/// lost the declaration, the erasure is kept for a new `declare_people`. Otherwise it is deleted.
fn follow_table_name(erasure: &QueuedErasure) {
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
                queue::people::move_to(erasure.people, &erasure.id, successor);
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

    queue::people::forget(erasure.people, vec![erasure.id.clone()]);
}

/// Runs one search for these people of one table, unless one of its logs is under a legal hold.
fn search_table(stored: &[QueuedErasure]) {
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
    queue::people::forget(people, ids(&returned));
    if stored.is_empty() {
        return;
    }

    let links = map::select_links(people, job::links);
    let first_search = Job::new(&links, key.clone(), Reason::Deletion);
    if first_search.find_log(LoggedTable::is_on_hold).is_some() {
        return;
    }
    let marked = marks::marked_ids(people, ids(&stored));

    if stored[0].state == ErasureState::Waiting {
        run(first_search, &stored);
        queue::people::finish(people, ids(&stored), false);
    } else {
        let (of_marked, others): (Vec<_>, Vec<_>) = stored
            .iter()
            .partition(|erasure| marked.contains(&erasure.id));
        for (group, delay) in [
            (others, None),
            (of_marked, Some(first_search.delay_of_mark())),
        ] {
            resume_unfinished(&links, &key, &group, delay);
            repeat(&links, &key, &group, delay);
        }
    }

    if !marked.is_empty() {
        late_writes::start_watching(people);
        queue::people::remember_as_erased(people, marked.into_iter().collect());
    }
}

/// Runs the job with the stored keys of these people. Returns whether it has spared a row.
fn run<'a>(mut job: Job<'a>, stored: &'a [&'a QueuedErasure]) -> bool {
    job.erasures = stored;
    let deleted = stored.iter().filter(|erasure| !erasure.row_stays);
    job.missing_ids = deleted.map(|erasure| erasure.id.clone()).collect();

    let keys = stored
        .iter()
        .flat_map(|erasure| [&erasure.parents, &erasure.shared]);
    run_again(&mut job, keys.fold(FoundKeys::default(), FoundKeys::with));
    job.has_spared_rows()
}

/// Repeats the first searches that have failed in part, or whose open questions have changed.
/// `delay_of_mark` is set for marked people. Their search includes the late writes that have waited
/// for that time, because these were examined with the same gaps.
fn resume_unfinished(
    links: &[Link],
    key: &ColumnRef,
    stored: &[&QueuedErasure],
    delay_of_mark: Option<i64>,
) {
    let questions = LazyCell::new(|| gaps::digest(key.table));
    let mut by_time = BTreeMap::<_, Vec<_>>::new();
    for erasure in stored {
        if let Some(unfinished) = &erasure.unfinished
            && (unfinished.questions.is_none() || unfinished.questions != *questions)
        {
            by_time.entry(unfinished.until).or_default().push(*erasure);
        }
    }

    for (until, erasures) in by_time {
        let mut job = Job::new(links, key.clone(), Reason::Deletion);
        match delay_of_mark.map(|delay| transaction::start() - delay) {
            Some(waited) if waited > until => job.spare_writes_since(waited),
            _ => job.discovery.until = until,
        }
        run(job, &erasures);
    }
}

/// Erases the rows that were deleted since the last search. `delay_of_mark` is set for marked people,
/// whose deleted rows wait for that time. Otherwise only shared rows wait, for `erase_after`.
fn repeat(links: &[Link], key: &ColumnRef, stored: &[&QueuedErasure], delay_of_mark: Option<i64>) {
    let starts = stored.iter().map(|erasure| erasure.since);
    let Some(last) = starts.min_by_key(|since| since.into_inner()) else {
        return;
    };

    // The search must also read the entries that the previous one has spared.
    let delay = delay_of_mark.or_else(|| deadlines::delay_of_shared_rows(links));
    let since = last.into_inner().saturating_sub(delay.unwrap_or(0));
    let reason = Reason::Repetition(since.try_into().unwrap_or(last));
    let mut job = Job::new(links, key.clone(), reason);
    match (delay_of_mark, delay) {
        (Some(delay), _) => job.spare_writes_since(transaction::start() - delay),
        (None, Some(delay)) => job.spare_shared_rows_since(transaction::start() - delay),
        (None, None) => (),
    }

    let has_spared_rows = run(job, stored);
    queue::people::finish(key.table, ids(stored), has_spared_rows);
}
