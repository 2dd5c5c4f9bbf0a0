//! Erases the rows of a deleted person from erasable recordings.
//!
//! The deletion notes the person, and reads the keys of the person's parent rows while they exist. The work is done right
//! before the commit, when every cascade has written its entries. It finds rows in the log, so it also reaches those
//! that were deleted earlier, as by an ORM that deletes the children first.

use super::discovery::{Discovery, Reason};
use super::found::FoundKeys;
use super::job::{self, Job};
use super::notes::{self, NoteKind};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::person::map::case::Takes;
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
    by: TransactionId,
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
    static NOTED: RefCell<DeletedPeople> = RefCell::default();
}

/// Notes a person whose row was just deleted. `old` returns a column of that row.
pub fn note(source: DeletedFrom, old: impl Fn(&str) -> Option<String>) {
    let by = transaction::current_subtransaction();
    if NOTED.with_borrow(|noted| noted.transaction != transaction::id()) {
        NOTED.set(DeletedPeople {
            transaction: transaction::id(),
            ..DeletedPeople::default()
        });
    }
    let links = cached_links(source.people);
    let Some(id) = old(&source.key.name).filter(|_| !links.is_empty()) else {
        return;
    };
    let person = Person {
        ids: vec![id.clone()],
        ..Person::default()
    };
    let mut values = search::start(&links, &person);
    let read = |visit: &Visit| {
        // Such a row outlives the person with its entries, and so do its children.
        if visit.link.action == Some(KeyAction::Reset) && visit.link.takes() == Takes::Deleted {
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
    let discovery = source
        .people
        .is_none()
        .then(|| Discovery::new(&links, Reason::Deletion, logs_of_parent));
    let mut discovery = discovery.filter(|discovery| !discovery.tables.is_empty());
    search::descend_by_level(&links, &mut values, |visits| {
        let mut found: Vec<_> = visits.iter().map(read).collect();
        let logged = discovery
            .iter_mut()
            .flat_map(|discovery| discovery.read_logs(visits));
        for (found, logged) in found.iter_mut().zip(logged) {
            found
                .iter_mut()
                .zip(logged)
                .for_each(|(found, logged)| found.extend(logged));
        }
        found
    });
    let values = FoundKeys::of(&links, values);
    let deleted = Deleted {
        by,
        is_early: deferred::is_finishing(Stage::Erasure),
        source,
        id,
        values,
    };
    NOTED.with_borrow_mut(|noted| noted.deleted.push(deleted));
    deferred::at_commit(Stage::Erasure, erase_noted);
}

/// Drops the cached links, because a statement may have changed the map.
pub fn forget_links() {
    NOTED.with_borrow_mut(|noted| noted.links.clear());
}

fn cached_links(people: Option<Oid>) -> Rc<[Link]> {
    let known = NOTED.with_borrow_mut(|noted| {
        if noted.message_start != message_start() {
            noted.message_start = message_start();
            noted.links.clear();
        }
        noted.links.get(&people).cloned()
    });
    known.unwrap_or_else(|| {
        let links = Rc::<[Link]>::from(job::links(people));
        NOTED.with_borrow_mut(|noted| noted.links.insert(people, links.clone()));
        links
    })
}

fn erase_noted() {
    let is_due = |one: &mut Deleted| one.is_early || !deferred::is_finishing(Stage::Erasure);
    let mut deleted =
        NOTED.with_borrow_mut(|noted| noted.deleted.extract_if(.., is_due).collect::<Vec<_>>());
    deleted.retain(|one| !transaction::is_rolled_back(one.by));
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
    let present = search::present(&people, deleted.iter().map(|one| one.id.clone()).collect());
    deleted.retain(|one| !present.contains(&one.id));
    let links = job::links(source.people);
    let mut job = Job::new(&links, people, Reason::Deletion);
    if let Some(log) = job.log_that(LoggedTable::defers_erasure) {
        if !notes::exists() {
            crate::error::raise(errors::erasure_waits(&log));
        }
        for one in deleted {
            notes::write(source.key.table, &one.id, one.values, NoteKind::Waiting);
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
        notes::write(source.key.table, &one.id, one.values, NoteKind::Deleted);
    }
    notes::add(source.key.table, person.ids, added);
}
