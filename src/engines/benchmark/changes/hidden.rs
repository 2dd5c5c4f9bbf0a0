//! Finds the blocks that withdrawals hide. Readers subtract them from the statistics, and the next
//! refresh suppresses the same blocks permanently.
//!
//! A *withdrawal* is a row of `<name>_withdrawn`, which a trigger inserts when a person revokes a
//! consent, loses a value or changes group. A *joint renewal* publishes the current values of
//! several blocks that have k changed members between them.

use crate::engines::benchmark::arithmetic::statistics::is_scale;
use crate::engines::benchmark::objects::name::{BenchmarkName, fill_placeholder};
use crate::engines::benchmark::objects::person_id::IdType;
use crate::engines::benchmark::objects::range;
use crate::pg::query::Statement;
use pgrx::pg_sys;

/// Hides the block of person $1 unless the source still has the person in the block's group. After
/// a deletion ($2), the person's published value must also be among the remaining ones.
///
/// Two cases guard against a concurrent refresh. A deletion always inserts a row, with the
/// remaining rounded values in `kept`, because the refresh may be publishing the deleted one. A
/// person without a block gets a row too, because the refresh may be forming one.
const HIDE_IF_OUTDATED: &str = "
INSERT INTO <withdrawn> SELECT *<seen> FROM (SELECT $1, coalesce((
    SELECT (SELECT array_agg(source.bucket) FROM (
        SELECT bucket, first_value(dimensions COLLATE \"C\") OVER (ORDER BY <latest_first>) AS dimensions
        FROM <consenting> AS source WHERE subject = $1) AS source WHERE NOT EXISTS (
        SELECT FROM unnest(block.label, source.dimensions) AS dimension (wanted, found)
        WHERE wanted IS NOT NULL AND wanted IS DISTINCT FROM found)
        HAVING NOT $2 OR bool_or(source.bucket = released))
    FROM <people> AS person JOIN <blocks> AS block USING (block) WHERE person.subject = $1), '{}') OFFSET 0) AS person (subject, kept)
WHERE $2 OR kept = '{}'";

/// Handles a change of person $1 in a benchmark with series, such as survey questions. The trigger
/// does not know the series of its row, and a refresh may be forming blocks in any of them. So this
/// stores the person's dimensions in every series, and after a deletion ($2) the remaining rounded
/// values. [`HIT_IN_SERIES`] finds the blocks that contradict them.
const HIDE_IF_OUTDATED_IN_SERIES: &str = "
INSERT INTO <withdrawn> (subject, seen, present)
SELECT $1<seen>, jsonb_object_agg(series, present) FROM (
    SELECT series, jsonb_strip_nulls(jsonb_build_object('dimensions', min(dimensions), 'buckets', jsonb_agg(bucket) FILTER (WHERE $2))) AS present
    FROM (SELECT series, bucket, first_value(dimensions) OVER (PARTITION BY series ORDER BY <latest_first>) AS dimensions
          FROM <consenting> AS source WHERE subject = $1) AS source
    GROUP BY series) AS person";

/// Joins each withdrawal with the person's block. Skips it if the person's published value
/// (`released`) is among those that the source still has for the person (`kept`).
const HIT: &str = "
hit AS (
    SELECT withdrawn.*, block FROM withdrawn CROSS JOIN LATERAL (
        SELECT block FROM <people> AS person
        WHERE person.subject = withdrawn.subject AND block IS NOT NULL AND released <> ALL (kept) OFFSET 0) AS person)";

/// Joins each withdrawal with the blocks that it hides, for a benchmark with series, such as survey
/// questions. `present` has the person's dimensions per series after the write, and after a
/// deletion also the remaining rounded values. So an Oslo block is hidden if `present` says Bergen,
/// or if these values lack the published one. Without consent, `present` is NULL, which hides all
/// the person's blocks.
const HIT_IN_SERIES: &str = "
hit AS (
    SELECT withdrawn.*, block FROM (SELECT DISTINCT * FROM withdrawn) AS withdrawn CROSS JOIN LATERAL (
        SELECT block FROM <people> AS person JOIN <blocks> USING (block)
        WHERE person.subject = withdrawn.subject AND (NOT present -> series -> 'buckets' @> to_jsonb(released) OR EXISTS (
            SELECT FROM generate_subscripts(label, 1) AS place
            WHERE label[place] IS NOT NULL AND label[place] IS DISTINCT FROM present -> series -> 'dimensions' ->> (place - 1)))
        OFFSET 0) AS person)";

/// Also hides the other blocks of a joint renewal that was concurrent with a withdrawal. Suppose
/// that a member of block A withdraws while A and B are renewed. Readers may see A's old sum
/// disappear, and then see B's changes alone. So B stays visible only if it has k changes of its
/// own, and the range is that of a scale. Otherwise one huge change could make up
/// nearly all of the difference.
const JOINTLY_RENEWED: &str = "
UNION
SELECT unnest(renewed) FROM <benchmark> JOIN <groups> ON renewed_at = refreshed_at,
    (SELECT array_agg(block) FROM hit WHERE seen IS DISTINCT FROM (SELECT refreshed_at FROM <benchmark>)) AS early (blocks)
WHERE renewed && early.blocks
  AND (NOT <is_scale> OR (SELECT count(*) FROM unnest(renewed) AS block WHERE block <> ALL (early.blocks)) < greatest(<k>, 3))";

/// Replaces `<hidden>` by two WITH queries: `hit` joins withdrawals with their blocks, and `hidden`
/// lists the hidden blocks. `statement` must define the WITH query `withdrawn` before them.
pub fn expand(name: &BenchmarkName, statement: &str) -> String {
    let is_scale = is_scale(range::of(name)).to_string();
    let uncovered = fill_placeholder(JOINTLY_RENEWED, "is_scale", &is_scale);
    let hit = if name.has_series() {
        HIT_IN_SERIES
    } else {
        HIT
    };
    let queries = format!("{hit}, hidden AS (SELECT DISTINCT block FROM hit {uncovered})");
    fill_placeholder(statement, "hidden", &queries)
}

/// Returns [`HIDE_IF_OUTDATED`], or its form for series.
pub fn hide_if_outdated(benchmark: &BenchmarkName, id_type: IdType) -> Statement {
    let statement = if benchmark.has_series() {
        HIDE_IF_OUTDATED_IN_SERIES
    } else {
        HIDE_IF_OUTDATED
    };
    let sql = benchmark.sql(&fill_seen(benchmark, statement));
    Statement::new(sql, &[id_type.oid(), pg_sys::BOOLOID])
}

/// Replaces `<seen>` in an INSERT of a withdrawal by a comma and the time of the last visible
/// refresh, which later reveals a concurrent refresh. Tables of release 0.2.0 lack the column
/// `seen`, so the placeholder is removed for them.
pub fn fill_seen(name: &BenchmarkName, statement: &str) -> String {
    let mut seen = "";
    if name.has_column("withdrawn", "seen") {
        seen = ", (SELECT refreshed_at FROM <benchmark>)";
    }
    fill_placeholder(statement, "seen", seen)
}
