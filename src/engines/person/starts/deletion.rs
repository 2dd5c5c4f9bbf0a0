//! Erases a deleted person's values from the audit logs.
//!
//! The DELETE trigger queues the person, and reads the keys of their parent rows while these still
//! exist, such as the ids of the orders that `items` reference. The commit stores the person with a
//! deadline for `maintain()`, as it does a person who was *marked* by an UPDATE that made the option
//! `deleted_if` true. With `erase_after = 0`, and for an account, the erasure runs just before the
//! commit instead, when every cascade has written its log entries.

use super::marks;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::audit::log_copies::queue;
use crate::engines::audit::log_copies::queue::people::PersonRow;
use crate::engines::audit::log_copies::queue::state::ErasureState;
use crate::engines::audit::log_copies::waiting::{self, WaitCause};
use crate::engines::person::erasure::discovery::{Discovery, Reason};
use crate::engines::person::erasure::found::FoundKeys;
use crate::engines::person::erasure::job::{self, Job};
use crate::engines::person::erasure::queued;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::link::{Link, OpenKeys, RowState};
use crate::engines::person::map::search::{self, Person, Visit};
use crate::engines::person::map::{self, defaults};
use crate::error::{self, person as errors};
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::context::{SAFE_SEARCH_PATH, message_start, with_settings};
use crate::pg::transaction;
use crate::pg::transaction::deferred::{self, Stage};
use pgrx::pg_sys::{Oid, TimestampTz, TransactionId};
use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

/// The table from which a person was deleted, and its primary key column, such as `users.id`.
#[derive(Clone, PartialEq)]
pub struct DeletedFrom {
    pub key: ColumnRef,
    /// The table that was passed to `declare_people`, or `None` for `auth.users`.
    pub people: Option<Oid>,
}

#[derive(Clone, Copy, PartialEq)]
pub enum Removal {
    Deletion,
    /// The deleted row met the option `deleted_if`.
    DeletionOfMarked,
    Mark,
}

struct Deleted {
    subtransaction: TransactionId,
    removal: Removal,
    /// The erasure runs right after the DELETE instead of at the commit. Retention policies and
    /// scheduled account deletions need this in a security-restricted context, which cannot defer
    /// work.
    is_early: bool,
    source: DeletedFrom,
    id: String,
    /// The keys of the person's rows that child tables reference, as found at the time of the
    /// DELETE.
    values: FoundKeys,
    row_hash: Option<String>,
}

#[derive(Default)]
struct DeletedPeople {
    transaction: Option<TransactionId>,
    deleted: Vec<Deleted>,
    /// The cached links of each table of people (`None` is `auth.users`). Reading the map is slow,
    /// so the deletions and undos within one query from the client share the result, unless DDL
    /// intervenes.
    links: HashMap<(Option<Oid>, OpenKeys), Rc<[Link]>>,
    message_start: TimestampTz,
}

backend_state! {
    static QUEUE: RefCell<DeletedPeople> = RefCell::default();
}

/// Queues the erasure of a person whose row was just deleted or marked. `old` returns a column of
/// that row by name, as text.
pub fn queue_erasure(source: DeletedFrom, removal: Removal, old: impl Fn(&str) -> Option<String>) {
    let subtransaction = transaction::current_subtransaction();
    if QUEUE.with_borrow(|queue| queue.transaction != transaction::id()) {
        QUEUE.set(DeletedPeople {
            transaction: transaction::id(),
            ..DeletedPeople::default()
        });
    }

    let links = cached_links(source.people, OpenKeys::Wait);
    let Some(id) = old(&source.key.name) else {
        return;
    };
    // The deletion of an account is stored in any case, because the backup guide's job lists it.
    if links.is_empty()
        && source.people.is_some()
        && cached_links(source.people, OpenKeys::Follow).is_empty()
    {
        return;
    }

    // A marked person's rows are looked up at the deadline, because they may have new owners then.
    let values = match removal {
        Removal::Mark => FoundKeys::default(),
        Removal::Deletion | Removal::DeletionOfMarked => parent_keys(&links, &source, &id, old),
    };
    let deleted = Deleted {
        subtransaction,
        removal,
        is_early: deferred::is_finishing(Stage::Erasure),
        source,
        id,
        values,
        row_hash: None,
    };
    QUEUE.with_borrow_mut(|queue| queue.deleted.push(deleted));
    deferred::at_commit(Stage::Erasure, erase_queued);
}

