//! Distinguishes the tables of modules, such as `forum`, from those of the application.

use super::as_owner_of;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::query::{self, Snapshot};
use std::collections::BTreeMap;

/// Returns the module that defines table $2 in schema $1. Removed modules count only if $3. The
/// modules have thousands of objects, so the LATERAL subquery reads only those of that schema.
const MODULE: &str = "
SELECT m.module FROM community_state.module m, LATERAL (
    SELECT FROM community_state.module_object o
    WHERE (o.schema, o.origin, o.kind, o.relation) = (m.schema, 'module', 'table', $2) AND o.is_private = (m.schema <> $1) LIMIT 1) o
WHERE $1 IN (m.schema, m.schema || '_private') AND (m.removed_at IS NULL OR $3)";

fn module(table: &RelationName, may_be_removed: bool) -> Option<String> {
    let arguments = [
        table.schema.as_str().into(),
        table.relation.as_str().into(),
        may_be_removed.into(),
    ];
    as_owner_of("module_object", || {
        Snapshot::Latest.run(|| query::value(MODULE, &arguments))
    })?
}

/// Checks whether the table belongs to a module. A table that `remove_module()` has kept does not,
/// because it is then recorded with the origin `kept`.
pub fn contains(table: &RelationName) -> bool {
    module(table, true).is_some()
}

/// Returns the name of the module that defines the table, unless that module was removed.
pub fn installed_module(table: &RelationName) -> Option<String> {
    module(table, false)
}

/// Returns the definitions of the triggers that an installed module has on the table.
pub fn triggers(table: &RelationName) -> Vec<String> {
    named_triggers(table).into_values().collect()
}

/// Returns the definitions of [`triggers`] by their names.
pub fn named_triggers(table: &RelationName) -> BTreeMap<String, String> {
    let query = "
SELECT o.name, o.definition FROM community_state.module m, LATERAL (
    SELECT name, definition FROM community_state.module_object o
    WHERE (o.schema, o.origin, o.kind, o.relation) = (m.schema, 'module', 'trigger', $2) AND o.is_private = (m.schema <> $1) OFFSET 0) o
WHERE $1 IN (m.schema, m.schema || '_private') AND m.removed_at IS NULL";
    let arguments = [table.schema.as_str().into(), table.relation.as_str().into()];
    let read = || {
        query::rows(query, &arguments, |row| {
            (row.required::<String>(1), row.required::<String>(2))
        })
    };
    let rows = as_owner_of("module_object", || Snapshot::Latest.run(read));
    rows.into_iter().flatten().collect()
}

/// Returns the columns that a module defines in a table of its main schema, without those that the
/// application has added.
pub fn columns(table: &RelationName) -> Vec<String> {
    let query = "SELECT name FROM community_state.module_object
                 WHERE (schema, origin, kind, relation) = ($1, 'module', 'column', $2) ORDER BY name";
    let arguments = [table.schema.as_str().into(), table.relation.as_str().into()];
    as_owner_of("module_object", || {
        Snapshot::Latest.run(|| query::values(query, &arguments))
    })
    .unwrap_or_default()
}
