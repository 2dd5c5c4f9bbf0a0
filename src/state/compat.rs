//! Upgrades `community_state.module` and `module_object` from the format of release 0.2.0, and
//! `waiting_erasure` from that of 0.11.0.

use crate::pg::catalog;
use crate::pg::query;

pub fn add_column_for_marks() {
    let table = catalog::find("community_state", "waiting_erasure");
    if table.is_some_and(|table| catalog::columns::named(table, "is_mark").is_none()) {
        query::execute_ddl(
            "ALTER TABLE community_state.waiting_erasure ADD is_mark boolean NOT NULL DEFAULT false",
        );
    }

    // Release 0.12.0 had the column, but with another comment.
    let has_comment = "
SELECT col_description(attrelid, attnum) LIKE 'The person was marked%' FROM pg_attribute
WHERE attrelid = 'community_state.waiting_erasure'::regclass AND attname = 'is_mark'";
    if table.is_some() && !query::is_true(has_comment, &[]) {
        query::execute_ddl(include_str!("mark_comment.sql"));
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
