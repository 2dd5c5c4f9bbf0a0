//! Validates the arguments of `protect_columns`, and creates or drops its triggers. A module is a
//! schema that the extension installs, such as `forum`.

use super::key_check;
use super::spec::Protection;
use crate::attachment::locks::SetupLocks;
use crate::attachment::{bypass, check, module_base, store};
use crate::error;
use crate::pg::catalog::{self, lookup};
use pgrx::pg_sys::Oid;
use serde_json::Value;
use std::collections::{BTreeMap, HashSet};

pub fn parse_functions(document: Value) -> BTreeMap<String, String> {
    let text = document.to_string();
    serde_json::from_value(document)
        .unwrap_or_else(|_| error::raise(error::protect::invalid_functions(&text)))
}

/// Replaces the table's lists. On a module's table, the owner's call keeps the module's lists, and
/// the module's call keeps the owner's.
pub fn attach(table: Oid, given: Protection) {
    catalog::require_own_table(table);
    let complete = || {
        let exists = |name: &str| lookup::column_number(table, name).is_some();
        module_base::complete(table, given.clone()).for_columns(exists)
    };
    SetupLocks::default()
        .for_write(table, &complete())
        .acquire();

    if given.columns().next().is_some() {
        bypass::refuse_children::<Protection>(table);
    }
    check::require_valid(table, &given);
    let mut seen = HashSet::new();
    for name in given.columns() {
        let is_reset_and_changed_by_function =
            given.server.contains(name) && given.functions.contains_key(name);
        if !seen.insert(name) && !is_reset_and_changed_by_function {
            error::raise(error::protect::listed_twice(name));
        }
    }

    // Another session may have changed the stored lists before the lock was acquired.
    store::write(table, &complete());
    key_check::add_trigger(table);
}

/// Removes the protection, except that of a module. Returns false if the table had none.
pub fn detach(table: Oid) -> bool {
    catalog::require_own_table(table);
    if module_base::recorded::<Protection>(table).is_some() {
        attach(table, Protection::default());
        return true;
    }

    SetupLocks::default()
        .for_removal(table, &Protection::default())
        .acquire();
    store::take::<Protection>(table).is_some()
}
