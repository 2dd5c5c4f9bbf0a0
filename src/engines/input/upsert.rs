//! Recognizes an upsert that repeats a stored value, which value rules must leave unchanged.
//!
//! Suppose that `contacts.phone` has an invalid value that is older than its rule, and a client
//! saves the whole row with `INSERT … ON CONFLICT (id) DO UPDATE`. The BEFORE INSERT trigger has no
//! old row to compare with. So it searches unique indexes for a conflicting row with the same value
//! in the validated column, `phone`.

use crate::pg::catalog::{self, quote_ident};
use crate::pg::query::{self, Snapshot, Statement};
use crate::pg::rows::row::{StoredColumn, TriggerTuple};
use crate::pg::rows::unique_conflict;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::{PgRelation, pg_sys};

/// Compares one validated column of a new row with the stored rows that conflict with it.
pub struct StoredValue {
    table: pg_sys::Oid,
    column: StoredColumn,
    /// Finds the row with the `ctid` $2 if its value is identical to $1.
    comparison: Statement,
}

impl StoredValue {
    pub fn of(table: &PgRelation, name: &str) -> StoredValue {
        let column = catalog::stored_column(&catalog::column(table, name));
        let sql = format!(
            "SELECT true FROM ONLY {} t
             WHERE t.ctid OPERATOR(pg_catalog.=) $2 AND pg_catalog.record_image_eq(ROW(t.{}), ROW($1))",
            catalog::qualified_name(table),
            quote_ident(name)
        );
        StoredValue {
            table: table.oid(),
            column,
            comparison: Statement::new(sql, &[column.type_oid, pg_sys::TIDOID]).unpinned(),
        }
    }

    /// Returns true if `new` conflicts with a stored row that has the same value in the validated
    /// column. It reads that row with the current user's privileges, so it reveals nothing about
    /// hidden rows. Returns false without SELECT on the whole table.
    pub fn is_repeated_by(&self, new: &TriggerTuple) -> bool {
        if !catalog::may_select(self.table) {
            return false;
        }
        let has_same_value = |row: pg_sys::ItemPointerData| {
            new.arguments(&[self.column]).is_some_and(|mut arguments| {
                arguments.push(row.into());
                !query::rows(&self.comparison, &arguments, |_| ()).is_empty()
            })
        };

        // Both steps need one snapshot, because a concurrent UPDATE gives the row another `ctid`.
        let _snapshot = Snapshot::New.enter();
        // An index's expression can fail for a value that is not normalized yet. Treat that as "no
        // row found", so that the value is validated.
        attempt_unless_locked(|| unique_conflict::find(new).into_iter().any(has_same_value))
            .unwrap_or(false)
    }
}
