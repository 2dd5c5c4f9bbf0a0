//! Notifies backend-local state of rollbacks, so that it can discard what they have undone.

use crate::pg::allocator;
use pgrx::pg_guard;
use pgrx::pg_sys::{self, SubTransactionId, SubXactEvent, XactEvent};
use std::ffi::c_void;

type Forget = Box<dyn Fn(SubTransactionId)>;

/// Returns the number of the running subtransaction. Later ones have greater numbers, and it takes
/// no transaction id.
pub fn subtransaction() -> SubTransactionId {
    // SAFETY: reads the state of the transaction.
    unsafe { pg_sys::GetCurrentSubTransactionId() }
}

/// Calls `forget` at each rollback of a subtransaction from now on, and with 0 at each end of a
/// transaction. It drops the state of the given subtransaction and of all later ones, and must not
/// call PostgreSQL, nor allocate memory.
pub fn subscribe(forget: impl Fn(SubTransactionId) + 'static) {
    let argument = Box::<Forget>::into_raw(Box::new(Box::new(forget))).cast();
    // SAFETY: the callbacks live as long as the library, which is never unloaded, and their argument
    // is never freed.
    unsafe {
        pg_sys::RegisterXactCallback(Some(transaction_event), argument);
        pg_sys::RegisterSubXactCallback(Some(subtransaction_event), argument);
    }
}

#[pg_guard]
unsafe extern "C-unwind" fn transaction_event(event: XactEvent::Type, forget: *mut c_void) {
    if matches!(
        event,
        XactEvent::XACT_EVENT_COMMIT | XactEvent::XACT_EVENT_ABORT | XactEvent::XACT_EVENT_PREPARE
    ) && !allocator::is_exiting()
    {
        // SAFETY: `subscribe` registered this argument.
        unsafe { (*forget.cast::<Forget>())(0) };
    }
}

#[pg_guard]
unsafe extern "C-unwind" fn subtransaction_event(
    event: SubXactEvent::Type,
    own: SubTransactionId,
    _parent: SubTransactionId,
    forget: *mut c_void,
) {
    if event == SubXactEvent::SUBXACT_EVENT_ABORT_SUB && !allocator::is_exiting() {
        // SAFETY: `subscribe` registered this argument.
        unsafe { (*forget.cast::<Forget>())(own) };
    }
}
