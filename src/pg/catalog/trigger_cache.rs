//! Per-backend cache of what a trigger reads from the catalog. PostgreSQL's invalidation messages say when an entry is
//! out of date.

use crate::pg::catalog::invalidation::{self, Change, Watcher};
use crate::pg::query::Snapshot;
use pgrx::pg_sys;
use rustc_hash::FxHashMap;
use std::cell::{Cell, RefCell};
use std::ops::Deref;
use std::rc::Rc;

/// An entry of the cache.
pub trait Cacheable {
    /// Checks whether the entry was made from this table: its columns, indexes, constraints, triggers, owner or rights.
    fn depends_on(&self, table: pg_sys::Oid) -> bool;
}

pub struct Cached<T> {
    what: T,
    valid: Cell<bool>,
}

impl<T> Cached<T> {
    /// Checks whether nothing has changed from which the entry was made.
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

/// The entries by trigger.
pub struct TriggerCache<T>(RefCell<FxHashMap<pg_sys::Oid, Rc<Cached<T>>>>);

impl<T: Cacheable> TriggerCache<T> {
    /// Makes a cache that is never freed: when the process exits, the memory contexts of its entries are gone.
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
        // The entry outlives the transaction, whose own snapshot may be older than the last ALTER TABLE.
        let what = Snapshot::Latest.run(work_out);
        // If something changed meanwhile, `work_out` may have read it before. Such an entry is used once.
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
        // Freeing a plan calls PostgreSQL, so nothing may borrow the registry here.
        drop(old);
        fresh
    }
}

impl<T: Cacheable> Watcher for TriggerCache<T> {
    /// No call to PostgreSQL happens while the registry is borrowed for writing, so it can be read here.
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
    /// The number of invalidation messages that this backend has received.
    static CHANGES: Cell<u64> = const { Cell::new(0) };
}
