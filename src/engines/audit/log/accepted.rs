//! An audit log's option `accepted`, which dismisses warnings of `status()`. For example,
//! `analyst, public.users.token` accepts that the role `analyst` reads all entries, and that the
//! column `token` is logged although it looks like a secret.

use super::column_name::ColumnName;
use crate::attachment::options::{self, OptionDefinition};
use crate::attachment::table::Table;
use crate::engines::audit::log::setup::auditor;
use crate::engines::audit::log::{Log, table_name};
use crate::error;
use crate::pg::catalog::{quote_ident, quote_literal};
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

const NAME: &str = "accepted";
const ACCEPTS: &str =
    "existing roles, and columns as schema.table.column, separated by commas and quoted as in SQL";

pub const OPTION: OptionDefinition = OptionDefinition {
    name: NAME,
    accepts: ACCEPTS,
    default: None,
    description: "The columns that an audit log may contain although they look like secrets or unerasable personal data, and the roles that may read it without row-level security.",
    applies: |table| Log::look_up(table).is_ok(),
    parse: |text| {
        let items = attempt(|| split(text)).ok()?;
        let names: BTreeSet<_> = items.iter().map(|item| quote_name(item)).collect();
        Some(names.into_iter().collect::<Vec<_>>().join(", "))
    },
    changed: require_objects,
};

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

fn items(log: Oid) -> Vec<Vec<String>> {
    options::stored(log, NAME).map_or_else(Vec::new, |list| split(&list))
}

/// Raises an error if a newly listed role or column does not exist. Names in `former`, the option's
/// previous value, are exempt because their objects may have been dropped since.
fn require_objects(log: Oid, former: Option<&str>) {
    let former = former.map_or_else(Vec::new, split);
    for item in items(log) {
        let exists = match &item[..] {
            [role] => role == "public" || auditor::role(role).is_some(),
            parts => ColumnName::of(parts).is_some_and(|name| name.find().is_some()),
        };
        if !exists && !former.contains(&item) {
            let name = quote_name(&item);
            error::raise(error::attachment::invalid_option(NAME, &name, ACCEPTS));
        }
    }
}

pub fn roles(log: Oid) -> Vec<String> {
    items(log)
        .into_iter()
        .filter(|item| item.len() == 1)
        .flatten()
        .collect()
}

/// Returns the accepted columns of `table`. A column that was renamed after it was listed is
/// returned under its current name, unless another column now has the listed name.
pub fn columns(log: Oid, table: &Table) -> Vec<String> {
    let items = items(log);
    let all = items
        .iter()
        .filter_map(|item| ColumnName::of(item)?.present(log));
    let own = all.filter(|name| name.find() == Some(table.oid));
    own.map(|name| name.column).collect()
}

/// Returns the SQL for a hint that adds a role or column to the option. The SQL reads the list when
/// it runs, so several hints can run in any order without overwriting each other.
pub fn call(log: Oid, item: &str) -> String {
    let log = quote_literal(&table_name(log));
    let item = quote_literal(item);
    let list = format!("SELECT value FROM community_core.options({log}) WHERE name = '{NAME}'");
    format!("SELECT community_core.set_option({log}, '{NAME}', concat_ws(', ', ({list}), {item}))")
}
