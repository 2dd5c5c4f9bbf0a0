//! Looks for columns that may be secrets, for the engines that copy whole rows. A create call accepts those that exist,
//! and a later one is a reported problem until the call is repeated.

use super::kind::Engine;
use super::names::Names;
use super::problem::{Check, Level};
use super::table::Table;
use super::{partitions, store, trigger};
use crate::pg::catalog::columns;
use crate::pg::catalog::defaults;
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{self, lookup};
use crate::state::module_tables;
use crate::text::secret::{is_name_of_secret_table, looks_like_copy, looks_secret};
use pgrx::pg_sys::{LOCKMODE, Oid, ShareRowExclusiveLock};

/// Returns the columns outside `excluded` that are named like secrets, or that copy a secret or an excluded column.
pub fn suspects(table: Oid, excluded: &[String]) -> Vec<String> {
    let mut columns = columns::all(table);
    // A flag or a time is no secret, whatever its name.
    columns.retain(|column| !b"BD".contains(&PgType::of(column.type_oid).category));
    // A table such as api_keys says what its column `key` holds.
    let is_secret_key = |name: &str| {
        name == "key" && Table::of(table).is_some_and(|table| looks_secret(&table.name.relation))
    };
    let is_suspect = |column: &columns::Column| {
        let name = &column.name;
        looks_secret(name)
            || is_secret_key(name)
            || defaults::inputs(table, column)
                .iter()
                .any(|source| excluded.contains(source) || looks_secret(source))
            || excluded.iter().any(|source| looks_like_copy(name, source))
    };
    let names = columns
        .into_iter()
        .filter(is_suspect)
        .map(|column| column.name);
    names.filter(|name| !excluded.contains(name)).collect()
}

/// Checks whether the table's name or its primary key suggests that its rows are secrets as a whole.
pub fn table_looks_secret(table: &Table) -> bool {
    is_name_of_secret_table(&table.name.relation)
        || table
            .primary_key()
            .iter()
            .any(|column| looks_secret(column))
}

/// Returns those of the suspects that an argument has to accept. The arguments on a module's table are the module's.
pub fn to_accept(table: &Table, mut suspects: Vec<String>) -> Vec<String> {
    if !suspects.is_empty() && module_tables::has(&table.name) {
        suspects.clear();
    }
    suspects
}

/// Has the caller's attachments accept the columns that exist. It is for the upgrade from a release that stored none.
pub fn accept_existing(engines: &[&'static Engine]) {
    accepting(engines).iter().for_each(partitions::write);
}

/// Returns the locks that [`accept_existing`] needs.
pub fn locks(engines: &[&'static Engine]) -> Vec<(Oid, LOCKMODE)> {
    let tables = accepting(engines).into_iter().map(|one| one.table.oid);
    let tables = tables.flat_map(|table| [table].into_iter().chain(lookup::partitions(table)));
    tables
        .map(|table| (table, ShareRowExclusiveLock as LOCKMODE))
        .collect()
}

/// Returns the caller's attachments that have columns to accept, each with its new argument.
fn accepting(engines: &[&'static Engine]) -> Vec<store::Attachment> {
    let mut all = store::on(engines, &trigger::tables());
    all.retain_mut(|one| {
        let before = one.spec.text();
        one.spec.accept_secrets(&one.table);
        one.spec.text() != before
            && catalog::has_privileges_of(catalog::current_user(), one.table.owner)
    });
    all
}

/// Follows the accepted columns through a migration. A dropped one leaves the list.
pub fn follow(names: &mut Names, accepted: &mut Vec<String>) {
    let dropped = names.uses.dropped.clone();
    accepted.retain(|name| names.has_known(name));
    names.marked(accepted);
    names.uses.dropped = dropped;
}

/// Describes each suspect that is not accepted. Before the upgrade has accepted the existing ones, none counts.
pub fn unaccepted(
    table: &Table,
    mut suspects: Vec<String>,
    accepted: &[String],
    target: &str,
) -> Vec<String> {
    suspects.retain(|name| !accepted.contains(name) && crate::state::has("erasure"));
    let text = |name| {
        format!(
            "column \"{name}\" of {} looks like a secret, and reaches {target}: repeat the create call to exclude or accept it",
            table.name
        )
    };
    to_accept(table, suspects).into_iter().map(text).collect()
}

/// Notes the texts of [`unaccepted`] as problems that refuse nothing.
pub fn report(check: &mut Check, texts: impl FnOnce(&Table) -> Vec<String>) {
    if check.wants_warnings {
        for text in texts(check.table) {
            check.note(text, Level::Warns);
        }
    }
}

pub fn warn(texts: Vec<String>) {
    for text in texts {
        pgrx::warning!("{text}");
    }
}
