//! Tells a row trigger whether its UPDATE is the second half of an upsert.
//!
//! For each row of an upsert, PostgreSQL fires BEFORE INSERT and then BEFORE UPDATE through the
//! same `FmgrInfo`. Each statement, CTE and partition has an `FmgrInfo` of its own. An UPDATE that
//! follows an INSERT within one MERGE counts as an upsert too. So does one that follows a row which
//! the same statement has moved into the partition.

use crate::error;
use pgrx::prelude::*;

#[derive(Clone, Copy, PartialEq)]
pub enum WriteKind {
    Plain,
    Upsert,
}

/// Runs `work` as the body of the trigger function whose running call is `call`. Returns the result
/// for PostgreSQL.
pub fn run_trigger(
    call: pg_sys::FunctionCallInfo,
    work: impl for<'a> FnOnce(
        &'a PgTrigger<'a>,
        WriteKind,
    ) -> Option<PgHeapTuple<'a, AllocatedByPostgres>>,
) -> pgrx::Internal {
    // SAFETY: PostgreSQL passes a valid call. `from_fcinfo` checks that it is a trigger's, whose
    // relation is locked.
    let Ok(trigger) = (unsafe { PgTrigger::from_fcinfo(&*call) }) else {
        error::raise(error::protect::not_a_trigger());
    };

    let event = trigger.event();
    let mark = if event.fired_before() && event.fired_by_insert() {
        std::ptr::dangling_mut()
    } else {
        std::ptr::null_mut()
    };
    // SAFETY: `ExecCallTriggerFunc` passes an `flinfo` of the result relation. Its `fn_extra`
    // starts as NULL and belongs to the called function. `mark` only records whether this call is a
    // BEFORE INSERT, and is never dereferenced.
    let previous = unsafe { std::mem::replace(&mut (*(*call).flinfo).fn_extra, mark) };
    let kind = if event.fired_by_update() && !previous.is_null() {
        WriteKind::Upsert
    } else {
        WriteKind::Plain
    };

    let row = work(&trigger, kind).and_then(PgHeapTuple::into_trigger_datum);
    // A trigger returns no row as a null pointer, never as SQL's NULL.
    pgrx::Internal::from(row.or(Some(pg_sys::Datum::null())))
}