/// Adds the hash of the deleted row to the erasure that [`queue_erasure`] has just queued for `id`.
pub fn add_row_hash(id: &str, hash: impl FnOnce() -> Option<String>) {
    let is_queued = |queue: &DeletedPeople| queue.deleted.last().is_some_and(|last| last.id == id);
    if QUEUE.with_borrow(is_queued) {
        let hash = hash();
        QUEUE.with_borrow_mut(|queue| queue.deleted.last_mut().map(|last| last.row_hash = hash));
    }
}

/// Queues a mark again under the person's new primary key, if this transaction has set the mark.
pub fn change_id_of_mark(source: &DeletedFrom, old_id: &str, new_id: &str) {
    let is_queued = QUEUE.with_borrow(|queue| {
        let is_mark = |one: &Deleted| one.removal == Removal::Mark && one.id == old_id;
        queue.transaction == transaction::id()
            && queue
                .deleted
                .iter()
                .any(|one| is_mark(one) && one.source == *source)
    });
    if is_queued {
        queue_erasure(source.clone(), Removal::Mark, |_| Some(new_id.to_owned()));
    }
}

/// Returns the keys of a deleted person's rows that child tables reference.
fn parent_keys(
    links: &[Link],
    source: &DeletedFrom,
    id: &str,
    old: impl Fn(&str) -> Option<String>,
) -> FoundKeys {
    let person = Person {
        ids: vec![id.to_owned()],
        ..Person::default()
    };
    let mut values = search::start(links, &person);
    let read = |visit: &Visit| {
        let link = visit.link;
        if link.column != source.key {
            // The cascade has not run yet, but is certain to delete the row. Another party's link
            // passes on only the keys of deleted rows.
            let is_parent_deleted = link.is_direct() || visit.is_below_other_party;
            let row = match link.action {
                Some(KeyAction::Cascade) if is_parent_deleted => RowState::Deleted,
                _ => RowState::Live,
            };
            return search::read_passed_keys(visit, row, &person);
        }
        let value = |key: &[String]| key.iter().map(|column| old(column)).collect();
        visit
            .keys
            .iter()
            .map(|key| Vec::from_iter::<Option<_>>(value(key)))
            .collect::<Vec<_>>()
    };

    // For `auth.users`, the trigger `audit_erase_person` is about to erase log entries that contain
    // the account's id. Search the logs of parent tables now, while an entry still shows that a
    // deleted order, and hence its items, belonged to the account.
    let logs_of_parent = |table: &Table| {
        if links.iter().any(|link| link.is_child_of(table)) {
            job::erasable_logs(table, Reason::Deletion)
        } else {
            Vec::new()
        }
    };
    let mut discovery = None;
    if source.people.is_none() {
        let in_logs = Discovery::new(links, Reason::Deletion, logs_of_parent);
        if !in_logs.tables.is_empty() {
            discovery = Some(in_logs);
        }
    }

    let mut of_others = vec![Default::default(); links.len()];
    search::descend_by_level(links, &mut values, &mut of_others, |visits| {
        let mut found: Vec<_> = visits.iter().map(read).collect();
        if let Some(discovery) = &mut discovery {
            for (found, logged) in found.iter_mut().zip(discovery.read_logs(visits)) {
                for (found, logged) in found.iter_mut().zip(logged) {
                    found.extend(logged);
                }
            }
        }
        found
    });

    FoundKeys::of(links, values).with_others(links, of_others)
}

/// Clears the cached links, because DDL or a declaration may have changed the map.
pub fn clear_link_cache() {
    QUEUE.with_borrow_mut(|queue| queue.links.clear());
}

