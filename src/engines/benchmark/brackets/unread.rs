//! Remembers the benchmarks that this transaction has created, and that nobody has read. Their
//! blocks were never published, so a migration that goes on to set the option `brackets` need not
//! start a cooldown.

use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::pg::transaction::rollback;
use pgrx::pg_sys::{Oid, SubTransactionId};
use std::cell::RefCell;

backend_state! {
    /// The OIDs of the tables `<name>_people`.
    static UNREAD: RefCell<Vec<Oid>> = {
        rollback::subscribe(forget);
        RefCell::default()
    };
}

/// Clears the list only for the whole transaction (`first` is 0). A benchmark that was read after a
/// savepoint still counts as read after ROLLBACK TO, because the client has seen its statistics.
fn forget(first: SubTransactionId) {
    if first == 0 {
        UNREAD.take();
    }
}

pub fn add(name: &BenchmarkName) {
    let people = name.required("people");
    UNREAD.with_borrow_mut(|all| all.push(people));
}

pub fn remove(name: &BenchmarkName) {
    if UNREAD.with_borrow(Vec::is_empty) {
        return;
    }
    let people = name.oid("people");
    UNREAD.with_borrow_mut(|all| all.retain(|table| Some(*table) != people));
}

pub fn contains(name: &BenchmarkName) -> bool {
    let people = name.required("people");
    UNREAD.with_borrow(|all| all.contains(&people))
}
