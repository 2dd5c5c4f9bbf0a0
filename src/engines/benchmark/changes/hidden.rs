//! Finds the blocks that withdrawals hide. Readers subtract them, and the next refresh retires the same ones.

use crate::engines::benchmark::compat::Layout;
use crate::engines::benchmark::name::{BenchmarkName, fill_placeholder};

/// The withdrawals that concern a block, each with this block.
const HIT: &str = "
hit AS (
    SELECT withdrawn.*, block FROM withdrawn CROSS JOIN LATERAL (
        SELECT block FROM <people> AS person
        WHERE person.subject = withdrawn.subject AND block IS NOT NULL AND released <> ALL (kept) OFFSET 0) AS person)";

/// The same with series. `present` describes the person in each series after the change, and is NULL without consent.
const HIT_IN_SERIES: &str = "
hit AS (
    SELECT withdrawn.*, block FROM (SELECT DISTINCT * FROM withdrawn) AS withdrawn CROSS JOIN LATERAL (
        SELECT block FROM <people> AS person JOIN <blocks> USING (block)
        WHERE person.subject = withdrawn.subject AND (NOT present -> series -> 'buckets' @> to_jsonb(released) OR EXISTS (
            SELECT FROM generate_subscripts(label, 1) AS place
            WHERE label[place] IS NOT NULL AND label[place] IS DISTINCT FROM present -> series -> 'dimensions' ->> (place - 1)))
        OFFSET 0) AS person)";

/// A withdrawal that began before the last refresh committed may have shown readers the old sum of its block. Then that
/// block's changes no longer cover the other blocks of a joint renewal. These are hidden too, unless they have k changes
/// of their own. Without a range one of these changes could dominate, so they are hidden in any case.
const JOINTLY_RENEWED: &str = "
UNION
SELECT unnest(renewed) FROM <benchmark> JOIN <groups> ON renewed_at = refreshed_at,
    (SELECT array_agg(block) FROM hit WHERE seen IS DISTINCT FROM (SELECT refreshed_at FROM <benchmark>)) AS early (blocks)
WHERE renewed && early.blocks
  AND (step IS NULL OR (SELECT count(*) FROM unnest(renewed) AS block WHERE block <> ALL (early.blocks)) < greatest(<k>, 3))";

/// Replaces `<hidden>` by the WITH queries `hit` and `hidden`. They read the statement's WITH query `withdrawn`.
pub fn expand(name: &BenchmarkName, statement: &str) -> String {
    let uncovered = if name.layout() >= Layout::V0_3 {
        JOINTLY_RENEWED
    } else {
        ""
    };
    let hit = if name.has_series() {
        HIT_IN_SERIES
    } else {
        HIT
    };
    let queries = format!("{hit}, hidden AS (SELECT DISTINCT block FROM hit {uncovered})");
    fill_placeholder(statement, "hidden", &queries)
}

/// Replaces `<seen>` by the last column of a new withdrawal, with its comma.
pub fn fill_seen(name: &BenchmarkName, statement: &str) -> String {
    let seen = ", (SELECT refreshed_at FROM <benchmark>)";
    fill_placeholder(
        statement,
        "seen",
        if name.layout() >= Layout::V0_3 {
            seen
        } else {
            ""
        },
    )
}
