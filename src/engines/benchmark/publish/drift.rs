//! Maintains each label's histogram of drifts in `<name>_groups`, so that a reader can compute the
//! margin of error without reading people.
//!
//! A person's *drift* is the absolute difference between the current rounded value (`bucket`) and
//! the published one (`released`).

use crate::engines::benchmark::objects::layout;
use crate::engines::benchmark::objects::name::{BenchmarkName, fill_placeholder};
use crate::pg::rows::array;
use pgrx::datum::DatumWithOid;

/// Adds the drifts of the rows of `<drifting>` to the labels of their blocks, or subtracts those
/// whose `sign` is -1.
const SHIFT: &str = "
UPDATE <groups> AS own SET (drifts, drift_counts) = (
    SELECT array_agg(drift), array_agg(people) FROM (
        SELECT drift, sum(people)::bigint AS people FROM (
            SELECT unnest(own.drifts), unnest(own.drift_counts) UNION ALL SELECT unnest(changed.drifts), unnest(signs)) AS part (drift, people)
        GROUP BY drift HAVING sum(people) > 0 ORDER BY drift) AS bin)
FROM (SELECT label, array_agg(drift) AS drifts, array_agg(sign) AS signs
      FROM <drifting> AS person (block, drift, sign) CROSS JOIN LATERAL (SELECT label FROM <blocks> WHERE block = person.block OFFSET 0) AS block
      GROUP BY label) AS changed
WHERE dimensions = label";

const OF_EVERYBODY: &str =
    "(SELECT block, abs(bucket - released), 1 FROM <people> WHERE bucket <> released)";
const OF_BLOCKS: &str = "(SELECT block, abs(bucket - released), -1 FROM <people> WHERE bucket <> released AND block = ANY ($1))";

const CLEAR: &str =
    "UPDATE <groups> SET (drifts, drift_counts) = (NULL, NULL) WHERE drifts IS NOT NULL";

/// A member of a block whom a refresh has read again. A person who left has the drift 0 afterwards.
pub struct MemberDrift {
    pub block: i32,
    pub before: f64,
    pub after: f64,
}

fn shift(name: &BenchmarkName, drifting: &str, arguments: &[DatumWithOid]) {
    if layout::is_current(name) {
        let statement = fill_placeholder(SHIFT, "drifting", drifting);
        name.indexed_rows(&statement, arguments, |_| ());
    }
}

/// Must run before the blocks are suppressed or renewed, which ends their members' drifts.
pub fn subtract_blocks(name: &BenchmarkName, blocks: &[i32]) {
    if !blocks.is_empty() {
        shift(name, OF_BLOCKS, &[blocks.to_vec().into()]);
    }
}

/// Replaces the former drifts of the `members` by their new ones.
pub fn follow(name: &BenchmarkName, members: &[MemberDrift]) {
    let mut changes = Vec::new();
    for member in members.iter().filter(|one| one.before != one.after) {
        changes.push((member.block, member.before, -1));
        changes.push((member.block, member.after, 1));
    }
    changes.retain(|(_, drift, _)| *drift != 0.0);
    if changes.is_empty() {
        return;
    }

    let arguments = [
        array::of(changes.iter().map(|(block, ..)| *block)),
        array::of(changes.iter().map(|(_, drift, _)| *drift)),
        array::of(changes.iter().map(|(.., sign)| *sign)),
    ];
    shift(name, "unnest($1, $2, $3)", &arguments);
}

pub fn recount(name: &BenchmarkName) {
    if layout::is_current(name) {
        name.rows(CLEAR, &[], |_| ());
        shift(name, OF_EVERYBODY, &[]);
    }
}
