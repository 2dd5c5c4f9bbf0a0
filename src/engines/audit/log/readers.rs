//! Finds the roles for which an audit log would bypass an audited table's row-level security: a
//! policy limits them on the table, but they can read all entries of the log. `status()` reports
//! them, and the history functions and the undo refuse them.

use super::{accepted, access, audited_tables, table_name};
use crate::attachment::table::Table;
use crate::engines::audit::spec::Privacy;
use crate::error;
use crate::pg::catalog;
use crate::pg::query::{self, Snapshot};
use crate::text::sql_layout::for_comment;
use pgrx::pg_sys::Oid;

/// A grantee of SELECT on the log, with one limited role that has its privileges.
pub struct UnlimitedReader {
    pub grantee: String,
    pub role: String,
    pub table_names: String,
    /// The grantee owns the log, so only forced policies on the log can limit it.
    pub is_owner: bool,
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
            is_owner: row.required(5),
        }
    })
}

/// Returns those of `tables` whose entries must not be shown to the current user.
/// `Oid::INVALID` stands for a dropped table that had row-level security.
pub fn hidden_tables(log: Oid, tables: impl IntoIterator<Item = Oid>) -> Vec<Oid> {
    // Most callers are limited on no table, and need no query.
    if catalog::is_row_security_active(log) {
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
        refuse(log, &table_name(table));
    }
}

/// Raises the error for a current user from whom the entries of `table` are hidden.
pub fn refuse(log: Oid, table: &str) -> ! {
    if !access::owns(log) {
        error::raise(error::audit::bypassed_policy(table, &table_name(log)));
    }
    let role = query::values::<String>("SELECT quote_ident(current_user)", &[]).concat();
    let acceptance = for_comment(&accepted::call(log, &role));
    error::raise(error::audit::bypassed_forced_policy(
        table,
        &table_name(log),
        &acceptance,
    ))
}

/// Adds the table's row-level security to the `privacy` of a note, because the catalog no longer
/// shows it once the table is dropped.
pub fn with_row_security(table: Oid, mut privacy: Privacy) -> Privacy {
    let sql = "SELECT relforcerowsecurity FROM pg_class WHERE oid = $1 AND relrowsecurity";
    if let Some(is_forced) = Snapshot::Latest.run(|| query::value(sql, &[table.into()])) {
        let family = audited_tables::with_partitions(table).into_iter();
        let names = family.filter_map(Table::of).map(|one| one.name);
        privacy.limited = names.map(|name| (name.schema, name.relation)).collect();
        privacy.forced = is_forced;
    }
    privacy
}
