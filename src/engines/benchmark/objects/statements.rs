//! The SQL of a refresh. [`BenchmarkName::sql`] fills the placeholders: for a benchmark `pay`,
//! `<people>` is the table `pay_people`. `<changed>` selects the people in $1, or all for NULL.
//!
//! `<groups>` has each label's sum and histogram. A block is *outdated* if a member's `bucket`
//! differs from the published one, `released`.

/// Locks the benchmark for a refresh, or returns no row if another session has locked it. Returns
/// the number of dimensions, and whether: it has a `watch` and a refresh has filled its columns, `min_k`
/// exceeds the benchmark's k, everybody is in a cooldown, the monthly regrouping is due, and this
/// is the day's first refresh.
pub const LOCK: &str = "
SELECT cardinality(dimensions), is_watched AND refreshed_at IS NOT NULL AND NOT to_jsonb(own) @> '{\"exclusions\": null}', <k> > k,
       EXISTS (SELECT FROM <memory> WHERE person = <everybody>), refreshed_at + deal_in <= now(),
       refreshed_at < current_date
FROM <benchmark> AS own WHERE one FOR UPDATE SKIP LOCKED";

/// Waits for a running refresh, and prevents others until the transaction ends. Under REPEATABLE
/// READ, it fails if a refresh has committed since the snapshot.
pub const WAIT_FOR_REFRESH: &str = "UPDATE <benchmark> SET one = true WHERE one";

/// Counts the people of each series.
pub const SIZES: &str = "SELECT dimensions[<series>], sum(people)::bigint FROM <groups> GROUP BY 1";

/// Deletes and returns what the triggers have reported. Later commits remain for the next refresh.
///
/// A row has either a changed person or a block that a withdrawal hides. A row with neither means
/// that anybody may have changed. Its last column is true if any value may have been deleted, as by
/// a TRUNCATE, and false if the row only hides the benchmark after an error.
pub const TAKE_REPORTS: &str = "
WITH queued AS (DELETE FROM <queue> WHERE true RETURNING subject),
     withdrawn AS (DELETE FROM <withdrawn> WHERE true RETURNING *), <hidden>
SELECT subject, NULL::integer, false FROM queued
UNION SELECT subject, NULL, subject IS NULL AND kept = '{}' FROM withdrawn
UNION ALL SELECT NULL, block, false FROM hidden";

/// Copies the latest value of the people $1 from the source to `<people>`, and updates the numbers
/// of people in `<groups>`. A person who left the source, or is *tied* because several rows with
/// the latest time have different values, gets the value NULL. $2 has those of $1 that
/// fit the type of the source's ids. Only values within the range are copied. Of several latest rows
/// with one value, that with the lowest dimension values counts, as with `<latest_first>`.
///
/// Returns rows of a person and one of these words:
///
/// - `left` if the person left, or has other dimension values now;
/// - `member`, with the person's block and the drift before and after, unless $1 is NULL;
/// - `ambiguous` if the source has the person in several groups, or in several rows with the latest
///   time, and `tied` instead if those rows have different values;
/// - `was ambiguous` if that was so at the last refresh;
/// - `outside` if any of the person's rows is outside the range.
///
/// `paired` is a materialized FULL JOIN because the planner cannot choose a nested loop for that,
/// however few rows it expects. The INSERT excludes unchanged people, because ON CONFLICT would lock
/// their rows even without updating them, and each lock writes a WAL record.
pub const READ: &str = "
WITH chosen AS MATERIALIZED (
    SELECT <key>, is_outside, max(value) FILTER (WHERE is_latest) AS value, max(bucket) FILTER (WHERE is_latest) AS bucket,
           min(dimensions) FILTER (WHERE is_latest) AS dimensions,
           min(value) FILTER (WHERE is_latest) <> max(value) FILTER (WHERE is_latest) AS is_tied,
           count(*) FILTER (WHERE is_latest) > 1 OR min(dimensions) <> max(dimensions) AS is_ambiguous
    FROM (SELECT <key>, <is_outside> AS is_outside, value, bucket, dimensions COLLATE \"C\",
                 rank() OVER (PARTITION BY <key>, <is_outside> ORDER BY observed_at DESC NULLS LAST) = 1 AS is_latest
          FROM <consenting> AS source WHERE $1 IS NULL OR cardinality($1) > 0 AND subject = ANY ($2::<list>)) AS ranked
    GROUP BY <key>, is_outside),
paired AS MATERIALIZED (
    SELECT <key>, latest.dimensions, latest.value, latest.bucket, block, released,
           person.dimensions AS former_dimensions, person.bucket AS former_bucket, person.is_ambiguous AS was_ambiguous,
           person.dimensions IS DISTINCT FROM latest.dimensions AS has_moved,
           (person.value, person.bucket) IS DISTINCT FROM (latest.value, latest.bucket) AS has_other_value
    FROM (SELECT * FROM <people> WHERE <changed>) AS person
    FULL JOIN (SELECT * FROM chosen WHERE NOT is_tied AND NOT is_outside) AS latest USING (<key>)),
