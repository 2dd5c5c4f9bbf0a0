//! Finds rows by their values in a table without a primary key. An undo uses this to detect that
//! deleted rows were already restored.

use super::column::INTEGERS;
use super::target::UndoTarget;
use super::write::UndoWrite;
use crate::engines::audit::{self, in_entry_format};
use crate::pg::catalog::quote_ident;
use crate::pg::query;
use pgrx::pg_sys;
use std::collections::BTreeSet;

/// Checks whether the table has a row that equals one that `writes` would insert. Compares the audited
/// columns that all writes have, except generated, rollup and bookkeeping columns.
pub fn has_equal_row(target: &UndoTarget, writes: &[UndoWrite]) -> bool {
    let mut columns = target.audited();
    columns.retain(|name| {
        let column = &target.columns[name];
        !column.is_bookkeeping_by_name()
            && !column.is_computed()
            && writes.iter().all(|write| write.wanted.has(name))
    });
    let rows: BTreeSet<_> = writes
        .iter()
        .map(|write| target.encode(&write.wanted, &columns))
        .collect();

    let test = |name: &String| {
        let base_type = target.columns[name].base_type;
        let quoted = quote_ident(name);
        let is_simple = INTEGERS.contains(&base_type)
            || base_type == pg_sys::UUIDOID
            || audit::is_string(base_type);

        // Prefer `=`, which can use an index. Otherwise compare as text, which works for every type
        // and for NULL, and still allows a hash join.
        if is_simple
            && writes
                .iter()
                .all(|write| write.wanted.get(name) != Some("null"))
        {
            format!("r.{quoted} = k.{quoted}")
        } else {
            format!("coalesce(r.{quoted}::text, 'null') = coalesce(k.{quoted}::text, 'null')")
        }
    };

    let mut sql = format!("SELECT count(*) > 0 FROM {} r", target.name);
    if !columns.is_empty() {
        sql += &format!(
            " WHERE EXISTS (SELECT FROM unnest($1) u (image), {} WHERE {})",
            target.record("u.image", "k", &columns),
            columns.iter().map(test).collect::<Vec<_>>().join(" AND ")
        );
    }
    let find = || query::is_true(&sql, &[Vec::from_iter(rows).into()]);
    in_entry_format(target.table.owner, find)
}
