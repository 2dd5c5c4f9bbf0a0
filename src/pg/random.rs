//! Returns cryptographically strong random bytes. They are generated in batches, because each call
//! of `pg_strong_random` costs a microsecond.

use pgrx::pg_sys;
use std::cell::RefCell;

backend_state! {
    /// The remainder of the last batch. Only backends fill it, and they do not fork, so no two
    /// processes have the same bytes.
    static UNUSED: RefCell<Vec<[u8; 16]>> = const { RefCell::new(Vec::new()) };
}

/// Returns 16 bytes that no other call returns.
pub fn bytes() -> [u8; 16] {
    UNUSED.with_borrow_mut(|unused| {
        if unused.is_empty() {
            let mut drawn = [[0; 16]; 256];
            // SAFETY: fills the array, whose size it gets.
            if unsafe { pg_sys::pg_strong_random(drawn.as_mut_ptr().cast(), size_of_val(&drawn)) } {
                unused.extend(drawn);
            }
        }
        unused
            .pop()
            .unwrap_or_else(|| uuid::Uuid::new_v4().into_bytes())
    })
}
