//! Determines whether the result of a benchmark's source query can change without firing one of its
//! triggers, as when it joins a table `teams` that `watch` omits. Such a source is read in full
//! once a day, and before each monthly regrouping. If a consent can end in this way, the benchmark
//! shows nothing two days after its last refresh.

use crate::engines::benchmark::objects::name::{BenchmarkName, SOURCE};
use crate::engines::benchmark::objects::triggers;
use crate::pg::catalog::lookup;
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

/// True in the row of `<name>_benchmark` if the last refresh is too old to rely on for consents.
pub const IS_OVERDUE: &str = "refreshed_at <= now() - interval '2 days'";

/// Checks whether a consent can end without a write to a watched table, so that only a refresh
/// finds it. That is so if it reads the clock, as in `agreed_until > now()`, or a table without the
/// benchmark's triggers, such as one with the versions of a consent text.
pub fn consent_can_end_unseen(name: &BenchmarkName) -> bool {
    let Some(consent) = name.consent() else {
        return false;
    };
    // `benchmark_table()` refuses a consent that depends on a table without triggers.
    if consent.is_in_source_row {
        return consent.inputs.reads_clock;
    }

    let is_unwatched =
        |table: Oid| !lookup::is_view(table) && !triggers::benchmarks_of(table).contains(name);
    // A source that reads the consent relation can filter on a column such as `expires_at`.
    let is_filtered_by_time = || {
        let is_read = consent
            .source_inputs
            .columns_of(consent.relation.oid)
            .is_some();
        is_read && clock::is_read_by(name.required(SOURCE), c"observed_at")
    };
    consent.inputs.reads_clock
        || consent.inputs.is_opaque
        || consent.inputs.relations().into_iter().any(is_unwatched)
        || is_filtered_by_time()
}
