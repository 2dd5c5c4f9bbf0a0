//! Recounts figures.
//!
//! A recount includes rows whose triggers have not run yet, such as those of an UPDATE that cascades from a parent's
//! new key. Adding them again would count them twice. So after a recount, triggers recount too, until the client sends
//! its next message.

use super::group::Group;
use crate::error::{self, counter as errors};
use crate::pg::context::message_start;
use crate::pg::latest_snapshot;
use crate::pg::statement::Statement;
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use pgrx::spi::SpiClient;
use std::cell::Cell;

thread_local! {
    /// The start of the client's message in which figures were last counted.
    static COUNTED: Cell<i64> = const { Cell::new(0) };
}

/// Notes that figures were counted, so that triggers that have yet to run count too.
pub fn counted() {
    COUNTED.set(message_start());
}

pub fn was_counted() -> bool {
    COUNTED.get() == message_start()
}

/// Sets wrong figures right, of at most so many parents, and returns of how many.
pub fn correct_all(client: &mut SpiClient, group: &Group, at_most: Option<i64>) -> i64 {
    let lock = Statement::new(group.lock_wrong(), &[pg_sys::INT8OID]);
    let mut places: Option<Vec<String>> = None;
    lock.each(client, &[at_most.into()], |row| places = row.get(1));
    let Some(places) = places else {
        return 0;
    };
    counted();
    let correct = group.correct(&group.parents_at());
    Statement::new(correct, &[pg_sys::TEXTARRAYOID]).execute(client, &[places.into()]) as i64
}

/// Raises 40001 if children of some parents were committed that this transaction does not see.
pub fn require_latest(group: &Group, parents: &str, key: &[DatumWithOid]) {
    if latest_snapshot::is_needed() && latest_snapshot::execute(&group.wrong(parents), key) > 0 {
        error::raise(errors::children_are_newer(&group.child));
    }
}
