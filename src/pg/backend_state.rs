//! State that lasts as long as the backend, and is never dropped.
//!
//! Rust drops thread-local values at the process's exit, in any order and after PostgreSQL has shut
//! the backend down. A destructor that fails there aborts the process, and the postmaster then
//! restarts the whole server. So all such state is declared with [`backend_state!`], and
//! `clippy.toml` forbids `thread_local!`.

use std::cell::{Cell, OnceCell, RefCell};

/// Declares statics of the type [`BackendState`], in the syntax of `thread_local!`.
macro_rules! backend_state {
    ($($(#[$note:meta])* static $name:ident: $type:ty = $value:expr;)+) => {$(
        $(#[$note])*
        static $name: $crate::pg::backend_state::BackendState<$type> =
            $crate::pg::backend_state::BackendState::new(|| $value);
    )+};
}

/// A value that is created at its first use. Its methods are those of [`std::thread::LocalKey`].
pub struct BackendState<T> {
    value: OnceCell<T>,
    create: fn() -> T,
}

// SAFETY: a backend has one thread, and this crate starts no other. Unit tests have several, so
// `with` refuses them.
unsafe impl<T> Sync for BackendState<T> {}

impl<T> BackendState<T> {
    pub const fn new(create: fn() -> T) -> Self {
        BackendState {
            value: OnceCell::new(),
            create,
        }
    }

    #[inline]
    pub fn with<R>(&self, work: impl FnOnce(&T) -> R) -> R {
        if cfg!(test) {
            panic!("a unit test has no backend");
        }
        work(self.value.get_or_init(self.create))
    }
}

impl<T> BackendState<Cell<T>> {
    #[inline]
    pub fn get(&self) -> T
    where
        T: Copy,
    {
        self.with(Cell::get)
    }

    #[inline]
    pub fn set(&self, value: T) {
        self.replace(value);
    }

    #[inline]
    pub fn replace(&self, value: T) -> T {
        self.with(|cell| cell.replace(value))
    }

    #[inline]
    pub fn take(&self) -> T
    where
        T: Default,
    {
        self.with(Cell::take)
    }
}

impl<T> BackendState<RefCell<T>> {
    #[inline]
    pub fn with_borrow<R>(&self, work: impl FnOnce(&T) -> R) -> R {
        self.with(|cell| work(&cell.borrow()))
    }

    #[inline]
    pub fn with_borrow_mut<R>(&self, work: impl FnOnce(&mut T) -> R) -> R {
        self.with(|cell| work(&mut cell.borrow_mut()))
    }

    #[inline]
    pub fn set(&self, value: T) {
        self.replace(value);
    }

    #[inline]
    pub fn replace(&self, value: T) -> T {
        self.with(|cell| cell.replace(value))
    }

    #[inline]
    pub fn take(&self) -> T
    where
        T: Default,
    {
        self.with(RefCell::take)
    }
}
