//! Values whose destructor is skipped when running it could restart the server.

use crate::pg::allocator;
use std::mem::ManuallyDrop;
use std::ops::{Deref, DerefMut};

/// Holds a resource that the abort of a transaction releases, such as an open relation, and leaves
/// it to the abort while an ERROR unwinds the thread.
///
/// An ERROR can leave another resource owner current, as a wait for a sequence does. Closing a
/// relation then raises a second ERROR, and a panic in a destructor aborts the backend. The test is
/// `a_cancelled_wait_of_an_engine_ends_its_statement_only`.
pub type LeftToAbort<T> = Holder<T, false>;

/// Holds a Rust value that is dropped with a memory context, such as the state of an aggregate, and
/// leaks it when the backend exits. An allocation for the value may just have failed, so that it is
/// still borrowed and half changed. See [`allocator`].
pub type LeakedAtExit<T> = Holder<T, true>;

#[derive(Default)]
pub struct Holder<T, const AT_EXIT: bool>(ManuallyDrop<T>);

impl<T, const AT_EXIT: bool> Holder<T, AT_EXIT> {
    pub fn new(value: T) -> Self {
        Holder(ManuallyDrop::new(value))
    }
}

impl<T, const AT_EXIT: bool> Deref for Holder<T, AT_EXIT> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T, const AT_EXIT: bool> DerefMut for Holder<T, AT_EXIT> {
    fn deref_mut(&mut self) -> &mut T {
        &mut self.0
    }
}

impl<T, const AT_EXIT: bool> Drop for Holder<T, AT_EXIT> {
    #[inline]
    fn drop(&mut self) {
        let is_skipped = if AT_EXIT {
            allocator::is_exiting()
        } else {
            std::thread::panicking()
        };
        if !is_skipped {
            // SAFETY: nothing uses the value after the holder's destructor.
            unsafe { ManuallyDrop::drop(&mut self.0) }
        }
    }
}
