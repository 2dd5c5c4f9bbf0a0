//! The statements of a refresh. Each `<name>` stands for a table of the benchmark, and the other words in angle
//! brackets for an expression that [`crate::engines::benchmark::name`] knows.

use crate::engines::benchmark::compat::{Layout, UPDATE_DATES_WITHOUT_REVIEW};
use crate::engines::benchmark::name::BenchmarkName;

/// Reads the state. The last column says that this is the first refresh of the day. A row that another refresh has locked
/// is left out.
pub const LOCK: &str = "
SELECT cardinality(dimensions), is_watched AND refreshed_at IS NOT NULL, <k> > k,
       EXISTS (SELECT FROM <memory> WHERE person = <everybody>), refreshed_at + <deal_in> <= now(),
       refreshed_at < current_date
FROM <benchmark> WHERE one FOR UPDATE SKIP LOCKED";

/// Waits for a running refresh, and keeps others out. Under REPEATABLE READ, it fails if the snapshot misses one.
pub const WAIT_FOR_REFRESH: &str = "UPDATE <benchmark> SET one = true WHERE one";

/// Counts the people of each series.
pub const SIZES: &str = "SELECT dimensions[<series>], sum(people)::bigint FROM <groups> GROUP BY 1";

/// Takes the changes that are known now. A row has a changed person or a hidden block. With neither it is about all
/// people, and the last column says whether all figures are hidden. Later commits stay for the next refresh.
pub const TAKE_REPORTS: &str = "
WITH queued AS (DELETE FROM <queue> WHERE true RETURNING subject),
     withdrawn AS (DELETE FROM <withdrawn> WHERE true RETURNING *), <hidden>
SELECT subject, NULL::integer, false FROM queued
UNION SELECT subject, NULL, subject IS NULL FROM withdrawn
UNION ALL SELECT NULL, block, false FROM hidden";

