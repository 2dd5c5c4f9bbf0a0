//! Keeps one tenant's migration from replacing another tenant's benchmark of the same unqualified name.

use super::name::{Name, SOURCE};
use super::triggers;
use crate::error;
use crate::pg::catalog;
use std::collections::BTreeSet;

/// Lists the schemas of the tables $2, and of the relations and functions that the view $1 names.
const SCHEMAS: &str = "
WITH used (class, object) AS (
    SELECT d.refclassid, d.refobjid FROM pg_rewrite r JOIN pg_depend d ON (d.classid, d.objid) = (r.tableoid, r.oid)
    WHERE r.ev_class = $1 AND d.refobjid <> $1 AND d.refclassid IN ('pg_class'::regclass, 'pg_proc'::regclass)
    UNION SELECT 'pg_class'::regclass::oid, unnest($2))
SELECT (pg_identify_object(class, object, 0)).schema FROM used";

/// Returns the schemas from which a benchmark reads.
pub fn schemas(name: &Name) -> BTreeSet<String> {
    let arguments = [name.oid(SOURCE).into(), triggers::tables(name).into()];
    BTreeSet::from_iter(catalog::values(SCHEMAS, &arguments))
}

/// Raises an error if the benchmark now reads another schema in place of a former one. Tenants may share further schemas,
/// such as that of the consent table.
pub fn require_same(name: &Name, former: &BTreeSet<String>) {
    let present = schemas(name);
    let (left, entered) = (former.difference(&present), present.difference(former));
    if let Some((left, entered)) = left.zip(entered).next() {
        error::raise(error::benchmark::other_tenant(&name.view(), left, entered));
    }
}
