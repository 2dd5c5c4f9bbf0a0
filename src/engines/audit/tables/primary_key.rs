//! Proposes a primary key for a table, which needs one before its rows can be erased from an audit
//! log, or its INSERTs and UPDATEs undone.

use crate::attachment::secrets;
use crate::attachment::table::Table;
use crate::pg::catalog::{lookup, quote_ident};

/// Returns an ALTER TABLE that adds a primary key: on the columns of a NOT NULL unique key, or else
/// on a new identity column. Returns `None` if neither is possible.
pub fn add_statement(table: &Table) -> Option<String> {
    // A row's key stays in the log even after an erasure. So never propose a secret such as a
    // token, and propose an email address only if no other unique key is suitable.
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
