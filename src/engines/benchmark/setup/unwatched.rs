//! Determines whether the result of a benchmark's source query can change without firing one of its
//! triggers, as when it joins a table `teams` that `watch` omits. Such a source is read in full
//! once a day, and before each monthly regrouping.

use crate::engines::benchmark::objects::name::{BenchmarkName, SOURCE};
use crate::engines::benchmark::objects::triggers;
use crate::pg::query::Record;
use crate::pg::trees::clock;
use pgrx::pg_sys::Oid;

/// Lists the view $1 and what it reads, also through other views. The second column is true for a
/// view, false for a table, and NULL for a function that is not immutable. Built-in functions, and
/// those behind operators, are not listed.
const INPUTS: &str = "
WITH RECURSIVE used (class, object) AS (
    SELECT 'pg_class'::regclass::oid, $1
    UNION
    SELECT d.refclassid, d.refobjid FROM used
    JOIN pg_class c ON (c.tableoid, c.oid, c.relkind) = (class, object, 'v') JOIN pg_rewrite r ON r.ev_class = c.oid
    JOIN pg_depend d ON (d.classid, d.objid) = (r.tableoid, r.oid))
SELECT object, relkind = 'v' FROM used JOIN pg_class c ON (c.tableoid, c.oid) = (class, object)
UNION ALL
SELECT object, NULL FROM used JOIN pg_proc f ON (f.tableoid, f.oid) = (class, object) WHERE provolatile <> 'i'";

/// Checks whether the source reads a table without the benchmark's triggers, a function that may
/// read one, or the clock. `now() AS observed_at` is exempt, because it changes no statistic.
/// Always true if the consents come from a view, because that view can be replaced.
pub fn has_unwatched_input(name: &BenchmarkName) -> bool {
    if name.consent().is_some_and(|consent| consent.is_view()) {
        return true;
    }
    let read = |row: &Record| (row.get::<Oid>(1), row.get::<bool>(2));
    let inputs = name.rows(INPUTS, &[name.oid(SOURCE).into()], read);
    inputs.into_iter().any(|input| match input {
        (Some(view), Some(true)) => clock::is_read_by(view, c"observed_at"),
        (Some(table), Some(false)) => !triggers::benchmarks_of(table).contains(name),
        _ => true,
    })
}
