//! Runs statements with the latest snapshot. Under REPEATABLE READ and SERIALIZABLE, the transaction's own snapshot is
//! older than the lock that it just took.

use crate::error;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys;
use pgrx::prelude::*;
use std::cell::Cell;
use std::ffi::CString;
use std::ptr;

/// Checks whether this transaction keeps one snapshot until its end.
pub fn is_needed() -> bool {
    // SAFETY: reads the isolation level of this backend.
    unsafe { pg_sys::XactIsoLevel >= pg_sys::XACT_REPEATABLE_READ as i32 }
}

backend_state! {
    static IS_ACTIVE: Cell<bool> = const { Cell::new(false) };
}

/// Runs `work`, which only reads, under the latest snapshot. PostgreSQL reads its own catalog in this way.
pub fn reading<T>(work: impl FnOnce() -> T) -> T {
    #[inline(never)]
    fn push() {
        // SAFETY: a transaction is running. After an ERROR its abort pops the snapshot.
        unsafe { pg_sys::PushActiveSnapshot(pg_sys::GetLatestSnapshot()) }
    }
    #[inline(never)]
    fn pop() {
        // SAFETY: `work` has popped every snapshot that it pushed.
        unsafe { pg_sys::PopActiveSnapshot() }
    }
    push();
    let result = keeping_active(work);
    pop();
    result
}

/// Runs `work`, which only reads, under the active snapshot. In a trigger, that shows the rows before its statement.
pub fn keeping_active<T>(work: impl FnOnce() -> T) -> T {
    let _restore = scopeguard::guard(IS_ACTIVE.replace(true), |before| IS_ACTIVE.set(before));
    work()
}

/// Checks whether [`keeping_active`] is running.
pub fn is_active() -> bool {
    IS_ACTIVE.get()
}

/// Runs one statement under the latest snapshot.
pub fn run(sql: &str) {
    Spi::connect_mut(|_| execute(sql, &[]));
}

/// Runs one statement under the latest snapshot, in the current SPI connection, and returns how many rows it processed.
pub fn execute(sql: &str, arguments: &[DatumWithOid]) -> usize {
    let text = CString::new(sql).unwrap_or_default();
    let mut types: Vec<_> = arguments.iter().map(DatumWithOid::oid).collect();
    let (mut values, mut nulls) = (Vec::new(), Vec::new());
    for argument in arguments {
        let datum = argument.datum().map(|datum| datum.sans_lifetime());
        values.push(datum.unwrap_or(pg_sys::Datum::null()));
        nulls.push(if datum.is_some() { b' ' } else { b'n' } as std::ffi::c_char);
    }
    // SAFETY: SPI is connected, and its connection frees the plan. The three arrays have one length.
    let (result, rows) = unsafe {
        let plan = pg_sys::SPI_prepare(text.as_ptr(), types.len() as i32, types.as_mut_ptr());
        let result = pg_sys::SPI_execute_snapshot(
            plan,
            values.as_mut_ptr(),
            nulls.as_ptr(),
            pg_sys::GetLatestSnapshot(),
            ptr::null_mut(),
            false,
            true,
            0,
        );
        (result, pg_sys::SPI_processed as usize)
    };
    Spi::check_status(result).unwrap_or_else(|failure| error::spi(failure));
    rows
}
