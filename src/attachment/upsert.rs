//! Tells a BEFORE INSERT trigger that its row is an upsert of a stored one.
//!
//! A client saves a whole row with `INSERT … ON CONFLICT (id) DO UPDATE`. A value rule must then
//! accept an invalid `phone` that is older than the rule, and a protected `id` must not be replaced
//! by its default. The trigger has no old row, so it searches the unique indexes for a conflict.
//!
//! Only rows that the current user can read count, so the result reveals nothing about hidden ones.

use crate::pg::catalog::{self, columns, lookup, operators, quote_ident};
use crate::pg::query::{self, Snapshot, Unpinned};
use crate::pg::rows::row::{StoredColumn, TriggerTuple};
use crate::pg::rows::unique_conflict::{self, Conflict, ConflictSearch};
use crate::pg::transaction::row_lock;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;
use std::cell::Cell;
use std::iter::zip;

/// The protected columns of a new row that have the client's values, because the row conflicts.
struct KeptKeys {
    table: Oid,
    values: Vec<(StoredColumn, Option<String>)>,
}

backend_state! {
    /// Passes from the protection's trigger to that of the value rules, which fires next.
    static KEPT: Cell<Option<KeptKeys>> = Cell::new(None);
}

/// Notes that `new` may have its values in `columns` only as long as it conflicts with a stored row.
pub fn keep_keys(table: Oid, columns: &[StoredColumn], new: &TriggerTuple) {
    let values = columns.iter().map(|&one| (one, new.text(one))).collect();
    KEPT.set(Some(KeptKeys { table, values }));
}

/// Returns the numbers of the columns that [`keep_keys`] has noted for `new`, and forgets them.
pub fn take_kept_keys(table: Oid, new: &TriggerTuple) -> Vec<i16> {
    let kept = KEPT.take().filter(|kept| kept.table == table);
    kept.into_iter()
        .flat_map(|kept| kept.values)
        .filter(|(column, value)| new.text(*column) == *value)
        .map(|(column, _)| column.number)
        .collect()
}

/// Returns those of `columns` that are in no unique index on which `new` conflicts.
pub fn keys_without_conflict(table: Oid, columns: &[i16], new: &TriggerTuple) -> Vec<i16> {
    let conflicts = lock_conflicts(table, columns, new);
    let mut columns = columns.to_vec();
    columns.retain(|number| !conflicts.iter().any(|one| one.columns.contains(number)));
    columns
}

/// Returns true if `new` conflicts with a stored row of `table` that has the same value in `column`.
pub fn repeats_stored_value(table: Oid, column: StoredColumn, new: &TriggerTuple) -> bool {
    // Both steps of the search need one snapshot, because a concurrent UPDATE gives the row another
    // `ctid`.
    let _snapshot = Snapshot::New.enter();
    !readable_conflicts(table, new, ConflictSearch::SameValue(column)).is_empty()
}

/// Returns the conflicts of `new` in the unique indexes that include one of `columns`. Their stored
/// rows are locked, so that no other transaction ends a conflict before PostgreSQL looks for it.
fn lock_conflicts(table: Oid, columns: &[i16], new: &TriggerTuple) -> Vec<Conflict> {
    loop {
        pgrx::check_for_interrupts();
        let search = || readable_conflicts(table, new, ConflictSearch::KeysWith(columns));
        let conflicts = Snapshot::Latest.run(search);
        // Search again if another transaction has changed or deleted a row meanwhile.
        let lock = |conflict: &Conflict| row_lock::lock_if_unchanged(table, conflict.row);
        if conflicts.iter().all(lock) {
            return conflicts;
        }
    }
}

/// For a partition, it is enough to read the row through a partitioned table above, which usually
/// has the privileges and policies.
fn readable_conflicts(table: Oid, new: &TriggerTuple, search: ConflictSearch) -> Vec<Conflict> {
    let mut sources = [vec![table], lookup::ancestors(table)].concat();
    sources.retain(|source| catalog::may_use_schema(lookup::schema(*source)));
    let may_read = |source: Oid, columns: &[i16]| {
        let is_granted = |name: String| {
            let number = lookup::column_number(source, &name);
            number.is_some_and(|number| catalog::may_select_column(source, number))
        };
        catalog::may_select(source)
            || lookup::column_names(table, columns)
                .into_iter()
                .all(is_granted)
    };

    // An index's expression can fail for a value that is not normalized yet. Treat that as "no row
    // found".
    let find = || unique_conflict::find(new, search);
    let mut conflicts = attempt_unless_locked(find).unwrap_or_default();
    conflicts.retain(|conflict| {
        sources.iter().any(|source| {
            may_read(*source, &conflict.columns)
                && (!catalog::is_row_security_active(*source)
                    || attempt_unless_locked(|| is_visible(*source, table, conflict)) == Ok(true))
        })
    });
    conflicts
}

/// Checks whether the policies of `source` show the current user a row of `table`, which is either
/// `source` itself or one of its partitions.
fn is_visible(source: Oid, table: Oid, conflict: &Conflict) -> bool {
    let name = lookup::RelationName::of(source).unwrap_or_default();
    let rows = if source == table {
        format!("ONLY {name} WHERE true")
    } else {
        // Without the partition's bounds, the query would lock and search every partition.
        let bounds = "SELECT pg_get_partition_constraintdef($1)";
        let bounds = query::value::<String>(bounds, &[table.into()]);
        format!("{name} WHERE {}", bounds.as_deref().unwrap_or("true"))
    };
    if catalog::may_select(source) {
        let sql = format!(
            "SELECT true FROM {rows} AND tableoid OPERATOR(pg_catalog.=) $1 AND ctid OPERATOR(pg_catalog.=) $2"
        );
        return query::is_true(Unpinned(&sql), &[table.into(), conflict.row.into()]);
    }

    // Privileges on single columns do not include `ctid`, so search for the row's key.
    let mut sql = format!("SELECT true FROM {rows}");
    let mut arguments = Vec::<DatumWithOid>::new();
    let names = lookup::column_names(table, &conflict.columns);
    for (name, value) in zip(names, &conflict.values) {
        let column = quote_ident(&name);
        let Some((value, stored)) = value.as_deref().zip(columns::named(table, &name)) else {
            sql += &format!(" AND {column} IS NULL");
            continue;
        };
        arguments.push(value.into());
        let place = arguments.len();
        let base_type = catalog::base_type(stored.type_oid);
        sql += &if operators::equal(base_type, base_type).is_some() {
            let equal = operators::qualified_equal(base_type, base_type);
            let type_name = catalog::type_name(base_type, -1);
            format!(" AND {column}::{type_name} {equal} ${place}::{type_name}")
        } else {
            format!(" AND {column}::pg_catalog.text OPERATOR(pg_catalog.=) ${place}")
        };
    }
    query::is_true(Unpinned(&format!("{sql} LIMIT 1")), &arguments)
}
