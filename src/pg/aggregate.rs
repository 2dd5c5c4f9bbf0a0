//! Keeps the state of an aggregate that is written in Rust.

use crate::error;
use crate::pg::unwinding::holders::LeakedAtExit;
use pgrx::{Internal, PgMemoryContexts, pg_sys};

/// Passes the state of the calling aggregate to `work`. The first call creates it with
/// `T::default()`. All support functions of one aggregate must use the same `T`.
pub fn with_state<T: Default>(
    mut state: Internal,
    call: pg_sys::FunctionCallInfo,
    work: impl FnOnce(&mut T),
) -> Internal {
    let mut context: pg_sys::MemoryContext = std::ptr::null_mut();
    // SAFETY: PostgreSQL passes a valid call. It gives no memory context to a call outside of an
    // aggregate.
    if unsafe { pg_sys::AggCheckCallContext(call, &mut context) } == 0 {
        error::raise(error::outside_aggregate());
    }

    // SAFETY: the context lives until the aggregate ends, and the state was made by this function:
    // SQL cannot make an argument of type internal.
    unsafe {
        PgMemoryContexts::For(context)
            .switch_to(|_| work(state.get_or_insert_default::<LeakedAtExit<T>>()));
    }
    state
}

/// Returns the state that [`with_state`] created, or `None` if the aggregate had no rows.
pub fn state<T>(state: &Internal) -> Option<&T> {
    // SAFETY: SQL cannot make an argument of type internal, so `with_state` made this state.
    unsafe { state.get::<LeakedAtExit<T>>() }.map(|state| &**state)
}
