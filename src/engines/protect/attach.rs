//! Checks the lists of a protection, and creates its triggers.

use super::spec::Protection;
use crate::attachment::{check, store};
use crate::error;
use crate::pg::catalog;
use pgrx::pg_sys::Oid;
use serde_json::Value;
use std::collections::{BTreeMap, HashSet};

pub fn functions(document: Value) -> BTreeMap<String, String> {
    let text = document.to_string();
    serde_json::from_value(document)
        .unwrap_or_else(|_| error::raise(error::protect::invalid_functions(&text)))
}

pub fn attach(table: Oid, protection: &Protection) {
    catalog::require_owner(&catalog::open(table));
    check::require(table, protection);
    let mut seen = HashSet::new();
    for name in protection.columns() {
        let is_reset_and_changed_by_function =
            protection.server.contains(name) && protection.functions.contains_key(name);
        if !seen.insert(name) && !is_reset_and_changed_by_function {
            error::raise(error::protect::listed_twice(name));
        }
    }
    store::write(table, protection);
}
