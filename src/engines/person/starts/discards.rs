//! Refuses the calls after which waiting erasures would never run: `undeclare_people`, and the
//! removal of the option `deleted_if`. The commit fails instead of the call, because a migration may
//! declare the people or set the option again.

use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::queue;
use crate::engines::audit::log_copies::queue::state::ErasureState;
use crate::engines::audit::log_copies::waiting::{self, WaitCause};
use crate::engines::person::map::{defaults, search};
use crate::engines::person::spec::People;
use crate::error::{self, person as errors};
use crate::pg::catalog::literal_list;
use crate::pg::transaction;
use crate::pg::transaction::deferred::{self, Stage};
use pgrx::pg_sys::{Oid, TransactionId};
use std::cell::RefCell;
use std::collections::{HashMap, HashSet};

/// What a call has removed, and the transaction must restore.
#[derive(Clone, Copy, PartialEq)]
enum Removed {
    Declaration,
    Condition,
}

struct Discard {
    transaction: Option<TransactionId>,
    table: Table,
    removed: Removed,
    ids: HashSet<String>,
}

backend_state! {
    static DISCARDS: RefCell<Vec<Discard>> = RefCell::default();
}

pub fn refuse_for_marked(people: Oid) {
    refuse_at_commit(people, Removed::Condition, marked_ids(people));
}

/// Ignores deleted people whose id exists again, because the hint would erase the present holder.
pub fn refuse_for_all(people: Oid) {
    let Some(key) = defaults::key_of(people) else {
        return;
    };
    let mut ids = waiting_ids(people);
    let present = search::existing_ids(&key, ids.clone());
    ids.retain(|id| !present.contains(id));
    ids.extend(marked_ids(people));
    refuse_at_commit(people, Removed::Declaration, ids);
}

fn waiting_ids(people: Oid) -> Vec<String> {
    let mut queued = queue::people::list();
    queued.retain(|one| one.people == people && one.state == ErasureState::Waiting);
    queued.into_iter().map(|one| one.id).collect()
}

/// Returns the people whose last wait is that of a mark.
fn marked_ids(people: Oid) -> Vec<String> {
    let waits = waiting::of_table(people, None).into_iter();
    let mut last_causes: HashMap<_, _> = waits.map(|wait| (wait.id, wait.cause)).collect();
    last_causes.retain(|_, cause| *cause == WaitCause::Mark);
    last_causes.into_keys().collect()
}

fn refuse_at_commit(people: Oid, removed: Removed, ids: Vec<String>) {
    if ids.is_empty() {
        return;
    }
    let discard = Discard {
        transaction: transaction::id(),
        table: Table::existing(people),
        removed,
        ids: ids.into_iter().collect(),
    };
    DISCARDS.with_borrow_mut(|all| all.push(discard));
    deferred::at_commit(Stage::DiscardedErasures, || {
        DISCARDS.take().iter().for_each(refuse)
    });
}

/// Raises 55000 unless the transaction has restored what it removed, or erased the waiting people.
fn refuse(discard: &Discard) {
    let table = &discard.table;
    let mut successors = [table.oid].into_iter().chain(table.name.find_table());
    let is_restored = successors.any(|successor| {
        let declared = store::read::<People>(successor);
        declared.is_some_and(|people| {
            discard.removed == Removed::Declaration || people.deleted_if.is_some()
        })
    });
    if is_restored || discard.transaction != transaction::id() {
        return;
    }

    let mut ids = waiting_ids(table.oid);
    ids.retain(|id| discard.ids.contains(id));
    if !ids.is_empty() {
        let call = format!(
            "erase_person({}, id) FROM unnest(ARRAY[{}]) AS id",
            table.literal(),
            literal_list(&ids)
        );
        error::raise(errors::erasures_are_waiting(
            &table.name.to_string(),
            ids.len(),
            &call,
        ));
    }
}
