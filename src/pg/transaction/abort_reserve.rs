//! Keeps some memory in reserve for the abort of a transaction that has run out of it.
//!
//! If a transaction creates tables and then runs out of memory, as `create_benchmark()` can, its
//! abort needs memory to delete their files. If that allocation fails, PostgreSQL panics and
//! restarts the server. The reserve is never written, so it occupies only address space. The test
//! is the sweep of `pgrx-tests/deep/memory`.

use pgrx::pg_sys::{self, SubTransactionId, SubXactEvent, XactEvent};
use std::ffi::c_void;
use std::ptr::null_mut;
use std::sync::atomic::{AtomicPtr, Ordering::Relaxed};

/// `malloc` asks the kernel for 128 kB more than it needs, so a smaller reserve would be useless.
const BYTES: usize = 256 * 1024;

static RESERVE: AtomicPtr<c_void> = AtomicPtr::new(null_mut());

/// Must be called once, when the library is loaded.
pub fn register() {
    refill();
    // SAFETY: the callbacks live as long as the library, which is never unloaded. They cannot panic
    // or raise an error, so they need no guard. AbortTransaction and AbortSubTransaction call them
    // before smgrDoPendingDeletes.
    unsafe {
        pg_sys::RegisterXactCallback(Some(transaction_event), null_mut());
        pg_sys::RegisterSubXactCallback(Some(subtransaction_event), null_mut());
    }
}

/// Returns NULL on failure. Rust's allocator would end the session instead.
fn allocate() -> *mut c_void {
    // SAFETY: malloc accepts any size. `black_box` keeps the compiler from removing the call.
    std::hint::black_box(unsafe { libc::malloc(BYTES) })
}

/// Allocates the reserve again if an abort has used it, as before a failed call is repeated.
pub fn refill() {
    if RESERVE.load(Relaxed).is_null() {
        RESERVE.store(allocate(), Relaxed);
    }
}

/// Frees the reserve, unless as much memory is available without it.
pub(in crate::pg) fn make_room() {
    let mut room = allocate();
    if room.is_null() {
        room = RESERVE.swap(null_mut(), Relaxed);
    }
    // SAFETY: `room` is NULL, or a result of malloc that nothing else points to.
    unsafe { libc::free(room) };
}

extern "C-unwind" fn transaction_event(event: XactEvent::Type, _argument: *mut c_void) {
    match event {
        XactEvent::XACT_EVENT_ABORT => make_room(),
        XactEvent::XACT_EVENT_PRE_COMMIT => refill(),
        _ => (),
    }
}

extern "C-unwind" fn subtransaction_event(
    event: SubXactEvent::Type,
    _own: SubTransactionId,
    _parent: SubTransactionId,
    _argument: *mut c_void,
) {
    match event {
        SubXactEvent::SUBXACT_EVENT_ABORT_SUB => make_room(),
        SubXactEvent::SUBXACT_EVENT_START_SUB => refill(),
        _ => (),
    }
}