pub fn cached_links(people: Option<Oid>, open_keys: OpenKeys) -> Rc<[Link]> {
    let known = QUEUE.with_borrow_mut(|queue| {
        if queue.message_start != message_start() {
            queue.message_start = message_start();
            queue.links.clear();
        }
        queue.links.get(&(people, open_keys)).cloned()
    });
    known.unwrap_or_else(|| {
        let links = Rc::<[Link]>::from(job::links_with(people, open_keys));
        QUEUE.with_borrow_mut(|queue| queue.links.insert((people, open_keys), links.clone()));
        links
    })
}

fn erase_queued() {
    let is_due = |one: &mut Deleted| one.is_early || !deferred::is_finishing(Stage::Erasure);
    let mut deleted =
        QUEUE.with_borrow_mut(|queue| queue.deleted.extract_if(.., is_due).collect::<Vec<_>>());
    deleted.retain(|one| !transaction::is_rolled_back(one.subtransaction));
    while let Some(source) = deleted.first().map(|one| one.source.clone()) {
        let (own, others) = deleted.into_iter().partition(|one| one.source == source);
        with_settings(&[SAFE_SEARCH_PATH], || erase(&source, own));
        deleted = others;
    }
}

fn erase(source: &DeletedFrom, mut deleted: Vec<Deleted>) {
    // Look up the primary key of the table of people again, because the transaction may have
    // renamed the column after the DELETE.
    let Some(people) = source
        .people
        .map_or(Some(source.key.clone()), defaults::key_of)
    else {
        let requested = requested_ids(source.key.table, &deleted);
        if deleted.iter().any(|one| !requested.contains(&one.id)) {
            error::raise(errors::people_gone());
        }
        return;
    };

    let marks = deleted.extract_if(.., |one| one.removal == Removal::Mark);
    let marked: Vec<_> = marks.map(|one| one.id).collect();

    // Skip the people whose id exists again. For example, an UPDATE that moves a row to another
    // partition fires the DELETE trigger too.
    let present = search::existing_ids(&people, deleted.iter().map(|one| one.id.clone()).collect());
    deleted.retain(|one| !present.contains(&one.id));

    let links = job::links(source.people);
    let mut job = Job::new(&links, people, Reason::Deletion);

    let table = source.key.table;
    if !marked.is_empty() {
        marks::start_waiting(table, marked, job.delay_of_mark());
    }
    keep_deadlines_of_marks(table, &mut deleted);
    if deleted.is_empty() {
        return;
    }

    if let Some(delay) = delay_of(source, &job) {
        let requested = requested_ids(table, &deleted);
        // A retention policy's deletions are early, and never wait.
        let may_wait = |one: &mut Deleted| !one.is_early && !requested.contains(&one.id);
        let delayed: Vec<_> = deleted.extract_if(.., may_wait).collect();
        let erased = erased_while_marked(table, &delayed);
        let mut ids = Vec::new();
        for one in delayed {
            store(table, &one.id, one.values, ErasureState::Waiting);
            if one.row_hash.is_some() {
                queued::set_row_hash(table, vec![one.id.clone()], one.row_hash);
            }
            ids.push(one.id);
        }
        // A revert cancels only the deletion. The person is then still marked, and this wait erases
        // the values that the DELETE and the revert have logged again.
        if !erased.is_empty() {
            waiting::add_marks(table, erased, delay);
        }
        waiting::add(table, ids, delay);
        if deleted.is_empty() {
            return;
        }
    }

    // If a legal hold defers the erasure, only store the people. `maintain()` erases them
    // afterwards.
    if let Some(log) = job.find_log(LoggedTable::postpones_erasure) {
        if !crate::state::has_table(queue::people::TABLE) {
            error::raise(errors::erasure_waits(&log));
        }
        for one in deleted {
            store(source.key.table, &one.id, one.values, ErasureState::Waiting);
        }
        return;
    }

    let person = Person {
        ids: deleted.iter().map(|one| one.id.clone()).collect(),
        ..Person::default()
    };
    let known = deleted
        .iter()
        .map(|one| &one.values)
        .fold(FoundKeys::default(), FoundKeys::with);

    // Store the people first, because `maintain()` also locks them before their log entries.
    for one in deleted {
        store(
            source.key.table,
            &one.id,
            one.values,
            ErasureState::Repeating,
        );
    }
    let added = job.run(&person, known.clone()).without(&known);
    job.store_keys(person.ids, added);
}

