//! Validates the arguments of `protect_columns`, and creates or drops its triggers. A module is a
//! schema that the extension installs, such as `forum`.

use super::findings;
use super::spec::Protection;
use crate::attachment::feature::FeatureHooks;
use crate::attachment::locks::SetupLocks;
use crate::attachment::table::Table;
use crate::attachment::{check, fix, module_script, store};
use crate::error;
use crate::pg::catalog;
use crate::pg::catalog::lookup::RelationName;
use crate::state::module_tables;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use serde_json::Value;
use std::collections::{BTreeMap, HashSet};

pub fn parse_functions(document: Value) -> BTreeMap<String, String> {
    let text = document.to_string();
    serde_json::from_value(document)
        .unwrap_or_else(|_| error::raise(error::protect::invalid_functions(&text)))
}

pub fn attach(table: Oid, protection: &Protection) {
    catalog::require_own_table(table);
    SetupLocks::default().for_write(table, protection).acquire();

    check::require_valid(table, protection);
    let mut seen = HashSet::new();
    for name in protection.columns() {
        let is_reset_and_changed_by_function =
            protection.server.contains(name) && protection.functions.contains_key(name);
        if !seen.insert(name) && !is_reset_and_changed_by_function {
            error::raise(error::protect::listed_twice(name));
        }
    }

    if !module_script::is_running() {
        if let Some(previous) = store::read(table) {
            warn_of_module_columns(table, &previous, protection);
        }
        findings::warn(&Table::existing(table), protection);
    }
    store::write(table, protection);
}

/// Drops the triggers of `protect_columns`. Returns false if the table had none.
pub fn detach(table: Oid) -> bool {
    catalog::require_own_table(table);
    SetupLocks::default()
        .for_removal(table, &Protection::default())
        .acquire();

    let Some(previous) = store::take(table) else {
        return false;
    };
    warn_of_module_columns(table, &previous, &Protection::default());
    true
}

/// On a module's table, warns if `new` lets clients insert or update one of the module's own
/// columns that `previous` protected. The module's policies rely on that protection.
fn warn_of_module_columns(table: Oid, previous: &Protection, new: &Protection) {
    let name = RelationName::of(table).unwrap_or_default();
    if module_tables::installed_module(&name).is_none() {
        return;
    }

    let mut lost = module_tables::columns(&name);
    lost.retain(|column| {
        previous.guards_insert(column) && !new.guards_insert(column)
            || previous.guards_update(column) && !new.guards_update(column)
    });

    // The hint is not `install_module`, which would also reset the owner's grants and policies.
    if !lost.is_empty()
        && let Some(call) = previous.create_call(&Table::existing(table))
    {
        let repair = fix::select(&call);
        error::protect::module_columns_lost(&lost.join(", "), &name.to_string(), &repair)
            .report(PgLogLevel::WARNING);
    }
}
