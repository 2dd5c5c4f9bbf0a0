//! Validates the arguments of `protect_columns`, and creates or drops its triggers. A module is a
//! schema that the extension installs, such as `forum`.

use super::key_check;
use super::spec::Protection;
use crate::attachment::call::CallKind;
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

/// Adds `given` to the owner's earlier lists, or ends those if it has no column. A module's call
/// replaces the module's lists. On a module's table, each of the two keeps the other's lists.
pub fn attach(table: Oid, given: Protection) {
    catalog::require_own_table(table);
    let call = CallKind::of::<Protection>(table, |_| true);
    let has_columns = given.columns().next().is_some();
    let exists = |name: &str| lookup::column_number(table, name).is_some();
    let own = || {
        let mut own = given.clone();
        if has_columns && call != CallKind::Module {
            own.inherit(&module_base::owners_part(table), |_| Vec::new());
        }
        own.for_columns(exists)
    };
    let complete = |own: Protection| module_base::complete(call, table, own).for_columns(exists);
    SetupLocks::default()
        .for_write(table, &complete(own()))
        .acquire();

    if has_columns {
        bypass::refuse_children::<Protection>(call, table);
    }
    check::require_valid_in(call, table, &given);
    let mut seen = HashSet::new();
    for name in given.columns() {
        let is_reset_and_changed_by_function =
            given.server.contains(name) && given.functions.contains_key(name);
        if !seen.insert(name) && !is_reset_and_changed_by_function {
            error::raise(error::protect::listed_twice(name));
        }
    }

    // Another session may have changed the stored lists before the lock was acquired.
    let own = own();
    let kept = own.columns().filter(|name| !given.lists(name));
    check::report_kept(table, &given, kept.collect());
    store::write(table, &complete(own));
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
