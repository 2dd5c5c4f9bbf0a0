//! Passes facts about a statement's new rows from the BEFORE trigger to the AFTER trigger.
//!
//! Only the BEFORE trigger sees what the client has sent, and whether an UPDATE has moved the row
//! from another partition. Only the AFTER trigger sees what was stored. PostgreSQL gives a row no
//! identity that both can see, so a note belongs to a column and lasts until its statement ends.

use crate::pg::rows::row::StoredColumn;
use crate::pg::transaction::{open_statements, rollback};
use pgrx::pg_sys::{CommandId, Oid, SubTransactionId};
use rustc_hash::FxHashMap;
use std::cell::RefCell;

/// Values are text, and `None` is NULL.
#[derive(PartialEq, Eq, Hash)]
pub enum Note {
    /// A moved row has this value, such as `role = 'admin'`, which no new row may have.
    Moved(Option<String>),
    /// A row that was not moved has another value than the default.
    SentValue,
    /// A row has kept the client's key, because it conflicts and should never be inserted.
    KeptKey(Option<String>),
}

/// A table or partition, a column's number, and the note.
type ColumnNote = (Oid, i16, Note);

backend_state! {
    /// The statements that have added each note, once for each row.
    static NOTES: RefCell<FxHashMap<ColumnNote, Vec<(SubTransactionId, CommandId)>>> = {
        rollback::subscribe(forget);
        RefCell::default()
    };
}

fn forget(first: SubTransactionId) {
    NOTES.with_borrow_mut(|all| {
        all.retain(|_, rows| {
            while rows.pop_if(|(by, _)| *by >= first).is_some() {}
            !rows.is_empty()
        })
    });
}

pub fn is_empty() -> bool {
    NOTES.with_borrow(FxHashMap::is_empty)
}

pub fn add(table: Oid, column: StoredColumn, note: Note) {
    let statement = (rollback::subtransaction(), open_statements::command());
    let key = (table, column.number, note);
    NOTES.with_borrow_mut(|all| all.entry(key).or_default().push(statement));
}

pub fn has(table: Oid, column: StoredColumn, note: Note) -> bool {
    NOTES.with_borrow(|all| {
        let rows = all.get(&(table, column.number, note));
        let latest = rows.and_then(|rows| rows.last());
        latest.is_some_and(|(_, command)| is_current(*command))
    })
}

/// Removes the note of one row, and returns whether there was one.
pub fn take(table: Oid, column: StoredColumn, note: Note) -> bool {
    let taken = NOTES.with_borrow_mut(|all| {
        let rows = all.get_mut(&(table, column.number, note))?;
        rows.pop_if(|(_, command)| is_current(*command))
    });
    taken.is_some()
}

/// A foreign key's ON UPDATE CASCADE moves rows under a greater command id than that of the
/// statement at whose end their AFTER triggers fire. Earlier statements have smaller ids.
fn is_current(command: CommandId) -> bool {
    command >= open_statements::command()
}
