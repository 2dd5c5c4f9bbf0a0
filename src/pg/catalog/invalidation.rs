//! Forwards PostgreSQL's catalog invalidation messages to this crate's caches. A backend processes
//! them right after it acquires a new lock on a table, so the caches then reflect all DDL that was
//! committed before.

use crate::pg::allocator;
use pgrx::{pg_guard, pg_sys};
use rustc_hash::FxHashSet;
use std::cell::{Cell, RefCell};

#[derive(Clone, Copy)]
pub enum Change {
    /// A table's columns, indexes, constraints, triggers, owner or privileges.
    Table(pg_sys::Oid),
    /// A schema, a type, a function, an operator, a role or a database, or any number of tables.
    Other,
}

pub trait Watcher {
    /// Handles an invalidation. PostgreSQL can deliver one whenever it acquires a lock, even while
    /// the watcher is building a cache entry. An abort delivers them too, so this must not
    /// allocate.
    fn changed(&self, change: Change);
}

backend_state! {
    static WATCHERS: RefCell<Vec<&'static dyn Watcher>> = {
        listen();
        RefCell::default()
    };
    /// The relations that have changed since [`take_changed_tables`]. `None` stands for all.
    static CHANGED: RefCell<Option<FxHashSet<pg_sys::Oid>>> = const { RefCell::new(None) };
    static TYPE_CHANGES: Cell<u64> = const { Cell::new(0) };
}

/// Limits the size of `CHANGED`. Beyond it, all relations count as changed.
const MOST_CHANGED: usize = 10_000;

/// Returns the relations that have changed since the last call, including by a rollback, or `None`
/// if any may have. The call clears the list, so only one cache can use it.
pub fn take_changed_tables() -> Option<Vec<pg_sys::Oid>> {
    // The first use of the watchers registers the callbacks.
    WATCHERS.with(|_| ());
    accept_pending();
    CHANGED
        .replace(Some(FxHashSet::default()))
        .map(Vec::from_iter)
}

/// Brings caches and prepared statements up to date with the DDL that others have committed.
/// PostgreSQL skips that for a prepared statement whose locks the transaction already holds.
pub fn accept_pending() {
    // SAFETY: PostgreSQL does the same whenever it acquires a new lock on a relation.
    unsafe { pg_sys::AcceptInvalidationMessages() };
}

/// Counts the changes to `pg_type`, including the row types of all sessions' temporary tables.
pub fn type_changes() -> u64 {
    TYPE_CHANGES.get()
}

/// Passes every later invalidation to `watcher`.
pub fn subscribe(watcher: &'static dyn Watcher) {
    WATCHERS.with_borrow_mut(|watchers| watchers.push(watcher));
}

/// The OID of `pg_transform`, a catalog that hardly ever changes. [`announce_changed_type`]
/// invalidates it as a signal to all backends that a type has changed.
const TYPES_CHANGED: pg_sys::Oid = pg_sys::Oid::from_u32(3576);

/// Tells all backends, at the commit, that a type has changed. PostgreSQL's own messages about
/// types are of no use here: it sends them for the row type of each temporary table of each
/// session, too.
pub fn announce_changed_type() {
    // SAFETY: the catalog exists in every database.
    unsafe { pg_sys::CacheInvalidateRelcacheByRelid(TYPES_CHANGED) };
}

/// Tells all backends, at the commit, that their caches of a table are out of date.
pub fn invalidate_table(table: pg_sys::Oid) {
    // SAFETY: raises an ordinary ERROR for an OID that is no relation.
    unsafe {
        pg_sys::CacheInvalidateRelcacheByRelid(table);
        pg_sys::CommandCounterIncrement();
    }
}

fn listen() {
    // SAFETY: registers callbacks that live as long as the library, which is never unloaded.
    unsafe {
        let nothing = pg_sys::Datum::from(0);
        pg_sys::CacheRegisterRelcacheCallback(Some(table_changed), nothing);
        for cache in [
            pg_sys::SysCacheIdentifier::NAMESPACEOID,
            pg_sys::SysCacheIdentifier::PROCOID,
            pg_sys::SysCacheIdentifier::OPEROID,
            pg_sys::SysCacheIdentifier::DATABASEOID,
            pg_sys::SysCacheIdentifier::AUTHOID,
            pg_sys::SysCacheIdentifier::AUTHMEMMEMROLE,
        ] {
            pg_sys::CacheRegisterSyscacheCallback(cache as i32, Some(other_changed), nothing);
        }
        let types = pg_sys::SysCacheIdentifier::TYPEOID as i32;
        pg_sys::CacheRegisterSyscacheCallback(types, Some(type_changed), nothing);
    }
}

#[pg_guard]
unsafe extern "C-unwind" fn table_changed(_argument: pg_sys::Datum, table: pg_sys::Oid) {
    if allocator::is_exiting() {
        return;
    }
    CHANGED.with_borrow_mut(|changed| {
        if let Some(tables) = changed
            && table != pg_sys::InvalidOid
            && tables.len() < MOST_CHANGED
            && allocator::fallible(|| tables.try_reserve(1)).is_ok()
        {
            tables.insert(table);
        } else {
            *changed = None;
        }
    });
    tell_all(if table == pg_sys::InvalidOid || table == TYPES_CHANGED {
        Change::Other
    } else {
        Change::Table(table)
    });
}

#[pg_guard]
unsafe extern "C-unwind" fn other_changed(_argument: pg_sys::Datum, _cache: i32, _hash: u32) {
    if !allocator::is_exiting() {
        tell_all(Change::Other);
    }
}

#[pg_guard]
unsafe extern "C-unwind" fn type_changed(_argument: pg_sys::Datum, _cache: i32, _hash: u32) {
    TYPE_CHANGES.set(TYPE_CHANGES.get().wrapping_add(1));
}

fn tell_all(change: Change) {
    WATCHERS.with(|watchers| {
        if let Ok(watchers) = watchers.try_borrow() {
            watchers.iter().for_each(|watcher| watcher.changed(change));
        }
    });
}