counted AS (
    INSERT INTO <groups> AS old (dimensions, people)
    SELECT combination, sum(change) FROM paired, LATERAL (VALUES (dimensions, 1), (former_dimensions, -1)) AS part (combination, change)
    WHERE has_moved AND combination IS NOT NULL GROUP BY combination HAVING sum(change) <> 0
    ON CONFLICT (dimensions) DO UPDATE SET people = old.people + excluded.people),
stored AS (
    INSERT INTO <people> (<key>, dimensions, value, bucket)
    SELECT <key>, coalesce(dimensions, former_dimensions), value, bucket FROM paired WHERE has_moved OR has_other_value ORDER BY <key>
    ON CONFLICT (<key>) DO UPDATE SET (dimensions, value, bucket) = (excluded.dimensions, excluded.value, excluded.bucket))
SELECT subject, 'member', block, abs(former_bucket - released), abs(bucket - released) FROM paired WHERE $1 IS NOT NULL AND block IS NOT NULL
UNION ALL SELECT subject, 'left', NULL, NULL, NULL FROM paired WHERE has_moved AND former_dimensions IS NOT NULL
UNION ALL SELECT subject, CASE WHEN bool_or(is_tied) THEN 'tied' ELSE 'ambiguous' END, NULL, NULL, NULL
          FROM chosen WHERE is_ambiguous AND NOT is_outside GROUP BY subject
UNION ALL SELECT subject, 'was ambiguous', NULL, NULL, NULL FROM paired WHERE was_ambiguous
UNION ALL SELECT subject, 'outside', NULL, NULL, NULL FROM chosen WHERE is_outside";

/// Sets `is_ambiguous` for the people $2, who have several groups or several latest rows in the
/// source, and clears it for the others in $1. Updates the benchmark's count of ambiguous people.
pub const MARK_AMBIGUOUS: &str = "
WITH marked AS (
    UPDATE <people> SET is_ambiguous = subject = ANY ($2)
    WHERE <changed> AND (is_ambiguous IS TRUE) <> (subject = ANY ($2)))
UPDATE <benchmark> SET ambiguous_people = cardinality($2) + CASE WHEN $1 IS NULL THEN 0 ELSE
    ambiguous_people - (SELECT count(DISTINCT subject) FROM <people> WHERE <changed> AND is_ambiguous) END
WHERE one";

/// Restores the cooldown of people who left the source and have returned, from their hashes in
/// `<memory>`. Otherwise withdrawing and consenting again would end a cooldown early. Members of
/// blocks are in no cooldown, and excluding them lets the planner use a partial index.
pub const RESTORE_COOLDOWNS: &str = "
UPDATE <people> AS person SET rests_until = memory.rests_until FROM <memory> AS memory
WHERE <changed> AND block IS NULL AND memory.person = <hash> AND person.rests_until < memory.rests_until";

/// Finds the blocks in which one of the people $1 has left the source, or no longer matches the
/// label. If $2 is true, any value may have been deleted, so a changed bucket counts too.
pub const BROKEN: &str = "
SELECT DISTINCT block FROM <people> JOIN <blocks> USING (block)
WHERE <changed> AND (value IS NULL OR $2 AND bucket <> released
        OR dimensions <> label AND EXISTS (
            SELECT FROM unnest(label, dimensions) AS dimension (wanted, found)
            WHERE wanted IS NOT NULL AND wanted IS DISTINCT FROM found))";

pub const OUTDATED_BLOCKS: &str = "SELECT DISTINCT block FROM <people> WHERE bucket <> released";

/// Finds the blocks of fewer than $1 people. Reads all blocks.
pub const TOO_SMALL: &str = "SELECT block FROM <blocks> WHERE cardinality(members) < $1";

/// Precedes [`PUBLISH`] to add the blocks $1 to their labels ($2 = 1), or to subtract them ($2 = -1).
pub const MOVE: &str = "
WITH moved AS (SELECT label, buckets, total, $2::integer AS sign FROM <blocks> WHERE block = ANY ($1))";

/// Adds the rows of the WITH query `moved` to the sums and histograms of their labels, or subtracts
/// those whose `sign` is -1. Sets the labels' `released_at` to NULL, so that [`UPDATE_DATES`]
/// computes it again.
pub const PUBLISH: &str = "
INSERT INTO <groups> AS old (dimensions, buckets, counts, total, released_at)
SELECT label, coalesce(histogram.buckets, '{}'), coalesce(counts, '{}'), total, NULL
FROM (SELECT label, array_agg(bucket) AS buckets, array_agg(sign) AS signs, sum(sign * total) FILTER (WHERE place = 1) AS total
      FROM moved, LATERAL (SELECT unnest(buckets), generate_subscripts(buckets, 1)) AS member (bucket, place) GROUP BY label) AS changed
