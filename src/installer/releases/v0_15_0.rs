//! Release 0.15.0 stores the counts of brackets, and made `benchmark_position()` depend on the
//! option `subjects_are_users`.

use crate::engines::benchmark::objects::{layout, triggers};
use crate::pg::catalog;
use std::collections::BTreeSet;

/// Migrates the benchmarks whose owner's privileges the current user has. It runs no code of an
/// owner, and does not switch to one, who may have no grant on the extension.
pub fn migrate_benchmarks() {
    for name in BTreeSet::from_iter(triggers::benchmarks()) {
        if name.oid("benchmark").is_some()
            && !layout::has_bracket_counts(&name)
            && name.is_owned_by(catalog::current_user())
        {
            layout::add_bracket_counts(&name);
        }
    }
}
