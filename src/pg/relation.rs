//! An open table, view or index.

#![allow(
    clippy::disallowed_types,
    reason = "this is the only use of PgRelation"
)]

use crate::pg::unwinding::holders::LeftToAbort;
use pgrx::{PgRelation, pg_sys};
use std::ops::Deref;

/// A `PgRelation` that is closed when it is dropped, but not while an ERROR unwinds the thread.
pub struct OpenRelation(LeftToAbort<PgRelation>);

impl OpenRelation {
    /// Borrows a relation that PostgreSQL has opened, and never closes it.
    ///
    /// # Safety
    /// The relation stays open as long as the result is used.
    pub(super) unsafe fn from_pg(relation: pg_sys::Relation) -> OpenRelation {
        // SAFETY: the caller guarantees that the relation is open.
        OpenRelation(LeftToAbort::new(unsafe { PgRelation::from_pg(relation) }))
    }

    /// Opens a relation without locking it.
    ///
    /// # Safety
    /// The relation exists, and this transaction holds a lock on it.
    pub(super) unsafe fn open(oid: pg_sys::Oid) -> OpenRelation {
        // SAFETY: the caller guarantees the lock.
        OpenRelation(LeftToAbort::new(unsafe { PgRelation::open(oid) }))
    }

    /// Opens a relation, and holds `lock` until the result is dropped.
    pub(super) fn with_lock(oid: pg_sys::Oid, lock: pg_sys::LOCKMODE) -> OpenRelation {
        // SAFETY: relation_open raises an ordinary ERROR if the relation does not exist.
        OpenRelation(LeftToAbort::new(unsafe {
            PgRelation::with_lock(oid, lock)
        }))
    }

    /// Opens each index of the table. pgrx's method of this name would return its own type.
    pub fn indices(&self, lock: pg_sys::LOCKMODE) -> impl Iterator<Item = OpenRelation> + use<> {
        // SAFETY: the relation is open. The result is a new list of OIDs.
        let indexes: Vec<_> = unsafe {
            let list = pg_sys::RelationGetIndexList(self.as_ptr());
            pgrx::PgList::<()>::from_pg(list).iter_oid().collect()
        };
        let open = move |index| OpenRelation::with_lock(index, lock);
        indexes.into_iter().map(open)
    }
}

impl Clone for OpenRelation {
    fn clone(&self) -> OpenRelation {
        OpenRelation::with_lock(self.oid(), pg_sys::AccessShareLock as pg_sys::LOCKMODE)
    }
}

impl Deref for OpenRelation {
    type Target = PgRelation;

    fn deref(&self) -> &PgRelation {
        &self.0
    }
}
