//! Finds the roles for which an audit log would bypass an audited table's row-level security: a
//! policy limits them on the table, but they can read all entries of the log. `status()` reports
//! them, and the history functions and the undo refuse them.

use super::{accepted, access, audited_tables, table_name};
use crate::attachment::table::Table;
use crate::error;
use crate::pg::catalog;
use crate::pg::query::{self, Snapshot};
use pgrx::pg_sys::Oid;

/// A grantee of SELECT on the log, with one limited role that has its privileges.
pub struct UnlimitedReader {
    pub grantee: String,
    pub role: String,
    pub table_names: String,
    tables: Vec<Oid>,
}

/// Returns the grantees through which any role, or only `role`, reads more about `tables` in `log`
/// than their policies allow.
pub fn find(log: Oid, tables: Vec<Oid>, role: Option<Oid>) -> Vec<UnlimitedReader> {
    let arguments = [
        log.into(),
        tables.into(),
        accepted::roles(log).into(),
        role.into(),
    ];
    query::rows(include_str!("readers.sql"), &arguments, |row| {
        UnlimitedReader {
            grantee: row.required(1),
            role: row.required(2),
            table_names: row.required(3),
            tables: row.required(4),
        }
    })
}

/// Returns those of `tables` whose entries must not be shown to the current user.
/// `Oid::INVALID` stands for a dropped table that had row-level security.
pub fn hidden_tables(log: Oid, tables: impl IntoIterator<Item = Oid>) -> Vec<Oid> {
    // Most callers own the log, or are limited on no table, and need no query.
    if access::owns(log) || catalog::is_row_security_active(log) {
        return Vec::new();
    }
    let mut limited: Vec<_> = tables.into_iter().collect();
    limited.retain(|table| *table == Oid::INVALID || catalog::is_row_security_active(*table));
    if limited.is_empty() {
        return limited;
    }

    let readers = Snapshot::Latest.run(|| find(log, limited, Some(catalog::current_user())));
    readers.into_iter().flat_map(|one| one.tables).collect()
}

/// Raises 42501 if one of `tables` is among the [`hidden_tables`].
pub fn require_visible(log: Oid, tables: impl IntoIterator<Item = Oid>) {
    if let Some(&table) = hidden_tables(log, tables).first() {
        error::raise(error::audit::bypassed_policy(
            &table_name(table),
            &table_name(log),
        ));
    }
}

/// Returns the names of a table and its partitions if it has row-level security, and otherwise
/// none.
pub fn limited_names(table: Oid) -> Vec<(String, String)> {
    let sql = "SELECT true FROM pg_class WHERE oid = $1 AND relrowsecurity";
    if !Snapshot::Latest.run(|| query::is_true(sql, &[table.into()])) {
        return Vec::new();
    }
    let family = audited_tables::with_partitions(table)
        .into_iter()
        .filter_map(Table::of);
    family
        .map(|one| (one.name.schema, one.name.relation))
        .collect()
}
