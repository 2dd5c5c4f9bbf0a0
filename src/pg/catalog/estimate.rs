//! Reads the planner's estimate of a table's size.

use crate::pg::OpenRelation;
use crate::pg::catalog::{self, lookup};
use pgrx::pg_sys::{self, Oid};

/// Returns the number of rows that the planner expects in a table and its partitions.
pub fn rows(table: Oid) -> f64 {
    let family = lookup::partitions(table).into_iter().chain([table]);
    let estimate = |relation: OpenRelation| {
        let (mut pages, mut rows, mut all_visible) = (0, 0.0, 0.0);
        // SAFETY: the relation is open and locked. The array for the column widths is optional.
        unsafe {
            let widths = std::ptr::null_mut();
            pg_sys::estimate_rel_size(
                relation.as_ptr(),
                widths,
                &mut pages,
                &mut rows,
                &mut all_visible,
            );
        }
        rows
    };
    family
        .filter(|one| !lookup::is_partitioned(*one))
        .filter_map(|one| catalog::try_open(one, pg_sys::AccessShareLock as _))
        .map(estimate)
        .sum()
}
