//! Remembers the values with which an UPDATE has moved rows to another partition.
//!
//! Such a row fires the triggers of INSERT there, and may have `role = 'admin'`, which no new row
//! may have. The BEFORE trigger can tell that the row was moved, but the AFTER trigger that checks
//! new rows cannot. So each moved value leaves an *allowance*, which one row of the same statement
//! can use.

use crate::pg::rows::row::{StoredColumn, TriggerTuple};
use crate::pg::transaction::{open_statements, rollback};
use pgrx::pg_sys::{CommandId, Oid, SubTransactionId};
use rustc_hash::FxHashMap;
use std::cell::RefCell;

/// A partition, a column's number, and a value as text.
type MovedValue = (Oid, i16, Option<String>);

backend_state! {
    /// The statements that have moved each value, once for each row.
    static ALLOWANCES: RefCell<FxHashMap<MovedValue, Vec<(SubTransactionId, CommandId)>>> = {
        rollback::subscribe(forget);
        RefCell::default()
    };
}

fn forget(first: SubTransactionId) {
    ALLOWANCES.with_borrow_mut(|all| {
        all.retain(|_, moves| {
            while moves.pop_if(|(by, _)| *by >= first).is_some() {}
            !moves.is_empty()
        })
    });
}

pub fn allow(partition: Oid, column: StoredColumn, row: &TriggerTuple) {
    let value = (partition, column.number, row.text(column));
    let statement = (rollback::subtransaction(), open_statements::command());
    ALLOWANCES.with_borrow_mut(|all| all.entry(value).or_default().push(statement));
}

/// Uses up an allowance for the row's value, and returns whether there was one.
pub fn take(partition: Oid, column: StoredColumn, row: &TriggerTuple) -> bool {
    if ALLOWANCES.with_borrow(FxHashMap::is_empty) {
        return false;
    }

    // A foreign key's ON UPDATE CASCADE moves rows under a greater command id than that of the
    // statement at whose end their AFTER triggers fire. Earlier statements have smaller ids.
    let statement = open_statements::command();
    let value = (partition, column.number, row.text(column));
    let taken = ALLOWANCES.with_borrow_mut(|all| {
        let moves = all.get_mut(&value)?;
        moves.pop_if(|(_, command)| *command >= statement)
    });
    taken.is_some()
}
