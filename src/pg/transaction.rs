//! Reports which subtransactions were rolled back, and runs work right before the transaction commits.

use pgrx::pg_sys::{self, TransactionId};
use pgrx::{PgMemoryContexts, PgXactCallbackEvent, register_xact_callback};
use std::cell::RefCell;
use std::collections::VecDeque;

/// Returns the subtransaction that is writing: the one of the innermost savepoint.
pub fn current() -> TransactionId {
    // SAFETY: gives the running transaction an id if it has none.
    unsafe { pg_sys::GetCurrentTransactionId() }
}

/// Checks whether a subtransaction was rolled back, alone or together with one around it.
pub fn is_rolled_back(subtransaction: TransactionId) -> bool {
    // SAFETY: reads the commit log; every id that `current` returned is in it.
    Some(subtransaction) != id() && unsafe { pg_sys::TransactionIdDidAbort(subtransaction) }
}

/// Returns the id of the running transaction if it has written something.
pub fn id() -> Option<TransactionId> {
    // SAFETY: reads the state of the transaction.
    let id = unsafe { pg_sys::GetTopTransactionIdIfAny() };
    (id != pg_sys::InvalidTransactionId).then_some(id)
}

/// Checks whether an id belongs to the running transaction, or to a subtransaction that it has not rolled back.
pub fn is_own(id: TransactionId) -> bool {
    // SAFETY: reads the state of the transaction; any id is acceptable.
    unsafe { pg_sys::TransactionIdIsCurrentTransactionId(id) }
}

/// Returns `now()`.
pub fn start() -> pg_sys::TimestampTz {
    // SAFETY: reads the state of the transaction.
    unsafe { pg_sys::GetCurrentTransactionStartTimestamp() }
}

thread_local! {
    /// The work that is left before the commit; `None` while no callback is registered.
    static WAITING: RefCell<Option<VecDeque<fn()>>> = const { RefCell::new(None) };
}

/// Runs `work` right before the running transaction commits or is prepared, after every deferred trigger. `work` may call
/// this function again, as a recount does that writes an audit log.
pub fn before_commit(work: fn()) {
    if WAITING.with_borrow(Option::is_none) {
        register_xact_callback(PgXactCallbackEvent::PreCommit, run_waiting);
        register_xact_callback(PgXactCallbackEvent::PrePrepare, run_waiting);
        register_xact_callback(PgXactCallbackEvent::Abort, || {
            // At the process's exit, thread-local values may be gone.
            let _ = WAITING.try_with(RefCell::take);
        });
    }
    WAITING.with_borrow_mut(|waiting| waiting.get_or_insert_default().push_back(work));
}

/// As [`before_commit`], ahead of the work that is waiting. It is for work that writes the application's tables.
pub fn first_before_commit(work: fn()) {
    before_commit(work);
    WAITING.with_borrow_mut(|waiting| waiting.get_or_insert_default().rotate_right(1));
}

fn run_waiting() {
    while let Some(work) = WAITING.with_borrow_mut(|waiting| waiting.as_mut()?.pop_front()) {
        // SAFETY: the transaction still runs, so it can take a snapshot, and its memory outlives the call. Memory that
        // was current before may belong to a procedure that commits many times.
        unsafe {
            pg_sys::PushActiveSnapshot(pg_sys::GetTransactionSnapshot());
            PgMemoryContexts::TopTransactionContext.switch_to(|_| work());
            pg_sys::PopActiveSnapshot();
        }
    }
    WAITING.take();
}
