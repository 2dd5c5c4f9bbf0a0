//! Predicts which writes of a revert would violate a CHECK or NOT NULL constraint.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. Its old values can violate a
//! constraint that was added since, or one such as `starts_at < ends_at` together with a later
//! value of the other column.

use super::stay::{Stay, StayCause, StayReason};
use super::target::UndoTarget;
use super::write::UndoWrite;
use crate::engines::audit::{Operation, in_entry_format};
use crate::pg::catalog::lookup;
use crate::pg::query::{self, Repeated, Snapshot};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::Oid;

/// Omits the constraints that use the whole row or a system column. `conenforced` exists only
/// since PostgreSQL 18.
const CHECKS: &str = "
SELECT pg_get_expr(conbin, conrelid), conkey, convalidated FROM pg_constraint c
WHERE conrelid = $1 AND contype = 'c' AND 0 < ALL (conkey) AND to_jsonb(c) ->> 'conenforced' IS DISTINCT FROM 'false'";

#[derive(PartialEq)]
pub struct CheckConstraint {
    condition: String,
    pub columns: Vec<String>,
    /// If not, a row can violate the constraint already, and then every UPDATE of it fails.
    is_validated: bool,
}

/// Returns the index of each violating write among one table's `writes`, with the constraint's
/// columns. Whether an UPDATE violates a limit on a rollup shows only once that rollup is applied.
pub fn violations(
    target: &UndoTarget,
    writes: &[UndoWrite],
    is_rollup_limit: impl Fn(&CheckConstraint) -> bool,
) -> Vec<(usize, Stay)> {
    let mut found = Vec::new();
    if writes
        .iter()
        .all(|write| write.operation == Operation::Delete)
    {
        return found;
    }

    // In a NOT NULL column of a JSON type, a logged `null` is JSON's null.
    for (name, column) in &target.columns {
        if !column.is_nullable && !column.is_json() && !column.is_computed() {
            for (index, write) in writes.iter().enumerate() {
                if write.wanted.get(name) == Some("null") {
                    found.push((index, violated(target, write, std::slice::from_ref(name))));
                }
            }
        }
    }

    for check in CheckConstraint::all(target.table.oid) {
        let mut own = check.violations(target, writes);
        if is_rollup_limit(&check) {
            own.retain(|(index, _)| writes[*index].operation != Operation::Update);
        }
        found.extend(own);
    }
    found
}

fn violated(target: &UndoTarget, write: &UndoWrite, columns: &[String]) -> Stay {
    let cause = StayCause::of(target, write.row(), columns);
    Stay::caused_by(StayReason::CheckViolated, cause).of_columns(columns.to_vec())
}

impl CheckConstraint {
    pub fn all(table: Oid) -> Vec<CheckConstraint> {
        Snapshot::Latest.run(|| {
            query::rows(CHECKS, &[table.into()], |row| CheckConstraint {
                condition: row.required(1),
                columns: lookup::column_names(table, &row.required::<Vec<i16>>(2)),
                is_validated: row.required(3),
            })
        })
    }

    /// Returns the index of each write that violates this constraint, with its columns.
    pub fn violations(&self, target: &UndoTarget, writes: &[UndoWrite]) -> Vec<(usize, Stay)> {
        let indexes = self.violators(target, writes).into_iter();
        indexes
            .map(|index| (index, violated(target, &writes[index], &self.columns)))
            .collect()
    }

    /// Returns the indexes of the violating writes. If a value is not known in advance, as in a
    /// generated column, or if the condition fails, the real write decides.
    fn violators(&self, target: &UndoTarget, writes: &[UndoWrite]) -> Vec<usize> {
        let columns = &self.columns;
        let is_known = |name| {
            target
                .columns
                .get(name)
                .is_some_and(|one| !one.is_generated)
        };
        if !columns.iter().all(is_known) {
            return Vec::new();
        }
        let concerned = |operation| {
            let indexes = 0..writes.len();
            indexes.filter(move |index| {
                let write = &writes[*index];
                write.operation == operation && (!self.is_validated || write.changes(columns))
            })
        };

        let mut indexes = Vec::new();
        let mut rows = Vec::new();
        for index in concerned(Operation::Insert) {
            if columns.iter().all(|name| writes[index].wanted.has(name)) {
                indexes.push(index);
                rows.push(target.encode(&writes[index].wanted, columns));
            }
        }
        let updates: Vec<_> = concerned(Operation::Update).collect();
        let keys: Vec<_> = updates
            .iter()
            .map(|index| &writes[*index].expected)
            .collect();
        target.each_image(&keys, columns, "", &mut |place, live| {
            indexes.push(updates[place]);
            // `wanted` can have the logged value of a rollup, which the UPDATE does not write.
            let write = &writes[updates[place]];
            let row = live.with(&write.wanted.project(&write.columns));
            rows.push(target.encode(&row, columns));
        });
        if rows.is_empty() {
            return Vec::new();
        }

        let sql = format!(
            r#"SELECT u."audit place" FROM unnest($1) WITH ORDINALITY u ("audit image", "audit place"), {} WHERE NOT ({})"#,
            target.record(r#"u."audit image""#, "k", columns),
            self.condition
        );
        let query = Repeated::new(&sql, rows.len());
        let find = || {
            in_entry_format(target.table.owner, || {
                query::values::<i64>(query, &[rows.into()])
            })
        };
        let places = attempt_unless_locked(find).unwrap_or_default();
        places
            .into_iter()
            .map(|place| indexes[place as usize - 1])
            .collect()
    }
}
