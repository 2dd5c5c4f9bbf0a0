//! Reports which subtransactions were rolled back, and runs work right before the transaction commits.

use pgrx::pg_sys::{self, TransactionId};
use pgrx::{PgMemoryContexts, PgXactCallbackEvent, register_xact_callback};

/// Returns the subtransaction that is writing: the one of the innermost savepoint.
pub fn current() -> TransactionId {
    // SAFETY: gives the running transaction an id if it has none.
    unsafe { pg_sys::GetCurrentTransactionId() }
}

/// Checks whether a subtransaction was rolled back, alone or together with one around it.
pub fn is_rolled_back(subtransaction: TransactionId) -> bool {
    // SAFETY: reads the commit log; every id that `current` returned is in it.
    unsafe { pg_sys::TransactionIdDidAbort(subtransaction) }
}

/// Returns the id of the running transaction if it has written something.
pub fn id() -> Option<TransactionId> {
    // SAFETY: reads the state of the transaction.
    let id = unsafe { pg_sys::GetTopTransactionIdIfAny() };
    (id != pg_sys::InvalidTransactionId).then_some(id)
}

/// Returns `now()`.
pub fn start() -> pg_sys::TimestampTz {
    // SAFETY: reads the state of the transaction.
    unsafe { pg_sys::GetCurrentTransactionStartTimestamp() }
}

/// Runs `work` right before the running transaction commits or is prepared, after every deferred trigger.
pub fn before_commit(work: fn()) {
    let run = move || {
        // SAFETY: the transaction still runs, so it can take a snapshot, and its memory outlives the call. Memory that
        // was current before may belong to a procedure that commits many times.
        unsafe {
            pg_sys::PushActiveSnapshot(pg_sys::GetTransactionSnapshot());
            PgMemoryContexts::TopTransactionContext.switch_to(|_| work());
            pg_sys::PopActiveSnapshot();
        }
    };
    register_xact_callback(PgXactCallbackEvent::PreCommit, run);
    register_xact_callback(PgXactCallbackEvent::PrePrepare, run);
}
