//! Upgrades `community_state.module` and `module_object` from the format of release 0.2.0, and
//! `waiting_erasure` from that of 0.11.0.

use crate::pg::catalog;
use crate::pg::query;

pub fn add_column_for_marks() {
    let table = catalog::find("community_state", "waiting_erasure");
    if table.is_some_and(|table| catalog::columns::named(table, "is_mark").is_none()) {
        query::execute_ddl(include_str!("waiting_marks.sql"));
    }
}

pub fn migrate_registry() {
    let registry = catalog::find("community_state", "module_object");
    if registry
        .and_then(|table| catalog::columns::named(table, "is_private"))
        .is_none()
    {
        query::execute_ddl(include_str!("registry_of_0_2_0.sql"));
    }
}
