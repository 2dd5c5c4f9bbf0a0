//! Maintains each label's histogram of drifts in `<name>_groups`, so that a reader can compute the
//! margin of error without reading people.
//!
//! A person's *drift* is the absolute difference between the current rounded value (`bucket`) and
//! the published one (`released`).

use crate::engines::benchmark::objects::layout;
use crate::engines::benchmark::objects::name::{BenchmarkName, fill_placeholder};
use crate::engines::benchmark::objects::person_id::PersonId;
use pgrx::datum::DatumWithOid;

/// Adds the drifts of the `<chosen>` people to their labels ($2 = 1), or subtracts them ($2 = -1).
const SHIFT: &str = "
UPDATE <groups> AS own SET (drifts, drift_counts) = (
    SELECT array_agg(drift), array_agg(people) FROM (
        SELECT drift, sum(people)::bigint AS people FROM (
            SELECT * FROM unnest(own.drifts, own.drift_counts) UNION ALL SELECT unnest(changed.drifts), $2) AS part (drift, people)
        GROUP BY drift HAVING sum(people) > 0 ORDER BY drift) AS bin)
FROM (SELECT label, array_agg(abs(bucket - released)) AS drifts
      FROM <people> AS person CROSS JOIN LATERAL (SELECT label FROM <blocks> WHERE block = person.block OFFSET 0) AS block
      WHERE <chosen> AND bucket <> released GROUP BY label) AS changed
WHERE dimensions = label";

const CLEAR: &str =
    "UPDATE <groups> SET (drifts, drift_counts) = (NULL, NULL) WHERE drifts IS NOT NULL";

fn shift(name: &BenchmarkName, chosen: &str, argument: DatumWithOid, sign: i64) {
    if layout::is_current(name) {
        let statement = fill_placeholder(SHIFT, "chosen", chosen);
        name.indexed_rows(&statement, &[argument, sign.into()], |_| ());
    }
}

/// Must run before the blocks are suppressed or renewed, which ends their members' drifts.
pub fn subtract_blocks(name: &BenchmarkName, blocks: &[i32]) {
    if !blocks.is_empty() {
        shift(name, "block = ANY ($1)", blocks.to_vec().into(), -1);
    }
}

/// Runs `change`, which may give the `people` other values, and updates their drifts.
pub fn follow(name: &BenchmarkName, people: &[PersonId], change: impl FnOnce()) {
    if people.is_empty() {
        return change();
    }
    let ids = || name.id_type().array(Some(people));
    shift(name, "<changed>", ids(), -1);
    change();
    shift(name, "<changed>", ids(), 1);
}

pub fn recount(name: &BenchmarkName) {
    if layout::is_current(name) {
        name.rows(CLEAR, &[], |_| ());
        shift(name, "$1", true.into(), 1);
    }
}
