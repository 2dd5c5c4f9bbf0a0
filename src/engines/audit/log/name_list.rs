//! Reads and checks an audit log's options that list SQL names, such as
//! `analyst, public.users.token`. Each function gets the name of the `option`.

use super::column_name::ColumnName;
use super::table_name;
use crate::attachment::options::{self, OptionDefinition};
use crate::error;
use crate::pg::catalog::{quote_ident, quote_literal};
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

/// Returns the list sorted and without duplicates, or `None` if it is malformed.
pub fn normalize(list: &str) -> Option<String> {
    let items = attempt(|| split(list)).ok()?;
    let names: BTreeSet<_> = items.iter().map(|item| quote_name(item)).collect();
    Some(names.into_iter().collect::<Vec<_>>().join(", "))
}

/// Parses a list of SQL names: `analyst, public.users.token` becomes
/// `[[analyst], [public, users, token]]`.
fn split(list: &str) -> Vec<Vec<String>> {
    let mut is_quoted = false;
    let items = list.split(|letter| {
        is_quoted ^= letter == '"';
        letter == ',' && !is_quoted
    });
    items
        .flat_map(|item| query::values("SELECT parse_ident($1)", &[item.into()]))
        .collect()
}

fn quote_name(item: &[String]) -> String {
    item.iter()
        .map(|part| quote_ident(part))
        .collect::<Vec<_>>()
        .join(".")
}

pub fn items(log: Oid, option: &str) -> Vec<Vec<String>> {
    options::stored(log, option).map_or_else(Vec::new, |list| split(&list))
}

/// Raises an error unless the object of each newly listed name `exists`. Names in `former`, the
/// option's previous value, are exempt because their objects may have been dropped since.
pub fn require_objects(
    log: Oid,
    option: &OptionDefinition,
    former: Option<&str>,
    exists: fn(&[String]) -> bool,
) {
    let former = former.map_or_else(Vec::new, split);
    for item in items(log, option.name) {
        if !exists(&item) && !former.contains(&item) {
            let name = quote_name(&item);
            error::raise(error::attachment::invalid_option(
                option.name,
                &name,
                option.accepts,
            ));
        }
    }
}

pub fn is_existing_column(item: &[String]) -> bool {
    ColumnName::of(item).is_some_and(|name| name.find().is_some())
}

/// Returns the table and the name of each listed column. A column that was renamed after it was
/// listed is returned under its current name, unless another column now has the listed name.
pub fn columns(log: Oid, option: &str) -> Vec<(Oid, String)> {
    let items = items(log, option).into_iter();
    items
        .filter_map(|item| ColumnName::of(&item)?.present(log))
        .filter_map(|name| Some((name.find()?, name.column)))
        .collect()
}

/// Returns the SQL for a hint that adds an item to the list. The SQL reads the list when it runs,
/// so several hints can run in any order without overwriting each other.
pub fn call_to_add(log: Oid, option: &str, item: &str) -> String {
    call_to_add_by_name(&table_name(log), option, item)
}

pub fn call_to_add_by_name(log: &str, option: &str, item: &str) -> String {
    let log = quote_literal(log);
    let item = quote_literal(item);
    let list = format!("SELECT value FROM community_core.options({log}) WHERE name = '{option}'");
    format!(
        "SELECT community_core.set_option({log}, '{option}', concat_ws(', ', ({list}), {item}))"
    )
}
