//! Implements the answers of `declare_rows` for a column that holds values and is no key:
//! `personal`, and `no` for a column such as `phone`, which would otherwise be personal.

use crate::attachment::table::Table;
use crate::engines::audit::log_copies::queue;
use crate::engines::person::map;
use crate::engines::person::map::foreign_keys::{ColumnRef, ForeignKeys};
use crate::engines::person::map::personal_columns::{self, ValueColumn};
use crate::engines::person::questions::look_alikes::is_look_alike;
use crate::engines::person::spec::{Answer, Entry, Holds, Role};
use crate::error::{self, person as errors};
use crate::pg::catalog;
use pgrx::PgLogLevel;

const ERASURE_OF_PERSONAL_COLUMN: &str =
    "The column is personal, so its former values are erased from the log with the row's person.";

/// Stores the answer `personal`. Raises 22023 if the column is a key.
pub fn declare_personal(table: &Table, column_name: &str) {
    let name = catalog::column(&catalog::open(table.oid), column_name).name;
    let old = map::declared(table.oid, &name);
    let foreign_keys = ForeignKeys::of_table(table.oid);
    let keys = personal_columns::key_columns(table, &foreign_keys, &Vec::from_iter(&old));
    if keys.contains(&name) {
        refuse_key(table, &name);
    }

    let entry = Entry {
        erasure: Some(ERASURE_OF_PERSONAL_COLUMN.to_owned()),
        ..answered(&name, Answer::Personal)
    };
    map::store(table.oid, entry);
    queue::people::wake_unfinished();

    if !is_erased_through_a_link(table, &name) {
        errors::personal_without_link(&table.name.to_string(), &name).report(PgLogLevel::WARNING);
    }
}

pub fn refuse_key(table: &Table, column_name: &str) -> ! {
    error::raise(errors::key_as_personal(
        &table.name.to_string(),
        column_name,
    ))
}

/// Checks whether the column was declared personal, or could be personal by its type, its name or
/// a removal. `declare_rows` then takes the answer `no` to mean that its values are not personal.
///
/// A column such as `username`, which only may copy a name, is excluded if it also looks like a
/// reference to a person. For that column, `no` means that it is no such reference.
pub fn can_be_personal(table: &Table, name: &str) -> bool {
    let is_declared =
        map::declared(table.oid, name).is_some_and(|old| old.answer == Some(Answer::Personal));
    let is_key = || is_look_alike(&ColumnRef::new(table.oid, name));
    let is_guessed = |column: &ValueColumn| {
        column.name == name && (column.is_guessed() || column.is_content && !is_key())
    };
    is_declared || ValueColumn::all(table).iter().any(is_guessed)
}

/// Stores the answer `no`. Unlike `no` for a key, this leaves the table's line in `doctor()` open.
pub fn declare_not_personal(table: &Table, name: &str) {
    map::store(table.oid, answered(name, Answer::No));
}

fn answered(column: &str, answer: Answer) -> Entry {
    Entry {
        columns: [(column.to_owned(), vec![Role::Key])].into(),
        holds: Holds::Nobody,
        answer: Some(answer),
        ..Entry::default()
    }
}

fn is_erased_through_a_link(table: &Table, name: &str) -> bool {
    let mut columns = ValueColumn::all(table).into_iter();
    let Some(column) = columns.find(|column| column.name == name) else {
        return false;
    };
    map::links().iter().any(|link| {
        let is_column_erased = personal_columns::has_staying_rows(link)
            && column.can_be_personal_for(link)
            && !column.is_copy_for_other_key(link);
        link.table.oid == table.oid && (link.is_key_of_people() || is_column_erased)
    })
}
