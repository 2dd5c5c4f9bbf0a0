//! Recognizes an upsert that repeats a stored value, which value rules must leave unchanged.
//!
//! Suppose that `contacts.phone` has an invalid value that is older than its rule, and a client
//! saves the whole row with `INSERT … ON CONFLICT (id) DO UPDATE`. The BEFORE INSERT trigger has no
//! old row to compare with. So it searches unique indexes for a conflicting row with the same value
//! in the validated column, `phone`.

use crate::pg::catalog::{self, lookup};
use crate::pg::query::{self, Snapshot, Unpinned};
use crate::pg::rows::row::{StoredColumn, TriggerTuple};
use crate::pg::rows::unique_conflict;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::{ItemPointerData, Oid};

/// Returns true if `new` conflicts with a stored row of `table` that has the same value in `column`.
/// The current user must be able to read that row, so the result reveals nothing about hidden rows.
/// For a partition, it is enough to read it through a partitioned table above, which usually has
/// the privileges and policies.
pub fn repeats_stored_value(table: Oid, column: StoredColumn, new: &TriggerTuple) -> bool {
    let mut sources = [vec![table], lookup::ancestors(table)].concat();
    sources.retain(|source| {
        catalog::may_select(*source) && catalog::may_use_schema(lookup::schema(*source))
    });
    if sources.is_empty() {
        return false;
    }

    // Both steps need one snapshot, because a concurrent UPDATE gives the row another `ctid`.
    let _snapshot = Snapshot::New.enter();
    // An index's expression can fail for a value that is not normalized yet. Treat that as "no row
    // found", so that the value is validated.
    let rows = attempt_unless_locked(|| unique_conflict::find(new, column)).unwrap_or_default();
    rows.into_iter().any(|row| {
        sources.iter().any(|source| {
            !catalog::is_row_security_active(*source)
                || attempt_unless_locked(|| is_visible(*source, table, row)) == Ok(true)
        })
    })
}

/// Checks whether the policies of `source` show the current user a row of `table`, which is either
/// `source` itself or one of its partitions.
fn is_visible(source: Oid, table: Oid, row: ItemPointerData) -> bool {
    let name = lookup::RelationName::of(source).unwrap_or_default();
    let rows = if source == table {
        format!("ONLY {name} WHERE true")
    } else {
        // Without the partition's bounds, the query would lock and search every partition.
        let bounds = "SELECT pg_get_partition_constraintdef($1)";
        let bounds = query::value::<String>(bounds, &[table.into()]);
        format!("{name} WHERE {}", bounds.as_deref().unwrap_or("true"))
    };
    let sql = format!(
        "SELECT true FROM {rows} AND tableoid OPERATOR(pg_catalog.=) $1 AND ctid OPERATOR(pg_catalog.=) $2"
    );
    query::is_true(Unpinned(&sql), &[table.into(), row.into()])
}
