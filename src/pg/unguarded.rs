//! Functions of PostgreSQL that raise no ERROR, without pgrx's guard. The guard costs more than
//! each of them, and a trigger calls them dozens of times. A function belongs here only if it
//! neither allocates nor reports, in any version.
//!
//! `make check-deep` tests these calls.

use pgrx::pg_sys::{
    MemoryContext, Oid, TimestampTz, TransactionId, TupleTableSlot, Tuplestorestate, pg_tz,
};
use std::ffi::{c_char, c_int};

// SAFETY: these are the declarations of PostgreSQL 15 to 19.
unsafe extern "C" {
    pub fn ExecStoreVirtualTuple(slot: *mut TupleTableSlot) -> *mut TupleTableSlot;
    pub fn GetCurrentTimestamp() -> TimestampTz;
    pub fn GetCurrentTransactionIdIfAny() -> TransactionId;
    pub fn GetCurrentTransactionStartTimestamp() -> TimestampTz;
    pub fn GetDatabaseEncoding() -> c_int;
    pub fn GetOuterUserId() -> Oid;
    pub fn GetSessionUserId() -> Oid;
    pub fn GetTopTransactionIdIfAny() -> TransactionId;
    pub fn GetUserId() -> Oid;
    pub fn GetUserIdAndSecContext(user: *mut Oid, flags: *mut c_int);
    pub fn InNoForceRLSOperation() -> bool;
    pub fn MemoryContextSetParent(memory: MemoryContext, parent: MemoryContext);
    pub fn SetUserIdAndSecContext(user: Oid, flags: c_int);
    pub fn pg_get_client_encoding() -> c_int;
    pub fn pg_get_timezone_name(zone: *mut pg_tz) -> *const c_char;
    pub fn tuplestore_tuple_count(rows: *mut Tuplestorestate) -> i64;
}
