//! Collects the people whose rows a transaction has changed under a benchmark's view. They are
//! checked at the commit, so that a subscription that ends and is renewed in one transaction is no
//! withdrawal, and so that 5,000 inserts for one person read the view once.
//!
//! Without a view, a deletion hides the person's block at once. Only the people whose rows are
//! inserted after a deletion are collected then, because the transaction may be reloading a table.
//!
//! A transaction that reads or refreshes the benchmark checks them earlier. The commit then checks
//! them again, because other sessions may have committed changes of the same people since.

use super::recheck::{self, ChangedId, CheckTime, Deleted};
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::pg::limited::{self, MemoryGrowth};
use crate::pg::transaction::deferred::{self, Stage};
use crate::pg::transaction::rollback;
use pgrx::pg_sys::{Oid, SubTransactionId};
use rustc_hash::FxHashMap;
use std::cell::{Cell, RefCell};

#[derive(Default)]
struct Changes {
    /// In the order of the writes, so a rollback to a savepoint removes the last ones.
    ids: Vec<(SubTransactionId, ChangedId)>,
    /// The number of `ids` that a reader has checked, and the subtransaction that did it last.
    checked: usize,
    checked_by: SubTransactionId,
    deleted: Option<Deleted>,
}

backend_state! {
    /// By the OID of `<name>_withdrawn`, which survives the renaming of its schema.
    static CHANGES: RefCell<FxHashMap<Oid, Changes>> = {
        rollback::subscribe(forget);
        RefCell::default()
    };
    static GROWTH: Cell<MemoryGrowth> = Cell::default();
}

fn forget(first: SubTransactionId) {
    if first == 0 {
        CHANGES.take();
        GROWTH.take();
    }
    CHANGES.with_borrow_mut(|all| {
        for changes in all.values_mut() {
            while changes.ids.pop_if(|(by, _)| *by >= first).is_some() {}
            // The rollback has also undone the withdrawals that the check inserted.
            if changes.checked_by >= first {
                (changes.checked, changes.checked_by) = (0, 0);
            }
        }
    });
}

/// Records a change for the benchmark with the table `withdrawn`. Raises 53200 if it does not fit
/// into memory.
pub fn add(withdrawn: Oid, changed: ChangedId) {
    let is_repeated = CHANGES.with_borrow(|all| {
        let last = all
            .get(&withdrawn)
            .and_then(|own| own.ids[own.checked..].last());
        last.is_some_and(|(_, last)| *last == changed)
    });
    if is_repeated {
        return;
    }

    // Check the memory outside the borrow, because the check can abort the transaction without
    // unwinding. The check at the commit needs a copy of each id.
    let mut growth = GROWTH.get();
    growth.add(2 * (size_of::<ChangedId>() + changed.id.heap_bytes()));
    GROWTH.set(growth);

    let by = rollback::subtransaction();
    CHANGES.with_borrow_mut(|all| {
        let ids = &mut all.entry(withdrawn).or_default().ids;
        limited::reserve(ids, 1);
        ids.push((by, changed));
    });
    deferred::at_commit(Stage::BenchmarkChecks, check_at_commit);
}

pub fn note_deletion(withdrawn: Oid, deleted: Deleted) {
    CHANGES.with_borrow_mut(|all| {
        let changes = all.entry(withdrawn).or_default();
        changes.deleted = changes.deleted.max(Some(deleted));
    });
}

/// Returns what this transaction has deleted from the tables of a benchmark without a view.
pub fn deleted(withdrawn: Oid) -> Option<Deleted> {
    CHANGES.with_borrow(|all| all.get(&withdrawn)?.deleted)
}

/// Hides the blocks of the people whom this transaction has withdrawn from the benchmark so far.
pub fn check_before_reading(name: &BenchmarkName) {
    if !CHANGES.with_borrow(FxHashMap::is_empty)
        && let Some(withdrawn) = name.oid("withdrawn")
    {
        check(withdrawn, CheckTime::BeforeReading);
    }
}

fn check_at_commit() {
    let mut benchmarks: Vec<_> = CHANGES.with_borrow_mut(|all| {
        all.values_mut().for_each(|changes| changes.checked = 0);
        all.keys().copied().collect()
    });
    // Each check locks its people, so all sessions must use one order.
    benchmarks.sort_by_key(|withdrawn| withdrawn.to_u32());
    for withdrawn in benchmarks {
        check(withdrawn, CheckTime::AtCommit);
    }
}

fn check(withdrawn: Oid, time: CheckTime) {
    let unchecked = CHANGES.with_borrow(|all| {
        let changes = all.get(&withdrawn)?;
        let ids = changes.ids[changes.checked..].iter();
        Some((ids.map(|(_, id)| id.clone()).collect(), changes.ids.len()))
    });
    let Some((ids, checked)) = unchecked.filter(|(ids, _): &(Vec<_>, _)| !ids.is_empty()) else {
        return;
    };

    recheck::run(withdrawn, ids, time, deleted(withdrawn));
    let by = rollback::subtransaction();
    CHANGES.with_borrow_mut(|all| {
        all.entry(withdrawn)
            .and_modify(|changes| (changes.checked, changes.checked_by) = (checked, by));
    });
}
