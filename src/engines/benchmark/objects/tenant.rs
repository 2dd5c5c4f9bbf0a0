//! Keeps one tenant from replacing, dropping or reading another tenant's benchmark by mistake. Only
//! unqualified benchmark names are checked.
//!
//! Suppose that the schemas `acme` and `globex` each have a table `users`, and share one
//! `community_core.side_schema`. The unqualified name `pay` then means the same benchmark for both.

use crate::error;
use crate::pg::catalog::{self, lookup};
use crate::pg::query;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

/// Lists the schemas of the tables $2, and of the relations and functions that the view $1
/// references.
const SCHEMAS: &str = "
WITH used (class, object) AS (
    SELECT d.refclassid, d.refobjid FROM pg_rewrite r JOIN pg_depend d ON (d.classid, d.objid) = (r.tableoid, r.oid)
    WHERE r.ev_class = $1 AND d.refobjid <> $1 AND d.refclassid IN ('pg_class'::regclass, 'pg_proc'::regclass)
    UNION SELECT 'pg_class'::regclass::oid, unnest($2))
SELECT (pg_identify_object(class, object, 0)).schema FROM used";

/// Lists the relations that the view $1 references directly.
const READ: &str = "
SELECT DISTINCT d.refobjid FROM pg_rewrite r JOIN pg_depend d ON (d.classid, d.objid) = (r.tableoid, r.oid)
WHERE r.ev_class = $1 AND d.refobjid <> $1 AND d.refclassid = 'pg_class'::regclass";

/// Returns the schemas from which a benchmark reads, given its view `<name>_source` and the tables
/// with its triggers.
pub fn schemas(source: Option<Oid>, watched: Vec<Oid>) -> BTreeSet<String> {
    BTreeSet::from_iter(query::values(SCHEMAS, &[source.into(), watched.into()]))
}

/// Raises an error if a repeated `create_benchmark()` stops reading one schema and starts reading
/// another, such as `globex` instead of `acme`. Schemas in both sets prove nothing, because tenants
/// may share some, such as that of the consent table.
pub fn require_same(view: &str, former: &BTreeSet<String>, current: &BTreeSet<String>) {
    let left = former.difference(current);
    let entered = current.difference(former);
    if let Some((left, entered)) = left.zip(entered).next() {
        error::raise(error::benchmark::other_tenant(view, left, entered));
    }
}

/// Raises an error if the search path is that of another tenant: it lacks a schema that the
/// benchmark's source reads, and instead has a schema with tables of the same names.
pub fn require_own(view: &str, source: Option<Oid>, path: &[String]) {
    let read = query::values(READ, &[source.into()]).into_iter();
    let read: Vec<_> = read.filter_map(lookup::RelationName::of).collect();
    let schemas: BTreeSet<_> = read.iter().map(|table| &table.schema).collect();
    for theirs in schemas.iter().filter(|schema| !path.contains(schema)) {
        let replaces = |own: &&String| {
            let mut tables = read.iter().filter(|table| table.schema == **theirs);
            !schemas.contains(own)
                && tables.all(|table| catalog::find(own, &table.relation).is_some())
        };
        if let Some(own) = path.iter().find(replaces) {
            error::raise(error::benchmark::of_other_tenant(view, theirs, own));
        }
    }
}
