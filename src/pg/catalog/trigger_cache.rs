//! Per-backend cache of what a trigger reads from the catalog. PostgreSQL's invalidation messages
//! say when an entry is out of date.

use crate::pg::catalog::invalidation::{self, Change, Watcher};
use crate::pg::query::Snapshot;
use pgrx::pg_sys;
use rustc_hash::FxHashMap;
use std::cell::{Cell, RefCell};
use std::ops::Deref;
use std::rc::Rc;

/// An entry of the cache.
pub trait Cacheable {
    /// Checks whether the entry was made from this table: its columns, indexes, constraints,
    /// triggers, owner or privileges.
    fn depends_on(&self, table: pg_sys::Oid) -> bool;
}

pub struct Cached<T> {
    what: T,
    valid: Cell<bool>,
}

impl<T> Cached<T> {
    /// Checks that the catalog objects from which the entry was built are unchanged.
    fn is_valid(&self) -> bool {
        self.valid.get()
    }
}

impl<T> Deref for Cached<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.what
    }
}

/// The cached entries, by the OID of their trigger or table.
pub struct TriggerCache<T>(RefCell<FxHashMap<pg_sys::Oid, Rc<Cached<T>>>>);

impl<T: Cacheable> TriggerCache<T> {
    /// Makes a cache that is never freed: when the process exits, the memory contexts of its
    /// entries are gone.
    pub fn leak() -> &'static TriggerCache<T> {
        let registry: &'static TriggerCache<T> =
            Box::leak(Box::new(TriggerCache(RefCell::default())));
        invalidation::subscribe(registry);
        registry
    }

    /// Returns the trigger's entry, made by `work_out` if there is no valid one.
    pub fn get(&self, trigger: pg_sys::Oid, work_out: impl FnOnce() -> T) -> Rc<Cached<T>> {
        let known = self.0.borrow().get(&trigger).cloned();
        if let Some(known) = known.filter(|known| known.is_valid()) {
            return known;
        }

        let before = CHANGES.get();
        // Read the latest catalog. The entry outlives the transaction, whose own snapshot may be
        // older than the last ALTER TABLE.
        let what = Snapshot::Latest.run(work_out);
        // If an invalidation arrived while `work_out` ran, its result may already be outdated. It
        // then serves this call only.
        let fresh = Rc::new(Cached {
            what,
            valid: Cell::new(CHANGES.get() == before),
        });

        let old: Vec<_> = {
            let mut known = self.0.borrow_mut();
            let mut old: Vec<_> = known
                .extract_if(|_, known| !known.is_valid())
                .map(|(_, old)| old)
                .collect();
            old.extend(known.insert(trigger, Rc::clone(&fresh)));
            old
        };
        // Drop the old entries after the borrow has ended. Freeing their plans calls PostgreSQL,
        // which must be able to deliver invalidations to this cache.
        drop(old);
        fresh
    }
}

impl<T: Cacheable> Watcher for TriggerCache<T> {
    /// Marks the affected entries as invalid. The borrow succeeds because `get` never calls
    /// PostgreSQL while it has borrowed the map mutably.
    fn changed(&self, change: Change) {
        CHANGES.set(CHANGES.get().wrapping_add(1));
        let Ok(known) = self.0.try_borrow() else {
            return;
        };
        for known in known.values() {
            let concerned = match change {
                Change::Table(table) => known.depends_on(table),
                Change::Other => true,
            };
            if concerned {
                known.valid.set(false);
            }
        }
    }
}

backend_state! {
    /// Counts invalidations, so that `get` notices one that arrives while it builds an entry.
    static CHANGES: Cell<u64> = const { Cell::new(0) };
}
