//! Finds *suspects*: columns such as `api_token` that may contain secrets. Auditing and the
//! personal data export copy whole rows, and would copy those values too.
//!
//! A trigger argument lists the suspects that are *accepted*, which are copied on purpose.
//! `status()` reports any other suspect that is copied.

use super::cause::{Cause, ExposedSecret};
use super::feature::Engine;
use super::fix::Fix;
use super::names::NameResolver;
use super::problem::{ProblemCollector, ProblemLevel};
use super::table::Table;
use super::{partitions, store, trigger};
use crate::pg::catalog::columns;
use crate::pg::catalog::defaults;
use crate::pg::catalog::quote_ident;
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{self, lookup};
use crate::state::module_tables;
use crate::text::secret::{
    is_name_of_secret_table, looks_like_copy, looks_like_secret_text, looks_secret,
};
use pgrx::pg_sys::{BYTEAOID, LOCKMODE, Oid, ShareRowExclusiveLock};

/// Selects the lists of column names, in `text/secret.rs`, that count as secrets.
#[derive(Clone, Copy, PartialEq)]
pub enum NameLists {
    /// Only the lists of release 0.6.0. A table that was configured by that release cannot have
    /// accepted a column that only the later lists match, so `status()` reports such a column as a
    /// warning and not as an error.
    First,
    All,
}

/// Returns those of a table's columns that are named like secrets.
fn named_like_secrets(columns: &[columns::Column], lists: NameLists) -> Vec<String> {
    let names: Vec<_> = columns.iter().map(|column| column.name.as_str()).collect();
    let is_text = |oid| PgType::of(oid).category == b'S' || catalog::base_type(oid) == BYTEAOID;
    let secrets = columns.iter().filter(|column| {
        looks_secret(&column.name)
            || lists == NameLists::All
                && is_text(column.type_oid)
                && looks_like_secret_text(&column.name, &names)
    });
    secrets.map(|column| column.name.clone()).collect()
}

/// Returns the columns outside `excluded` that are named like secrets, are generated from a secret
/// or an excluded column, or are named like a copy of an excluded one. Booleans, dates and times
/// never count.
pub fn suspects(table: Oid, excluded: &[String]) -> Vec<String> {
    suspects_by(NameLists::All, table, excluded)
}

pub fn suspects_by(lists: NameLists, table: Oid, excluded: &[String]) -> Vec<String> {
    let mut columns = columns::all(table);
    let named = named_like_secrets(&columns, lists);
    // Ignore booleans (type category B) and dates and times (D), whatever their names.
    columns.retain(|column| !b"BD".contains(&PgType::of(column.type_oid).category));

    // A column named just `key` is a suspect if its table has a name like `api_keys`.
    let is_secret_key = |name: &str| {
        name == "key" && Table::of(table).is_some_and(|table| looks_secret(&table.name.relation))
    };
    let is_suspect = |column: &columns::Column| {
        let name = &column.name;
        named.contains(name)
            || is_secret_key(name)
            || defaults::inputs(table, column)
                .iter()
                .any(|source| excluded.contains(source) || named.contains(source))
            || excluded.iter().any(|source| looks_like_copy(name, source))
    };

    let names = columns
        .into_iter()
        .filter(is_suspect)
        .map(|column| column.name);
    names.filter(|name| !excluded.contains(name)).collect()
}

/// Checks whether the table's name or its primary key suggests that its rows are secrets as a
/// whole.
pub fn table_looks_secret(table: &Table) -> bool {
    let named = named_like_secrets(&columns::all(table.oid), NameLists::All);
    is_name_of_secret_table(&table.name.relation)
        || table
            .primary_key()
            .iter()
            .any(|column| named.contains(column))
}

/// Returns the suspects to list as accepted in a trigger argument: all of them, or none on a
/// module's table, whose trigger arguments must stay as the module defines them.
pub fn to_accept(table: &Table, mut suspects: Vec<String>) -> Vec<String> {
    if !suspects.is_empty() && module_tables::contains(&table.name) {
        suspects.clear();
    }
    suspects
}

/// Accepts the suspects that [`NameLists::First`] finds, in all tables whose owner's privileges the
/// current user has. This is for the upgrade from a release before 0.5.0, which accepted none.
pub fn accept_existing(engines: &[&'static Engine]) {
    with_secrets_accepted(engines)
        .iter()
        .for_each(partitions::write);
}

/// Returns the locks that [`accept_existing`] needs.
pub fn locks(engines: &[&'static Engine]) -> Vec<(Oid, LOCKMODE)> {
    let tables = with_secrets_accepted(engines)
        .into_iter()
        .map(|one| one.table.oid);
    let tables = tables.flat_map(|table| [table].into_iter().chain(lookup::partitions(table)));
    tables
        .map(|table| (table, ShareRowExclusiveLock as LOCKMODE))
        .collect()
}

/// Returns the features whose trigger argument [`accept_existing`] must change, each with its new
/// argument.
fn with_secrets_accepted(engines: &[&'static Engine]) -> Vec<store::Attachment> {
    let mut all = store::on(engines, &trigger::tables());
    all.retain_mut(|one| {
        let before = one.spec.text();
        one.spec.accept_secrets(&one.table);
        one.spec.text() != before && one.table.is_owned_by_caller()
    });
    all
}

/// Updates the names in `accepted` after a migration. A dropped column is removed silently:
/// `names.uses.dropped` is restored, because the commit emits a notice for each column in it.
pub fn follow(names: &mut NameResolver, accepted: &mut Vec<String>) {
    let dropped = names.uses.dropped.clone();
    accepted.retain(|name| names.has_known(name));
    names.marked_columns(accepted);
    names.uses.dropped = dropped;
}

/// Returns the suspects that are not in `accepted`. Returns none for a module's table, and none
/// until the upgrade to 0.5.0 has accepted the existing ones and created `community_state.erasure`.
pub fn unaccepted(table: &Table, mut suspects: Vec<String>, accepted: &[String]) -> Vec<String> {
    suspects.retain(|name| !accepted.contains(name) && crate::state::has_table("erasure"));
    to_accept(table, suspects)
}

fn describe(table: &Table, column: &str, target: &str) -> String {
    format!(
        "column \"{column}\" of {} looks like a secret, and reaches {target}: repeat the create call to exclude or accept it",
        table.name
    )
}

/// Adds a problem for each column that `unaccepted` returns, if `check` wants warnings. These
/// problems are only reported, and reject no migration.
pub fn report(
    check: &mut ProblemCollector,
    target: &'static str,
    unaccepted: impl Fn(NameLists) -> Vec<String>,
    fixes: impl Fn(&str) -> Vec<Fix>,
) {
    if check.wants_warnings {
        for column in unaccepted(NameLists::All) {
            let secret = ExposedSecret {
                sentence: describe(check.table, &column, target),
                column: format!("{}.{}", check.table.name, quote_ident(&column)),
                target,
                is_uncertain: !unaccepted(NameLists::First).contains(&column),
                fixes: fixes(&column),
            };
            check.add(Cause::Secret(secret), ProblemLevel::Warns);
        }
    }
}
