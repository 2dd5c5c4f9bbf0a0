//! Makes each write on a standby fail with 25006.
//!
//! Some of our writes acquire a transaction id before they run any statement, and PostgreSQL refuses that during recovery with an
//! internal error. The linker routes the call here, as [`crate::pg::unwinding`] describes.

use pgrx::pg_sys::TransactionId;
use std::ffi::c_char;

unsafe extern "C-unwind" {
    fn __real_GetCurrentTransactionId() -> TransactionId;
    fn PreventCommandDuringRecovery(command: *const c_char);
}

#[unsafe(export_name = "__wrap_GetCurrentTransactionId")]
unsafe extern "C-unwind" fn current_transaction_id() -> TransactionId {
    // SAFETY: the name is NUL-terminated. An ERROR may jump over this frame, which owns nothing.
    unsafe {
        PreventCommandDuringRecovery(c"a function of community_core that writes".as_ptr());
        __real_GetCurrentTransactionId()
    }
}
