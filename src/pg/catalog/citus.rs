//! Recognizes the tables that Citus manages, on which no feature works.
//!
//! Citus stores the rows of `orders` in *shards* such as `orders_102008`, and leaves `orders` as an
//! empty shell. Triggers then fire under another name, on another server, or not at all. It does
//! the same to a local table that has a foreign key to or from a reference table.

use crate::pg::query::{self, Snapshot};
use pgrx::pg_sys::{self, Oid};

/// Finds a table of Citus among the relations $1, and the relations that their views read.
const FIRST_MANAGED: &str = "
WITH RECURSIVE used (oid) AS (
    SELECT unnest($1)
    UNION
    SELECT d.refobjid FROM used JOIN pg_class v ON v.oid = used.oid AND v.relkind = 'v'
    JOIN pg_rewrite w ON w.ev_class = v.oid
    JOIN pg_depend d ON (d.classid, d.objid, d.refclassid) = ('pg_rewrite'::regclass, w.oid, 'pg_class'::regclass))
SELECT oid FROM used
WHERE EXISTS (SELECT FROM pg_dist_partition WHERE logicalrelid::oid = used.oid) OR relation_is_a_known_shard(oid::regclass)
LIMIT 1";

/// Returns a table that Citus manages, or a shard, if one of `relations` is such a table or a view
/// that reads one. Runs no query in a database without Citus.
pub fn first_managed(relations: &[Oid]) -> Option<Oid> {
    super::find_named(c"pg_catalog", c"pg_dist_partition")?;
    Snapshot::Latest.run(|| query::value(FIRST_MANAGED, &[relations.to_vec().into()]))
}

/// Checks whether the script of CREATE EXTENSION citus or ALTER EXTENSION citus UPDATE is running.
///
/// Our event triggers must ignore its statements. They clear `creating_extension`, from which Citus
/// would conclude that it is installed, and its planner would read catalogs that do not exist yet.
pub fn is_running_its_script() -> bool {
    // SAFETY: reads two plain variables of this backend. The name is NUL-terminated, and
    // get_extension_oid returns the invalid OID for a missing extension.
    unsafe {
        pg_sys::creating_extension
            && pg_sys::get_extension_oid(c"citus".as_ptr(), true) == pg_sys::CurrentExtensionObject
    }
}
