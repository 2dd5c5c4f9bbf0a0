//! Looks up an account in `auth.users`. Nearly every request of a module does that, and starting an
//! executor costs several times as much as the scan of the primary key.
//!
//! Like the check of a foreign key, the scan is not subject to row-level security. So a policy on
//! `auth.users` neither hides a soft deletion from the modules, nor locks their members out.

use crate::pg::{catalog, claims, query};
use pgrx::Uuid;
use pgrx::pg_sys::{self, LOCKMODE, Oid};

const LOCK: LOCKMODE = pg_sys::AccessShareLock as LOCKMODE;

/// If `auth.users` lacks the column `deleted_at`, that name refers to the NULL of `fallback`.
const IS_LIVING: &str = "
SELECT (SELECT deleted_at IS NULL FROM auth.users u WHERE u.id OPERATOR(pg_catalog.=) $1)
FROM (SELECT NULL AS deleted_at) AS fallback";

/// Returns false for a soft-deleted account, and `None` if the active snapshot shows no such row.
pub fn is_living(id: Uuid) -> Option<bool> {
    match Accounts::open(catalog::may_select) {
        Some(accounts) => accounts.look_up(id),
        // SQL reads a partitioned table, and reports a missing table or privilege. An account that
        // row-level security hides from this query counts as missing.
        None => query::value(IS_LIVING, &[id.into()]),
    }
}

/// Checks whether the claim `sub` is the id of a living account. This needs no privilege, because
/// it tells callers only about themselves. Returns false if the table cannot be scanned directly.
pub fn is_caller_living() -> bool {
    let is_living = |id| Accounts::open(|_| true)?.look_up(id);
    claims::user().and_then(is_living) == Some(true)
}

/// The open table `auth.users`. It is a heap whose primary key is the uuid column `id`.
struct Accounts {
    table: pg_sys::Relation,
    id_column: i16,
}

impl Accounts {
    /// Returns `None` if the table cannot be scanned directly, or `may_read` refuses it.
    fn open(may_read: fn(Oid) -> bool) -> Option<Accounts> {
        // Citus keeps the rows of its tables in shards, which only its planner finds.
        if catalog::find_named(c"pg_catalog", c"pg_dist_partition").is_some() {
            return None;
        }
        let oid = catalog::find_named(c"auth", c"users")?;

        // SAFETY: try_relation_open returns NULL for a dropped relation. RelationGetIndexList sets
        // `rd_pkindex`, and the lock on the table keeps that index from being dropped. After an
        // ERROR, the abort closes the relation.
        unsafe {
            let table = pg_sys::try_relation_open(oid, LOCK).as_mut()?;
            pg_sys::list_free(pg_sys::RelationGetIndexList(table));
            let id_column = pg_sys::get_attnum(oid, c"id".as_ptr());
            if (*table.rd_rel).relkind as u8 == pg_sys::RELKIND_RELATION
                && (*table.rd_rel).relam == pg_sys::HEAP_TABLE_AM_OID
                && is_uuid_key(table.rd_pkindex, id_column)
                && may_read(oid)
                && pg_sys::ActiveSnapshotSet()
            {
                return Some(Accounts { table, id_column });
            }
            pg_sys::relation_close(table, pg_sys::NoLock as LOCKMODE);
            None
        }
    }

    /// Scans the primary key, and closes the table. Its lock stays until the transaction ends.
    fn look_up(self, id: Uuid) -> Option<bool> {
        // SAFETY: `open` has checked the index, the access method and the active snapshot. `id` and
        // the key outlive the scan, and the row is valid until the scan ends. get_attnum returns 0
        // for a missing or dropped column. After an ERROR, the abort closes the scan and the table.
        unsafe {
            let table = &mut *self.table;
            let deleted_at = pg_sys::get_attnum(table.rd_id, c"deleted_at".as_ptr());
            let mut key = pg_sys::ScanKeyData::default();
            pg_sys::ScanKeyInit(
                &mut key,
                self.id_column,
                pg_sys::BTEqualStrategyNumber as u16,
                pg_sys::F_UUID_EQ.into(),
                id.as_bytes().as_ptr().into(),
            );

            let snapshot = pg_sys::GetActiveSnapshot();
            let index = table.rd_pkindex;
            let scan = pg_sys::systable_beginscan(table, index, true, snapshot, 1, &mut key);
            let is_living = pg_sys::systable_getnext(scan).as_mut().map(|row| {
                deleted_at == 0 || pg_sys::heap_attisnull(row, deleted_at.into(), table.rd_att)
            });
            pg_sys::systable_endscan(scan);
            pg_sys::relation_close(table, pg_sys::NoLock as LOCKMODE);
            is_living
        }
    }
}

/// Checks whether the primary key `index` has only this column, and compares it as a uuid. Such an
/// index is a B-tree.
///
/// # Safety
/// `index` is invalid, or is the primary key of a locked table.
unsafe fn is_uuid_key(index: Oid, column: i16) -> bool {
    if index == Oid::INVALID {
        return false;
    }
    // SAFETY: the index exists, and `indkey` and `rd_opcintype` have an element for each key column.
    unsafe {
        let index = pg_sys::index_open(index, LOCK);
        let form = &*(*index).rd_index;
        let is_key = form.indkey.values.as_slice(form.indnkeyatts as usize) == [column]
            && *(*index).rd_opcintype == pg_sys::UUIDOID;
        pg_sys::index_close(index, pg_sys::NoLock as LOCKMODE);
        is_key
    }
}
