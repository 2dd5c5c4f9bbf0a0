//! Tracks which logged transactions the current transaction has undone.
//!
//! A query may call `undo_transaction` for every audit entry of a request. The first call for each
//! transaction undoes it, and the others must do nothing.

use super::entries::LoggedTransaction;
use crate::pg::transaction;
use pgrx::pg_sys::{Oid, TransactionId};
use std::cell::RefCell;
use std::collections::HashMap;
use std::ops::RangeInclusive;

#[derive(Default)]
struct UndoneTransactions {
    /// The start time of the transaction that ran the undos in the map `by`. The backend's next
    /// transaction that runs an undo has another start time, and so clears the map first.
    start: i64,
    /// Maps an audit log and an undone transaction to the subtransaction that ran the undo, so that
    /// an undo no longer counts after ROLLBACK TO SAVEPOINT.
    by: HashMap<(Oid, LoggedTransaction), TransactionId>,
    /// When each undo ran, in that order, and the time of the transaction that it undid.
    periods: Vec<(RangeInclusive<i64>, Option<i64>)>,
}

backend_state! {
    static UNDONE: RefCell<UndoneTransactions> = RefCell::default();
}

/// Checks whether the current transaction has undone `name` in `log`, and has not rolled that back.
pub fn is_undone(log: Oid, name: &LoggedTransaction) -> bool {
    let by = UNDONE.with_borrow(|undone| undone.by.get(&(log, name.clone())).copied());
    by.is_some_and(transaction::is_own)
}

/// If the current transaction was running an undo at `moment`, returns the time of the transaction
/// that it undid.
pub fn time_undone_at(moment: i64) -> Option<i64> {
    UNDONE.with_borrow(|UndoneTransactions { periods, .. }| {
        let (period, time) =
            periods.get(periods.partition_point(|(one, _)| *one.end() < moment))?;
        if period.contains(&moment) {
            *time
        } else {
            None
        }
    })
}

/// `time` is that of the undone transaction, and `began` is when its undo began.
pub fn record(log: Oid, name: LoggedTransaction, time: Option<i64>, began: i64) {
    let by = transaction::current_subtransaction();
    UNDONE.with_borrow_mut(|undone| {
        if undone.start != transaction::start() {
            undone.start = transaction::start();
            undone.by.clear();
            undone.periods.clear();
        }
        undone.periods.push((began..=transaction::clock(), time));

        // A transaction that undoes itself also reverts its earlier undos in this log, so forget
        // them. It is not marked as undone, because it may write more and undo that too.
        if name.is_running() {
            undone.by.retain(|(other, _), _| *other != log);
        } else {
            undone.by.insert((log, name), by);
        }
    });
}
