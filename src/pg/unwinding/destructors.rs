//! Skips the calls that destructors make to PostgreSQL while the thread unwinds. The abort releases
//! all of this.
//!
//! An ERROR can leave another resource owner or SPI connection current, as a wait for a sequence
//! does. Closing a relation then raises a second ERROR, and a panic in a destructor aborts the
//! backend.
//!
//! This is needed until pgrx skips these calls itself. The test is
//! `a_cancelled_wait_of_an_engine_ends_its_statement_only`.

use pgrx::pg_sys::{self, LOCKMODE, Portal, Relation, TupleDesc};
use std::ffi::{c_int, c_void};

macro_rules! skipped_while_unwinding {
    ($($name:ident($($argument:ident: $type:ty),*) $(-> $result:ty = $skipped:expr)?;)*) => {$(
        const _: () = {
            unsafe extern "C-unwind" {
                #[link_name = concat!("__real_", stringify!($name))]
                fn real($($argument: $type),*) $(-> $result)?;
            }

            // SAFETY: only the linker uses this name.
            #[unsafe(export_name = concat!("__wrap_", stringify!($name)))]
            unsafe extern "C-unwind" fn wrapper($($argument: $type),*) $(-> $result)? {
                if std::thread::panicking() {
                    return $($skipped)?;
                }
                // SAFETY: the caller meant to call this function. An ERROR may jump over this
                // frame, which owns nothing.
                unsafe { real($($argument),*) }
            }
        };
    )*};
}

skipped_while_unwinding! {
    relation_close(relation: Relation, lock: LOCKMODE);
    RelationClose(relation: Relation);
    DecrTupleDescRefCount(columns: TupleDesc);
    FreeExecutorState(state: *mut pg_sys::EState);
    MemoryContextDelete(memory: pg_sys::MemoryContext);
    SPI_cursor_close(portal: Portal);
    SPI_finish() -> c_int = pg_sys::SPI_OK_FINISH as c_int;
    pfree(memory: *mut c_void);
}
