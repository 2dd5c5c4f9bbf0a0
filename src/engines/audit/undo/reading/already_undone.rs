//! Remembers which transactions the running one has undone, so that one query can pass all entries of a request.

use super::entries::LoggedTransaction;
use crate::pg::transaction;
use pgrx::pg_sys::{Oid, TransactionId};
use std::cell::RefCell;
use std::collections::HashMap;

#[derive(Default)]
struct UndoneTransactions {
    /// The start of the transaction that has undone them.
    start: i64,
    /// The subtransaction of each undo, by the log and the undone transaction.
    by: HashMap<(Oid, LoggedTransaction), TransactionId>,
}

backend_state! {
    static UNDONE: RefCell<UndoneTransactions> = RefCell::default();
}

/// Checks whether the running transaction has undone this one, and has not rolled that back.
pub fn is_undone(log: Oid, name: &LoggedTransaction) -> bool {
    let by = UNDONE.with_borrow(|undone| undone.by.get(&(log, name.clone())).copied());
    by.is_some_and(transaction::is_own)
}

pub fn record(log: Oid, name: LoggedTransaction) {
    let by = transaction::current_subtransaction();
    // The lower half of an xid8 is the transaction's id.
    let id = name
        .id
        .parse::<u64>()
        .map(|id| TransactionId::from(id as u32));
    let is_running = name.start.is_none_or(|start| start == transaction::start())
        && id.ok() == transaction::id();
    UNDONE.with_borrow_mut(|undone| {
        if undone.start != transaction::start() {
            undone.start = transaction::start();
            undone.by.clear();
        }
        // A transaction that undoes itself takes its earlier undos back. It may write more, and undo that too.
        if is_running {
            undone.by.retain(|(other, _), _| *other != log);
        } else {
            undone.by.insert((log, name), by);
        }
    });
}
