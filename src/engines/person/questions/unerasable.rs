//! Finds *unerasable* tables: application tables that lead to a table of `declare_people`,
//! and were passed to `audit_changes` without `erasable`. Their log entries keep a deleted person's
//! values.

use crate::attachment::call::CallKind;
use crate::attachment::finding::Finding;
use crate::attachment::fix::{Fix, select};
use crate::attachment::module_script;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::{
    can_become_erasable, is_unerasable_by_default, unerasable_by_default,
};
use crate::engines::person::map;
use crate::engines::person::map::case::ErasureScope;
use crate::engines::person::map::defaults;
use crate::error::{self, ErrorReport};
use crate::pg::catalog;
use crate::state::module_tables;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

/// Returns the current user's unerasable tables, each with its warning. `related` limits the result
/// to that table and, if it is a table of people, to the tables that lead to it.
fn find(related: Option<Oid>) -> Vec<(Table, ErrorReport)> {
    if module_script::is_running() || defaults::declared().is_empty() {
        return Vec::new();
    }

    let mut links = map::links();
    links.retain(|link| {
        !link.people.is_empty()
            && link.erasure_scope() != ErasureScope::Nothing
            && related.is_none_or(|table| link.table.oid == table || link.people.contains(&table))
            && catalog::has_privileges_of(catalog::current_user(), link.table.owner)
            && is_unerasable_by_default(link.table.oid)
            && !module_tables::contains(&link.table.name)
    });
    links.dedup_by_key(|link| link.table.oid);

    let described = links.into_iter().map(|link| {
        let warning = if link.table.primary_key().is_empty() {
            error::audit::unerasable_without_key
        } else {
            error::audit::unerasable_people
        };
        let warning = warning(&link.table.name.to_string(), &link.table.literal());
        (link.table, warning)
    });
    described.collect()
}

/// Runs `declare`, which stores a declaration on `table`. Raises 55000 if it has made a table
/// unerasable, unless it repairs a lost declaration or is part of a restore. Otherwise warns about the
/// related tables that are unerasable.
pub fn check_declaration(table: Oid, call: CallKind, declare: impl FnOnce()) {
    // Reading the map is slow, and few databases have such a recording.
    let has_candidates = || {
        let mut tables = unerasable_by_default().into_iter().filter_map(Table::of);
        tables.any(|one| !module_tables::contains(&one.name))
    };
    if call == CallKind::Module || !has_candidates() {
        return declare();
    }
    let before: Vec<_> = find(None).into_iter().map(|(known, _)| known.oid).collect();
    declare();

    let mut added: Vec<_> = find(None).into_iter().map(|(found, _)| found).collect();
    added.retain(|found| !before.contains(&found.oid));
    if !added.is_empty() && call == CallKind::New {
        let names: Vec<_> = added.iter().map(|one| one.name.to_string()).collect();
        let calls: Vec<_> = added
            .iter()
            .map(|one| choice(one, can_become_erasable(one.oid)))
            .collect();
        error::raise(error::person::unerasable_tables(
            &names.join(", "),
            &calls.join("; "),
        ));
    }
    for (_, warning) in find(Some(table)) {
        warning.report(PgLogLevel::WARNING);
    }
}

fn choice(table: &Table, erasable: bool) -> String {
    select(&format!(
        "audit_changes({}, erasable => {erasable})",
        table.literal()
    ))
}

pub fn is_unerasable(table: Oid) -> bool {
    let tables = find(Some(table));
    tables.iter().any(|(found, _)| found.oid == table)
}

/// Warns if `table` is unerasable. Called when `audit_changes` repeats a stored recording.
pub fn warn_of_table(table: Oid) {
    if is_unerasable_by_default(table)
        && let Some((_, warning)) = find(Some(table))
            .into_iter()
            .find(|(found, _)| found.oid == table)
    {
        warning.report(PgLogLevel::WARNING);
    }
}

pub fn all() -> Vec<Finding> {
    let finding = |(table, warning): (Table, ErrorReport)| {
        let call = |erasable| choice(&table, erasable);
        let keep = "to keep all entries on purpose";
        let fixes = if table.primary_key().is_empty() {
            [
                Fix::repair(keep, call(false)),
                Fix::advice("This keeps all entries. Otherwise add a primary key, and pass true."),
            ]
        } else {
            [
                Fix::repair("to make new entries erasable", call(true)),
                Fix::choice(keep, call(false)),
            ]
        };
        Finding::warning(&table.name, warning.message()).with_fixes(fixes)
    };

    find(None).into_iter().map(finding).collect()
}