/// Reads the latest value of each changed person, and counts the people of each group. The value of a person who is gone
/// becomes NULL. Returns the people who are gone or have moved, the blocks of all changed people, and, marked in the last
/// column, the changed people who are ambiguous: the source has them in several groups, or in several rows that are the latest.
///
/// The INSERT excludes unchanged people, because ON CONFLICT would lock their rows even without
/// updating them, and each lock writes a WAL record.
pub const READ: &str = "
WITH latest AS MATERIALIZED (
    SELECT DISTINCT ON (<key>) <key>, value, bucket, dimensions COLLATE \"C\",
           min(dimensions COLLATE \"C\") OVER own <> max(dimensions COLLATE \"C\") OVER own
           OR count(*) OVER own > 1 AND nth_value(observed_at, 2) OVER own IS NOT DISTINCT FROM observed_at AS is_ambiguous
    FROM <consenting> AS source WHERE $1 IS NULL OR cardinality($1) > 0 AND <source_id> = ANY ($1)
    WINDOW own AS (PARTITION BY <key> ORDER BY <latest_first> ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING)
    ORDER BY <key>, <latest_first>),
former AS MATERIALIZED (SELECT <key>, dimensions, value, bucket, block FROM <people> WHERE <changed>),
counted AS (
    INSERT INTO <groups> AS old (dimensions, people)
    SELECT dimensions, sum(change) FROM (
        SELECT dimensions, 1 AS change FROM latest UNION ALL SELECT dimensions, -1 FROM former) AS part
    GROUP BY dimensions HAVING sum(change) <> 0
    ON CONFLICT (dimensions) DO UPDATE SET people = old.people + excluded.people),
gone AS (
    UPDATE <people> SET (value, bucket) = (NULL, NULL)
    WHERE (<key>) IN (SELECT <key> FROM former EXCEPT SELECT <key> FROM latest)),
stored AS (
    INSERT INTO <people> (<key>, dimensions, value, bucket)
    SELECT <key>, dimensions, value, bucket FROM latest EXCEPT SELECT <key>, dimensions, value, bucket FROM former ORDER BY <key>
    ON CONFLICT (<key>) DO UPDATE SET (dimensions, value, bucket) = (excluded.dimensions, excluded.value, excluded.bucket))
SELECT subject, NULL::integer, false FROM (SELECT subject, dimensions FROM former EXCEPT SELECT subject, dimensions FROM latest) AS moved
UNION ALL SELECT NULL, block, false FROM former WHERE block IS NOT NULL GROUP BY block
UNION ALL SELECT subject, NULL, true FROM latest WHERE is_ambiguous GROUP BY subject";

/// Notes that of the changed people, $2 are ambiguous. Keeps the number of all such people.
pub const MARK_AMBIGUOUS: &str = "
WITH marked AS (
    UPDATE <people> SET is_ambiguous = subject = ANY ($2)
    WHERE <changed> AND (is_ambiguous IS TRUE) <> (subject = ANY ($2)))
UPDATE <benchmark> SET ambiguous_people = cardinality($2) + CASE WHEN $1 IS NULL THEN 0 ELSE
    ambiguous_people - (SELECT count(DISTINCT subject) FROM <people> WHERE <changed> AND is_ambiguous) END
WHERE one";

/// Lets people who come back rest as long as if they had stayed.
pub const RESTORE_COOLDOWNS: &str = "
UPDATE <people> AS person SET rests_until = memory.rests_until FROM <memory> AS memory
WHERE <changed> AND memory.person = <hash> AND person.rests_until < memory.rests_until";

/// Finds the blocks with a member who is gone or has moved out of the group, and all outdated blocks if $2 says that any
/// value may have been deleted.
pub const BROKEN: &str = "
SELECT DISTINCT block FROM <people> JOIN <blocks> USING (block)
WHERE <changed> AND (value IS NULL OR $2 AND bucket <> released
        OR dimensions <> label AND EXISTS (
            SELECT FROM unnest(label, dimensions) AS dimension (wanted, found)
            WHERE wanted IS NOT NULL AND wanted IS DISTINCT FROM found))";

pub const OUTDATED_BLOCKS: &str = "SELECT DISTINCT block FROM <people> WHERE bucket <> released";

/// Finds the blocks of fewer than $1 people. Reads all blocks.
pub const TOO_SMALL: &str = "SELECT block FROM <blocks> WHERE cardinality(members) < $1";

/// Adds the blocks $1 to the histograms of their labels ($2 = 1), or subtracts them ($2 = -1). [`UPDATE_DATES`] dates these labels.
pub const PUBLISH: &str = "
INSERT INTO <groups> AS old (dimensions, buckets, counts, total, released_at)
SELECT label, coalesce(histogram.buckets, '{}'), coalesce(counts, '{}'), $2 * total, NULL
FROM (SELECT label, array_agg(block) AS blocks, sum(total) AS total FROM <blocks> WHERE block = ANY ($1) GROUP BY label) AS changed
CROSS JOIN LATERAL (
    SELECT array_agg(bucket) AS buckets, array_agg(people) AS counts FROM (
        SELECT bucket, sum(people) AS people FROM (
            SELECT unnest(buckets), $2::integer FROM <blocks> WHERE block = ANY (changed.blocks)
            UNION ALL SELECT unnest(buckets), unnest(counts::integer[]) FROM <groups> WHERE dimensions = changed.label) AS part (bucket, people)
        GROUP BY bucket HAVING sum(people) > 0 ORDER BY bucket) AS bin) AS histogram
ON CONFLICT (dimensions) DO UPDATE SET (buckets, counts, total, released_at)
    = (excluded.buckets, excluded.counts, old.total + excluded.total, excluded.released_at)";

/// Deletes the blocks $1 and starts their members' rest. An empty `former` marks the members of a unanimous block, whom
/// [`crate::engines::benchmark::reading::coverage`] does not count for readers.
pub const SUPPRESS: &str = "
WITH retired AS (DELETE FROM <blocks> WHERE block = ANY ($1) RETURNING label, members, buckets[1] = ALL (buckets) AS is_unanimous)
UPDATE <people> SET (block, released, former, rests_until)
    = (NULL, NULL, CASE WHEN is_unanimous THEN '{}'::float8[] END, now() + <cooldown>)
FROM retired CROSS JOIN unnest(members) AS member WHERE subject = member <in_series>";

/// Deletes people who left the source. Keeps a salted hash of each until the rest ends.
pub const DELETE_DEPARTED: &str = "
WITH expired AS (DELETE FROM <memory> WHERE rests_until <= now()),
gone AS (DELETE FROM <people> WHERE <changed> AND value IS NULL RETURNING <key>, rests_until)
INSERT INTO <memory> AS old SELECT <hash>, rests_until FROM gone WHERE rests_until > now()
ON CONFLICT (person) DO UPDATE SET rests_until = greatest(old.rests_until, excluded.rests_until)";

/// Finds the bucket of more than half of the people of each series.
pub const USUAL: &str = "
SELECT series, bucket FROM (
    SELECT dimensions[<series>] AS series, bucket, sum(count) AS people, sum(sum(count)) OVER (PARTITION BY dimensions[<series>]) AS everybody
    FROM (<present>) AS bin GROUP BY 1, 2) AS answer
WHERE 2 * people > everybody";

/// Replaces the values that the blocks $1 publish by the present ones. Forgets the former values of a block whose last
/// release is older than the memory.
pub const RENEW: &str = "
WITH changed AS (
    UPDATE <people> AS person SET released = bucket,
        former = CASE WHEN former IS NULL THEN NULL
                      WHEN (SELECT released_at FROM <blocks> WHERE block = person.block) > now() - <cooldown> THEN former END
                 || CASE WHEN bucket <> released THEN ARRAY[released] END
    WHERE subject = ANY (ARRAY(SELECT unnest(members) FROM <blocks> WHERE block = ANY ($1)))
      AND (bucket <> released OR former IS NOT NULL) AND block = ANY ($1))
UPDATE <blocks> SET (buckets, total, released_at)
    = (SELECT array_agg(bucket), sum(value)::numeric, now() FROM <people> WHERE subject = ANY (members) <in_series>)
WHERE block = ANY ($1)";

/// Sets the time until the next monthly deal. $1 says that this refresh was one. Runs before [`FINISH`].
pub const SCHEDULE: &str = "
UPDATE <benchmark> SET deal_in = CASE WHEN $1 THEN <cooldown> ELSE deal_in - (now() - refreshed_at) END WHERE one";

/// Forgets groups without people and figures, and notes when the refresh was.
pub const FINISH: &str = "
WITH empty AS (DELETE FROM <groups> WHERE people = 0 AND buckets = '{}')
UPDATE <benchmark> SET refreshed_at = now() WHERE one";

/// Dates each changed label by its oldest block. A joint renewal confirms all blocks that were settled then, changed or
/// not. So the date moves only with published blocks, and never with one person's value.
///
/// Also records the review of the due labels. A new label gets its time of day from its hash.
const UPDATE_DATES: &str = "
UPDATE <groups> SET reviewed_at = date_bin('1 day', greatest(now(), reviewed_at),
                                           coalesce(reviewed_at, now() - abs(hashtext(dimensions::text) % 86400) * interval '1 s')),
    released_at = least(
    (SELECT min(released_at) FROM <blocks> WHERE label = dimensions AND released_at >= coalesce(renewed_at - <cooldown>, '-infinity')),
    CASE WHEN (SELECT min(released_at) FROM <blocks> WHERE label = dimensions) < renewed_at THEN renewed_at END)
WHERE buckets <> '{}' AND (released_at IS NULL OR reviewed_at IS NULL OR reviewed_at <= now() - interval '1 day')";

/// Returns the statement that dates the changed labels of a benchmark.
pub fn update_dates(name: &BenchmarkName) -> &'static str {
    if name.layout() >= Layout::V0_3 {
        UPDATE_DATES
    } else {
        UPDATE_DATES_WITHOUT_REVIEW
    }
}
