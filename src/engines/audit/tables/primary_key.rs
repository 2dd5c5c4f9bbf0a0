//! Proposes a primary key for a table, which needs one before its rows can be erased from an audit
//! log, or its INSERTs and UPDATEs undone.

use crate::attachment::secrets;
use crate::attachment::table::Table;
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{ident_list, lookup};
use pgrx::pg_sys;

/// Checks whether a column of a table may lead to a person, as `user_id` and `order_id` do.
pub type PersonTest<'a> = &'a dyn Fn(&Table, &str) -> bool;

/// Returns an ALTER TABLE that adds a primary key: on the columns of a NOT NULL unique key, or else
/// on a new identity column. Returns `None` if neither is possible.
pub fn add_statement(table: &Table, leads_to_person: PersonTest) -> Option<String> {
    // A row's key stays in the log even after an erasure. So propose no secret, no text, which may
    // be an email address, and no `(image_id, user_id)`, which shows what a person has liked.
    let secrets = secrets::suspects(table.oid, &[]);
    let is_suitable = |name: &String| {
        let Some(column) = table.column(name) else {
            return false;
        };
        let is_text = PgType::of(column.base_type).category == pg_sys::TYPCATEGORY_STRING;
        let is_personal = is_text || super::is_personal(name) || leads_to_person(table, name);
        column.not_null && !secrets.contains(name) && !is_personal
    };
    let unique_key = table
        .ordered_unique_keys(None)
        .into_iter()
        .find(|key| key.iter().all(is_suitable));
    if let Some(key) = unique_key {
        let columns = ident_list(key);
        return Some(format!(
            "ALTER TABLE {} ADD PRIMARY KEY ({columns})",
            table.name
        ));
    }

    // Propose nothing for a table with partitions or inheritance, where an identity column alone
    // cannot be a key for all rows.
    if lookup::is_partitioned(table.oid) || table.inherits() {
        return None;
    }
    let name = ["id", "row_id"]
        .into_iter()
        .find(|name| table.column(name).is_none())?;
    Some(format!(
        "ALTER TABLE {} ADD {name} bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY",
        table.name
    ))
}
