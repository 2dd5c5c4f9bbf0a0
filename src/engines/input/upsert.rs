//! Recognizes an upsert that repeats a stored value, which value rules must leave unchanged.
//!
//! Suppose that `contacts.phone` has an invalid value that is older than its rule, and a client
//! saves the whole row with `INSERT … ON CONFLICT (id) DO UPDATE`. The BEFORE INSERT trigger has no
//! old row to compare with. So it searches unique indexes for a conflicting row with the same value
//! in the validated column, `phone`.

use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::query::{self, Snapshot, Statement};
use crate::pg::rows::row::{StoredColumn, TriggerTuple};
use crate::pg::rows::unique_conflict;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::{PgRelation, pg_sys};

/// Compares one validated column of a new row with the stored rows that conflict with it.
pub struct StoredValue {
    column: StoredColumn,
    /// For each table through which the stored row can be read, a query that finds the row with the
    /// `ctid` $2 if its value is identical to $1.
    comparisons: Vec<(pg_sys::Oid, Statement)>,
}

impl StoredValue {
    /// If `table` is a partition, `origin` is the partitioned table with the rule. Applications
    /// usually have privileges and policies on that table only.
    pub fn of(table: &PgRelation, origin: pg_sys::Oid, name: &str) -> StoredValue {
        let column = catalog::stored_column(&catalog::column(table, name));
        let comparison = |source: pg_sys::Oid| {
            let sql = format!(
                "SELECT true FROM {} t
                 WHERE t.tableoid OPERATOR(pg_catalog.=) '{}' AND t.ctid OPERATOR(pg_catalog.=) $2
                   AND pg_catalog.record_image_eq(ROW(t.{}), ROW($1))",
                RelationName::of(source)?,
                table.oid().to_u32(),
                quote_ident(name)
            );
            let statement = Statement::new(sql, &[column.type_oid, pg_sys::TIDOID]);
            Some((source, statement.unpinned()))
        };

        let mut sources = vec![table.oid(), origin];
        sources.dedup();
        StoredValue {
            column,
            comparisons: sources.into_iter().filter_map(comparison).collect(),
        }
    }

    /// Returns true if `new` conflicts with a stored row that has the same value in the validated
    /// column. It reads that row with the current user's privileges, so it reveals nothing about
    /// hidden rows. Returns false without SELECT on the whole table.
    pub fn is_repeated_by(&self, new: &TriggerTuple) -> bool {
        let mut readable: Vec<_> = self.comparisons.iter().collect();
        readable.retain(|(source, _)| catalog::may_select(*source));
        if readable.is_empty() {
            return false;
        }
        let has_same_value = |row: pg_sys::ItemPointerData| {
            new.arguments(&[self.column]).is_some_and(|mut arguments| {
                arguments.push(row.into());
                let finds = |query: &Statement| !query::rows(query, &arguments, |_| ()).is_empty();
                readable.iter().any(|(_, comparison)| finds(comparison))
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
