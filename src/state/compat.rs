//! Brings the registry of release 0.2.0 to the present format.

use crate::pg::catalog;

const HAS_PRESENT_FORMAT: &str = "
SELECT true FROM pg_attribute WHERE attrelid = to_regclass('community_state.module_object') AND attname = 'is_private'";

pub fn migrate_registry() {
    if catalog::values::<bool>(HAS_PRESENT_FORMAT, &[]).is_empty() {
        catalog::run(include_str!("registry_of_0_2_0.sql"));
    }
}