CROSS JOIN LATERAL (
    SELECT array_agg(bucket) AS buckets, array_agg(people) AS counts FROM (
        SELECT bucket, sum(people) AS people FROM (
            SELECT unnest(changed.buckets), unnest(signs)
            UNION ALL SELECT unnest(buckets), unnest(counts::integer[]) FROM <groups> WHERE dimensions = changed.label) AS part (bucket, people)
        GROUP BY bucket HAVING sum(people) > 0 ORDER BY bucket) AS bin) AS histogram
ON CONFLICT (dimensions) DO UPDATE SET (buckets, counts, total, released_at)
    = (excluded.buckets, excluded.counts, old.total + excluded.total, excluded.released_at)";

/// Deletes the blocks $1, and starts their members' cooldown. If all members of a block had one
/// bucket, they are marked by an empty `former`, so that `benchmark_coverage()` can conceal their
/// cooldown from readers. A cooldown in a group that never had statistics would reveal that its
/// values are equal.
pub const SUPPRESS: &str = "
WITH retired AS (DELETE FROM <blocks> WHERE block = ANY ($1) RETURNING label, members, buckets[1] = ALL (buckets) AS is_unanimous)
UPDATE <people> SET (block, released, former, rests_until)
    = (NULL, NULL, CASE WHEN is_unanimous THEN '{}'::float8[] END, now() + <cooldown>)
FROM retired CROSS JOIN unnest(members) AS member WHERE subject = member <in_series>";

/// Deletes the people who left the source. For those in a cooldown, stores its end in `<memory>`
/// under a salted hash of the id. Also deletes the expired rows of `<memory>`.
pub const DELETE_DEPARTED: &str = "
WITH expired AS (DELETE FROM <memory> WHERE rests_until <= now()),
gone AS (DELETE FROM <people> WHERE <changed> AND value IS NULL RETURNING <key>, rests_until)
INSERT INTO <memory> AS old SELECT <hash>, rests_until FROM gone WHERE rests_until > now()
ON CONFLICT (person) DO UPDATE SET rests_until = greatest(old.rests_until, excluded.rests_until)";

/// Replaces the values that the blocks $1 publish by their members' current ones. A replaced bucket
/// is appended to the member's `former`, which is cleared first if the block's values were last
/// published more than 30 days ago. [`PUBLISH`] must follow in the same statement.
pub const RENEW: &str = "
WITH changed AS (
    UPDATE <people> AS person SET released = bucket,
        former = CASE WHEN former IS NULL THEN NULL
                      WHEN (SELECT released_at FROM <blocks> WHERE block = person.block) > now() - <cooldown> THEN former END
                 || CASE WHEN bucket <> released THEN ARRAY[released] END
    WHERE subject = ANY (ARRAY(SELECT unnest(members) FROM <blocks> WHERE block = ANY ($1)))
      AND (bucket <> released OR former IS NOT NULL) AND block = ANY ($1)),
renewed AS (
    UPDATE <blocks> SET (buckets, total, released_at)
        = (SELECT array_agg(bucket), sum(value)::numeric, now() FROM <people> WHERE subject = ANY (members) <in_series>)
    WHERE block = ANY ($1) RETURNING label, buckets, total, 1 AS sign),
moved AS (TABLE renewed UNION ALL SELECT label, buckets, total, -1 FROM <blocks> WHERE block = ANY ($1))";

/// Sets `deal_in`, the time until the next monthly regrouping: 30 days if this refresh did the
/// scheduled one ($1), or else the remaining time. Must run before [`FINISH`] overwrites
/// `refreshed_at`.
pub const SCHEDULE: &str = "
UPDATE <benchmark> SET deal_in = CASE WHEN $1 THEN <cooldown> ELSE deal_in - (now() - refreshed_at) END WHERE one";

/// Deletes the rows of `<groups>` that have neither people nor blocks, and stores the time of this
/// refresh.
pub const FINISH: &str = "
WITH empty AS (DELETE FROM <groups> WHERE people = 0 AND buckets = '{}')
UPDATE <benchmark> SET refreshed_at = now() WHERE one";

/// Sets each changed label's `released_at`, which readers see, to that of its oldest block. If the
/// label's blocks older than 30 days were renewed jointly (`renewed_at`), all of them count as
/// published at that time, changed or not. So the date never reveals that one person's value
/// changed.
///
/// Also advances `reviewed_at`, which schedules the daily check for outdated blocks, by whole days.
/// A new label gets its time of day from its hash, which spreads the checks over the day.
pub const UPDATE_DATES: &str = "
UPDATE <groups> SET reviewed_at = date_bin('1 day', greatest(now(), reviewed_at),
                                           coalesce(reviewed_at, now() - abs(hashtext(dimensions::text) % 86400) * interval '1 s')),
    released_at = least(
    (SELECT min(released_at) FROM <blocks> WHERE label = dimensions AND released_at >= coalesce(renewed_at - <cooldown>, '-infinity')),
    CASE WHEN (SELECT min(released_at) FROM <blocks> WHERE label = dimensions) < renewed_at THEN renewed_at END)
WHERE buckets <> '{}' AND (released_at IS NULL OR reviewed_at IS NULL OR reviewed_at <= now() - interval '1 day')";
