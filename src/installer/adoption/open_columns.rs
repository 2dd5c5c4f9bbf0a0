//! Reports which of the application's own columns a module's policies and grants expose to the app
//! roles `anon` and `authenticated`, such as a column `phone` added to `spaces.profiles`.

use super::usage::TableUsage;
use crate::attachment::store;
use crate::engines::protect::spec::Protection;
use crate::installer::compare::kind::ObjectKind;
use crate::pg::catalog::{self, quote_qualified};
use crate::pg::query;

/// Returns a message that says which app roles can read or write the columns `own`, whose names are
/// quoted. Returns `None` if they reach none of them, or if the module gives them no access to the
/// table.
pub fn describe(usage: TableUsage, own: &[String]) -> Option<String> {
    let openings = usage.basic_openings();
    if own.is_empty() || openings.is_empty() {
        return None;
    }

    let table = catalog::find(usage.schema, usage.table)?;
    let protection = store::read::<Protection>(table).unwrap_or_default();
    let listed = || protection.columns().cloned();
    let arguments = [
        table.into(),
        own.to_vec().into(),
        listed()
            .filter(|name| protection.guards_insert(name))
            .collect::<Vec<_>>()
            .into(),
        listed()
            .filter(|name| protection.guards_update(name))
            .collect::<Vec<_>>()
            .into(),
    ];
    let mut ways = query::values::<String>(include_str!("open_columns.sql"), &arguments);

    // App roles cannot access the columns directly, but may still reach them through a function
    // that returns the rows, or a log that copies them.
    if ways.is_empty() {
        let other = openings.iter().find(|key| key.relation != usage.table)?;
        let verb = match other.kind {
            ObjectKind::FunctionGrant => "call",
            _ => "read their copies in",
        };
        ways.push(format!("they can {verb} {}", other.bare_name()));
    }

    Some(format!(
        "the module's policies and grants open your columns {} of table {} to app roles: {}",
        own.join(", "),
        quote_qualified(usage.schema, usage.table),
        ways.join("; ")
    ))
}
