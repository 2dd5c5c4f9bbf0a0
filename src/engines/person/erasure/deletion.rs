//! Erases the rows of a deleted person from erasable recordings.
//!
//! The deletion notes the person, and reads the keys of the person's parent rows while they exist. The work is done right
//! before the commit, when every cascade has written its entries. It finds rows in the log, so it also reaches those
//! that were deleted earlier, as by an ORM that deletes the children first.

use super::discovery::{Discovery, Reason};
use super::found::FoundKeys;
use super::job::{self, Job};
use super::pending::{self, PendingKind};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::person::map::case::ErasureScope;
use crate::engines::person::map::defaults;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{self, Person, Visit};
use crate::error::person as errors;
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::context::{SAFE_SEARCH_PATH, message_start, with_settings};
use crate::pg::transaction;
use crate::pg::transaction::deferred::{self, Stage};
use pgrx::pg_sys::{Oid, TimestampTz, TransactionId};
use std::cell::RefCell;
use std::collections::HashMap;
use std::rc::Rc;

/// The table from which a person was deleted.
#[derive(Clone, PartialEq)]
pub struct DeletedFrom {
    pub key: ColumnRef,
    /// The declared table of people, or `None` for the accounts.
    pub people: Option<Oid>,
}

struct Deleted {
    subtransaction: TransactionId,
    /// An engine deleted the person in a restricted context, and erases right after its DELETE.
    is_early: bool,
    source: DeletedFrom,
    id: String,
    /// The keys of the parent rows, as far as the tables showed them.
    values: FoundKeys,
}

#[derive(Default)]
struct DeletedPeople {
    transaction: Option<TransactionId>,
    deleted: Vec<Deleted>,
    /// Reading the map is slow, so the statements of one client message share the result.
    links: HashMap<Option<Oid>, Rc<[Link]>>,
    message_start: TimestampTz,
}

backend_state! {
    static QUEUE: RefCell<DeletedPeople> = RefCell::default();
}

/// Notes a person whose row was just deleted. `old` returns a column of that row.
pub fn queue_erasure(source: DeletedFrom, old: impl Fn(&str) -> Option<String>) {
    let subtransaction = transaction::current_subtransaction();
    if QUEUE.with_borrow(|queue| queue.transaction != transaction::id()) {
        QUEUE.set(DeletedPeople {
            transaction: transaction::id(),
            ..DeletedPeople::default()
        });
    }
    let links = cached_links(source.people);
    let Some(id) = old(&source.key.name) else {
        return;
    };
    if links.is_empty() {
        return;
    }
    let person = Person {
        ids: vec![id.clone()],
        ..Person::default()
    };
    let mut values = search::start(&links, &person);
    let read = |visit: &Visit| {
        // Such a row outlives the person with its entries, and so do its children.
        if visit.link.action == Some(KeyAction::Reset)
            && visit.link.erasure_scope() == ErasureScope::Deleted
        {
            return Vec::new();
        }
        if visit.link.column != source.key {
            return search::read_table(visit, &person);
        }
        let value = |key: &[String]| key.iter().map(|column| old(column)).collect();
        visit
            .keys
            .iter()
            .map(|key| Vec::from_iter::<Option<_>>(value(key)))
            .collect::<Vec<_>>()
    };
    // The audit engine is about to erase the entries that name an account, and they lead to the rows behind them.
    let logs_of_parent = |table: &Table| {
        if links.iter().any(|link| link.is_child_of(table)) {
            job::erasable_logs(table, Reason::Deletion)
        } else {
            Vec::new()
        }
    };
    let mut discovery = None;
    if source.people.is_none() {
        let in_logs = Discovery::new(&links, Reason::Deletion, logs_of_parent);
        if !in_logs.tables.is_empty() {
            discovery = Some(in_logs);
        }
    }
    search::descend_by_level(&links, &mut values, |visits| {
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
    let values = FoundKeys::of(&links, values);
    let deleted = Deleted {
        subtransaction,
        is_early: deferred::is_finishing(Stage::Erasure),
        source,
        id,
        values,
    };
    QUEUE.with_borrow_mut(|queue| queue.deleted.push(deleted));
    deferred::at_commit(Stage::Erasure, erase_queued);
}

/// Drops the cached links, because a statement may have changed the map.
pub fn clear_link_cache() {
    QUEUE.with_borrow_mut(|queue| queue.links.clear());
}

fn cached_links(people: Option<Oid>) -> Rc<[Link]> {
    let known = QUEUE.with_borrow_mut(|queue| {
        if queue.message_start != message_start() {
            queue.message_start = message_start();
            queue.links.clear();
        }
        queue.links.get(&people).cloned()
    });
    known.unwrap_or_else(|| {
        let links = Rc::<[Link]>::from(job::links(people));
        QUEUE.with_borrow_mut(|queue| queue.links.insert(people, links.clone()));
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
    // A later statement of the transaction may have renamed the key.
    let Some(people) = source
        .people
        .map_or(Some(source.key.clone()), defaults::key_of)
    else {
        return errors::people_gone().report(pgrx::PgLogLevel::WARNING);
    };
    // An id has a row again after an UPDATE that moved it to another partition.
    let present = search::existing_ids(&people, deleted.iter().map(|one| one.id.clone()).collect());
    deleted.retain(|one| !present.contains(&one.id));
    let links = job::links(source.people);
    let mut job = Job::new(&links, people, Reason::Deletion);
    if let Some(log) = job.find_log(LoggedTable::defers_erasure) {
        if !pending::exists() {
            crate::error::raise(errors::erasure_waits(&log));
        }
        for one in deleted {
            pending::write(source.key.table, &one.id, one.values, PendingKind::Waiting);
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
    let added = job.run(&person, known.clone()).without(&known);
    for one in deleted {
        pending::write(source.key.table, &one.id, one.values, PendingKind::Deleted);
    }
    pending::add(source.key.table, person.ids, added);
}
