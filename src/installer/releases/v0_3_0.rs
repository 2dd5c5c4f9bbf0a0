//! Release 0.3.0 changed the tables of the registry, and gave two functions more arguments.

use crate::installer::steps::migration::{grant_to_successors, is_older_than};
use crate::pg::{catalog, query};

pub fn migrate_registry() {
    let registry = catalog::find("community_state", "module_object");
    if registry
        .and_then(|table| catalog::columns::named(table, "is_private"))
        .is_none()
    {
        query::execute_ddl(include_str!("registry_of_0_2_0.sql"));
    }
}

/// Checks whether the installed schema's upgrade can postpone scans of large tables. One from before
/// 0.3.0 cannot, because that release's migration steps read whole tables.
pub fn can_avoid_scans(schema: &str) -> bool {
    !is_older_than(schema, "0.3.0")
}

/// To give a function of the extension more arguments, the upgrade script renames it to
/// `"<name> replaced"` and creates a new one. This copies the old function's grants to the new one.
pub fn pass_on_extension_grants() {
    grant_to_successors("community_core", None);
}
