//! A list that lasts for one transaction, and follows its savepoints.

use super::rollback;
use crate::pg::backend_state::BackendState;
use crate::pg::limited::MemoryGrowth;
use pgrx::pg_sys::SubTransactionId;
use std::cell::{Cell, RefCell};

/// A `static` list that is empty at the start of each transaction. ROLLBACK TO SAVEPOINT removes
/// the items that were pushed since the savepoint, but restores none that were removed since.
/// Dropping an item must not call PostgreSQL.
pub struct SavepointList<T> {
    /// Each item with the subtransaction that pushed it, oldest first.
    items: BackendState<RefCell<Vec<(SubTransactionId, T)>>>,
    size: BackendState<Cell<MemoryGrowth>>,
    is_subscribed: BackendState<Cell<bool>>,
}

impl<T> SavepointList<T> {
    pub const fn empty() -> Self {
        SavepointList {
            items: BackendState::new(RefCell::default),
            size: BackendState::new(Cell::default),
            is_subscribed: BackendState::new(Cell::default),
        }
    }

    pub fn push(&'static self, item: T) {
        if !self.is_subscribed.replace(true) {
            rollback::subscribe(|first| self.forget(first));
        }
        let by = rollback::subtransaction();
        self.items.with_borrow_mut(|items| items.push((by, item)));
    }

    /// Pushes to a list that can become large. Raises 53200 if it does not fit into memory.
    pub fn push_sized(&'static self, item: T, bytes: usize) {
        let mut size = self.size.get();
        size.add(bytes);
        self.size.set(size);
        self.push(item);
    }

    pub fn any(&self, is_wanted: impl Fn(&T) -> bool) -> bool {
        self.items
            .with_borrow(|items| items.iter().any(|(_, item)| is_wanted(item)))
    }

    /// Removes the newest item that `is_wanted` accepts.
    pub fn remove_last(&self, is_wanted: impl Fn(&T) -> bool) {
        self.items.with_borrow_mut(|items| {
            if let Some(place) = items.iter().rposition(|(_, item)| is_wanted(item)) {
                items.remove(place);
            }
        });
    }

    /// Empties the list, and returns its items, oldest first.
    pub fn take(&self) -> impl DoubleEndedIterator<Item = T> {
        self.size.take();
        self.items.take().into_iter().map(|(_, item)| item)
    }

    fn forget(&self, first: SubTransactionId) {
        if first == 0 {
            self.size.take();
        }
        self.items
            .with_borrow_mut(|items| while items.pop_if(|(by, _)| *by >= first).is_some() {});
    }
}
