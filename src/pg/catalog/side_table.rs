//! Manages side tables: a feature's internal tables, such as `audit_log_seal` for `audit_log`. A
//! side table is *bound* to its table by an internal dependency in `pg_depend`. PostgreSQL then
//! refuses to drop it alone, even with CASCADE, and drops it with its table.
//!
//! A feature calls [`bind`] when it has made the side table, and names it in the argument of one of
//! the triggers on the table.

use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{alter, scan};
use crate::pg::query;
use crate::pg::transaction::advisory_lock::{self, LockTarget};
use pgrx::pg_sys;

/// Records the side table's dependency on the table. Both must have the same owner.
///
/// Does nothing if another transaction is binding it, as all the first writers after a restore try
/// to. If two transactions deleted the same row of `pg_depend`, the second would fail.
pub fn bind(side: pg_sys::Oid, table: pg_sys::Oid) {
    if !advisory_lock::try_acquire(LockTarget::Binding(side), pg_sys::ExclusiveLock) {
        return;
    }
    // SAFETY: makes the next read of the catalog take a snapshot that shows the work of the lock's
    // last holder.
    unsafe { pg_sys::InvalidateCatalogSnapshot() };
    release(side);
    let lock = pg_sys::AccessShareLock as pg_sys::LOCKMODE;
    // SAFETY: relation_open raises an ERROR for a table that was dropped meanwhile. The lock that
    // it takes stays until the transaction ends, so that the table cannot be dropped before the
    // dependency is visible.
    unsafe {
        pg_sys::relation_close(pg_sys::relation_open(table, lock), 0);
        let internal = pg_sys::DependencyType::DEPENDENCY_INTERNAL;
        pg_sys::recordDependencyOn(&address(side), &address(table), internal);
        pg_sys::CommandCounterIncrement();
    }
}

/// Lets a side table be dropped alone.
pub fn release(side: pg_sys::Oid) {
    let class = pg_sys::RelationRelationId;
    let internal = pg_sys::DependencyType::DEPENDENCY_INTERNAL as i8;
    // SAFETY: deletes the matching rows of pg_depend, if there are any; all arguments are plain
    // values.
    unsafe {
        pg_sys::deleteDependencyRecordsForClass(class, side, class, internal as _);
        pg_sys::CommandCounterIncrement();
    }
}

/// Transfers a table's bound side tables to the table's current owner.
pub fn follow_owner(table: pg_sys::Oid) {
    for side in bound_to(table) {
        if let Some(owner) =
            lookup::owner(table).filter(|owner| lookup::owner(side) != Some(*owner))
        {
            alter::set_owner(side, owner);
        }
    }
}

/// Returns the side tables that are bound to a table.
pub fn bound_to(table: pg_sys::Oid) -> impl Iterator<Item = pg_sys::Oid> {
    scan::internal_parts(table)
        .into_iter()
        .filter(|part| lookup::is_table(*part))
}

fn address(table: pg_sys::Oid) -> pg_sys::ObjectAddress {
    pg_sys::ObjectAddress {
        classId: pg_sys::RelationRelationId,
        objectId: table,
        objectSubId: 0,
    }
}

pub struct SideTable {
    pub oid: pg_sys::Oid,
    /// Qualified and quoted as in SQL.
    pub name: String,
    pub is_bound: bool,
}

impl SideTable {
    pub fn drop_table(&self) {
        release(self.oid);
        query::execute_ddl(&format!("DROP TABLE {}", self.name));
    }
}

/// Finds the side table called `name`. A bound one is found in any schema. An unbound one, as after
/// a restore, must have the table's schema and owner.
pub fn find(table: pg_sys::Oid, name: &str) -> Option<SideTable> {
    let mut bound = bound_to(table).filter_map(|side| Some((side, RelationName::of(side)?)));
    if let Some((oid, found)) = bound.find(|(_, found)| found.relation == name) {
        return Some(SideTable {
            oid,
            name: found.to_string(),
            is_bound: true,
        });
    }
    let beside = RelationName::new(&RelationName::of(table)?.schema, name);
    find_in_side_schema(&beside, lookup::owner(table)?).filter(|side| side.oid != table)
}

/// Finds an unbound side table by its qualified name, if `owner` owns it. A side table in another
/// schema than its table's is never bound: dropping that schema with CASCADE would then drop the
/// table too.
pub fn find_in_side_schema(name: &RelationName, owner: pg_sys::Oid) -> Option<SideTable> {
    let oid = name.find_table()?;
    (lookup::owner(oid) == Some(owner)).then(|| SideTable {
        oid,
        name: name.to_string(),
        is_bound: false,
    })
}
