//! Finds *suspects*: columns such as `api_token` that may contain secrets. Auditing and the
//! personal data export copy whole rows, and would copy those values too.
//!
//! A trigger argument lists the suspects that are *accepted*, which are copied on purpose.
//! `status()` reports any other suspect that is copied.

use super::names::NameResolver;
use super::table::Table;
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{self, columns, defaults};
use crate::state::module_tables;
use crate::text::secret::{
    are_columns_of_oauth_codes, is_name_of_secret_table, looks_like_copy, looks_like_secret_text,
    looks_secret,
};
use pgrx::pg_sys::{BYTEAOID, Oid};
use std::sync::OnceLock;

/// Checks whether a column is a rollup. It is set when the library is loaded, because this module
/// may not import the features.
pub static ROLLUP_TEST: OnceLock<fn(&Table, &str) -> bool> = OnceLock::new();

/// Checks whether a copy of an excluded column must be excluded too. A rollup such as
/// `orders.total` is excluded only because it can be computed, so `previous_total` is no secret.
pub fn is_confidential(table: Oid, excluded: &str) -> bool {
    let test = ROLLUP_TEST.get().zip(Table::of(table));
    !test.is_some_and(|(is_rollup, table)| is_rollup(&table, excluded))
}

/// Returns those of a table's columns that are named like secrets.
fn named_like_secrets(columns: &[columns::Column]) -> Vec<String> {
    let names: Vec<_> = columns.iter().map(|column| column.name.as_str()).collect();
    let is_text = |oid| PgType::of(oid).category == b'S' || catalog::base_type(oid) == BYTEAOID;
    let secrets = columns.iter().filter(|column| {
        looks_secret(&column.name)
            || is_text(column.type_oid) && looks_like_secret_text(&column.name, &names)
    });
    secrets.map(|column| column.name.clone()).collect()
}

/// Returns the columns outside `excluded` that are named like secrets, are generated from a secret
/// or an excluded column, or are named like a copy of an excluded one. Booleans, dates and times
/// never count.
pub fn suspects(table: Oid, excluded: &[String]) -> Vec<String> {
    let mut columns = columns::all(table);
    let named = named_like_secrets(&columns);
    // Ignore booleans (type category B) and dates and times (D), whatever their names.
    columns.retain(|column| {
        !excluded.contains(&column.name) && !b"BD".contains(&PgType::of(column.type_oid).category)
    });

    // A column named just `key` is a suspect if its table has a name like `api_keys`.
    let is_secret_key = |name: &str| {
        name == "key" && Table::of(table).is_some_and(|table| looks_secret(&table.name.relation))
    };
    let is_suspect = |column: &columns::Column| {
        let name = &column.name;
        let inputs = defaults::inputs(table, column);
        let is_copy_of = |source: &String| inputs.contains(source) || looks_like_copy(name, source);
        named.contains(name)
            || is_secret_key(name)
            || inputs.iter().any(|source| named.contains(source))
            || excluded
                .iter()
                .any(|source| is_copy_of(source) && is_confidential(table, source))
    };

    let suspects = columns.into_iter().filter(is_suspect);
    suspects.map(|column| column.name).collect()
}

/// Checks whether the names of a table, its primary key or its columns suggest that its rows are
/// secrets as a whole, such as sessions or sign-in tokens.
pub fn table_looks_secret(table: &Table) -> bool {
    let columns = columns::all(table.oid);
    let names: Vec<_> = columns.iter().map(|column| column.name.as_str()).collect();
    let named = named_like_secrets(&columns);
    is_name_of_secret_table(&table.name.relation)
        || are_columns_of_oauth_codes(&names)
        || table.primary_key().iter().any(|key| named.contains(key))
}

/// Returns the suspects to list as accepted in a trigger argument: all of them, or none on a
/// module's table, whose trigger arguments must stay as the module defines them.
pub fn to_accept(table: &Table, mut suspects: Vec<String>) -> Vec<String> {
    if !suspects.is_empty() && module_tables::contains(&table.name) {
        suspects.clear();
    }
    suspects
}

/// Updates the names in `accepted` after a migration. A dropped column is removed silently:
/// `names.uses.dropped` is restored, because the commit emits a notice for each column in it.
pub fn follow(names: &mut NameResolver, accepted: &mut Vec<String>) {
    let dropped = names.uses.dropped.clone();
    accepted.retain(|name| names.has_known(name));
    names.marked_columns(accepted);
    names.uses.dropped = dropped;
}

/// Returns the suspects that `status()` reports: none for a module's table, and none until the
/// upgrade to 0.5.0 has accepted the existing ones and created `community_state.erasure`.
pub fn to_report(table: &Table, mut suspects: Vec<String>) -> Vec<String> {
    suspects.retain(|_| crate::state::has_table("erasure"));
    to_accept(table, suspects)
}
