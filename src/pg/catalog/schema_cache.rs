//! Per-backend cache of one value that describes all tables of the database, such as the list of
//! their foreign keys. Without it, undoing or deleting one row would take longer with each unrelated
//! table. Any DDL discards the value, and so does its rollback.

use super::invalidation;
use super::trigger_cache::{Cacheable, TriggerCache};
use pgrx::pg_sys::Oid;

struct OfAllTables<T>(T);

impl<T> Cacheable for OfAllTables<T> {
    fn depends_on(&self, _table: Oid) -> bool {
        true
    }
}

pub struct SchemaCache<T: 'static>(&'static TriggerCache<OfAllTables<T>>);

impl<T: Clone> SchemaCache<T> {
    pub fn leak() -> SchemaCache<T> {
        SchemaCache(TriggerCache::leak())
    }

    /// Returns the result of `read`, which must depend only on the system catalogs, and neither on
    /// the rows of a table nor on the current user.
    pub fn get(&self, read: impl FnOnce() -> T) -> T {
        // The caller has not locked every table, so the messages about some may still be pending.
        invalidation::accept_pending();
        let cached = self.0.get(Oid::INVALID, || OfAllTables(read()));
        cached.0.clone()
    }
}
