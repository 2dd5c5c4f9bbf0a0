//! Reads the size of a table, or the planner's estimate of it.

use crate::pg::OpenRelation;
use crate::pg::catalog::{self, lookup};
use pgrx::pg_sys::{self, Oid};
use pgrx::{IntoDatum, direct_function_call};

/// Checks whether the table's file has a page, without reading rows.
pub fn has_pages(table: Oid) -> bool {
    let arguments = [table.into_datum(), "main".into_datum()];
    // SAFETY: the function takes a regclass and a text. It returns NULL for a dropped table.
    unsafe { direct_function_call::<i64>(pg_sys::pg_relation_size, &arguments) > Some(0) }
}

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