/// Returns the ids of the deleted people who were marked, and whose erasure has run.
fn erased_while_marked(people: Oid, deleted: &[Deleted]) -> Vec<String> {
    let marked = deleted
        .iter()
        .filter(|one| one.removal == Removal::DeletionOfMarked);
    queue::people::remaining_ids(people, Some(marked.map(|one| one.id.clone()).collect()))
}

fn store(people: Oid, id: &str, parents: FoundKeys, state: ErasureState) {
    queued::write(
        people,
        vec![id.to_owned()],
        parents,
        state,
        PersonRow::Deleted,
    );
}

/// Removes from `deleted` the people who were already waiting because of their mark, and stores
/// their deletion with the deadline of that mark.
fn keep_deadlines_of_marks(people: Oid, deleted: &mut Vec<Deleted>) {
    let ids = deleted.iter().map(|one| one.id.clone()).collect();
    let mut last_causes = HashMap::new();
    for wait in waiting::of_table(people, Some(ids)) {
        last_causes.insert(wait.id, wait.cause);
    }
    let has_waiting_mark = |one: &Deleted| last_causes.get(&one.id) == Some(&WaitCause::Mark);

    // The row can have lost its mark unnoticed, as when the option was reset.
    let unmarked = deleted
        .iter()
        .filter(|one| has_waiting_mark(one) && one.removal == Removal::Deletion);
    waiting::cancel_last(
        &[people],
        unmarked.map(|one| one.id.clone()).collect(),
        WaitCause::Mark,
    );

    let keeps_deadline = |one: &mut Deleted| {
        has_waiting_mark(one) && one.removal == Removal::DeletionOfMarked && !one.is_early
    };
    let mut ids = Vec::new();
    for one in deleted.extract_if(.., keeps_deadline) {
        store(people, &one.id, one.values, ErasureState::Waiting);
        ids.push(one.id);
    }
    waiting::add_with_last_deadline(people, ids);
}

/// Returns the time in microseconds for which the erasure waits, or `None` if it runs now. That of
/// an account in `auth.users` never waits, because its other triggers erase at once.
fn delay_of(source: &DeletedFrom, job: &Job) -> Option<i64> {
    let delay = job.delay_of_deletion();
    let is_account = map::accounts().is_some_and(|table| table.oid == source.key.table);
    let can_wait = source.people.is_some() && crate::state::has_table(waiting::TABLE);
    (delay > 0 && can_wait && !is_account).then_some(delay)
}

/// Returns the deleted people for whom `erase_person` was called, and whose erasure therefore does
/// not wait. A call that found no row in an earlier transaction was about a previous holder of the id.
/// For a marked person only this transaction counts, because a deadline stores the same state.
fn requested_ids(people: Oid, deleted: &[Deleted]) -> HashSet<String> {
    let marked = deleted
        .iter()
        .filter(|one| one.removal == Removal::DeletionOfMarked);
    let marked: HashSet<_> = marked.map(|one| &one.id).collect();
    let ids = deleted.iter().map(|one| one.id.clone()).collect();
    let mut stored = queued::of_people(people, ids);
    stored.retain(|erasure| {
        let is_recent = erasure.erased_at.into_inner() == transaction::start();
        let was_requested = erasure.row_stays && !marked.contains(&erasure.id);
        (was_requested || is_recent) && erasure.state != ErasureState::Waiting
    });
    stored.into_iter().map(|erasure| erasure.id).collect()
}
