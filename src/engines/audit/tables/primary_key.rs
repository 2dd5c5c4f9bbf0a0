//! Proposes a primary key for a table that needs one before its entries can be erased or undone.

use crate::attachment::secrets;
use crate::attachment::table::Table;
use crate::pg::catalog::{lookup, quote_ident};

/// Returns the statement that adds the key: a NOT NULL unique key, or else a new identity column.
pub fn add_statement(table: &Table) -> Option<String> {
    // The log retains the key of every entry. So a token is unsuitable, and an email address is
    // used only if the table has no other key.
    let secrets = secrets::suspects(table.oid, &[]);
    let is_suitable = |name: &String| {
        !secrets.contains(name) && table.column(name).is_some_and(|column| column.not_null)
    };
    let unique_key = table
        .ordered_unique_keys(None)
        .into_iter()
        .filter(|key| key.iter().all(is_suitable))
        .min_by_key(|key| key.iter().any(|name| super::is_personal(name)));
    if let Some(key) = unique_key {
        let columns: Vec<_> = key.iter().map(|name| quote_ident(name)).collect();
        let columns = columns.join(", ");
        return Some(format!(
            "ALTER TABLE {} ADD PRIMARY KEY ({columns})",
            table.name
        ));
    }

    // An identity column alone cannot be the key of a table with partitions or child tables.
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
