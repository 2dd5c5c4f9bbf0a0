//! Finds out whether a source can change without a trigger's report. Such a source is read in full once a day.

use super::name::{Name, SOURCE};
use super::triggers;
use crate::pg::record::Record;
use pgrx::pg_sys::Oid;

/// Lists what the view $1 reads, also through other views: its tables, and a NULL for each function that is not immutable
/// and for each view that reads the clock. PostgreSQL records no dependency on its own functions, so the view's text tells
/// that. The clock as `observed_at` changes no figure. OFFSET keeps the planner from reading the text of other views.
const INPUTS: &str = r"
WITH RECURSIVE used (class, object) AS (
    SELECT 'pg_class'::regclass::oid, $1
    UNION
    SELECT d.refclassid, d.refobjid FROM used
    JOIN pg_class c ON (c.tableoid, c.oid, c.relkind) = (class, object, 'v') JOIN pg_rewrite r ON r.ev_class = c.oid
    JOIN pg_depend d ON (d.classid, d.objid) = (r.tableoid, r.oid))
SELECT CASE WHEN relkind <> 'v' THEN c.oid END FROM (
    SELECT c.oid, c.relkind FROM used JOIN pg_class c ON (c.tableoid, c.oid) = (class, object) OFFSET 0) AS c
WHERE CASE relkind WHEN 'v' THEN pg_get_viewdef(c.oid)
    ~ '\m(age\(|(now\(\)|(clock|statement|transaction)_timestamp\(\)|CURRENT_DATE|CURRENT_TIME|LOCALTIME)(?!\w* AS observed_at))'
    ELSE true END
UNION ALL
SELECT NULL FROM used JOIN pg_proc f ON (f.tableoid, f.oid) = (class, object) WHERE provolatile <> 'i'";

/// Checks whether the source reads a table without the benchmark's triggers, a function that may read one, or the clock.
pub fn is_in_source(name: &Name) -> bool {
    let read = |row: &Record| row.get::<Oid>(1);
    let is_watched = |table: Oid| triggers::benchmarks_of(table).contains(name);
    let inputs = name.rows(INPUTS, &[name.oid(SOURCE).into()], read);
    !inputs.into_iter().all(|one| one.is_some_and(is_watched))
}
