//! The statements of a refresh. Each `<name>` stands for a table of the benchmark, and the other words in angle
//! brackets for an expression that [`super::name`] knows.

/// Reads the definition. A row that another refresh has locked is left out.
pub const LOCK: &str = "
SELECT greatest(<k>, 3), cardinality(dimensions), is_watched AND refreshed_at IS NOT NULL, step IS NOT NULL, <k> > k,
       EXISTS (SELECT FROM <memory> WHERE person = <everybody>)
FROM <benchmark> WHERE one FOR UPDATE SKIP LOCKED";

/// Takes the changes that are known now. A row has a changed person or a hidden block. With neither it is about all
/// people, and the last column says whether all figures are hidden. Later commits stay for the next refresh.
pub const TAKE: &str = "
WITH queued AS (DELETE FROM <queue> WHERE true RETURNING subject),
     withdrawn AS (DELETE FROM <withdrawn> WHERE true RETURNING *), <hidden>
SELECT subject, NULL::integer, false FROM queued
UNION SELECT subject, NULL, subject IS NULL FROM withdrawn
UNION ALL SELECT NULL, block, false FROM hidden";

/// Checks whether the benchmark knows no person yet.
pub const IS_EMPTY: &str = "SELECT NOT EXISTS (TABLE <people>) AND NOT EXISTS (TABLE <memory>)";

/// Reads the latest value of each changed person, and counts the people of each group. The value of a person who is gone
/// becomes NULL. Returns the people who are gone or have moved, and the blocks of all changed people.
pub const READ: &str = "
WITH latest AS MATERIALIZED (
    SELECT DISTINCT ON (subject) subject, value, bucket, dimensions COLLATE \"C\" FROM <source>
    WHERE <changed> ORDER BY subject, observed_at DESC NULLS LAST, value DESC),
former AS MATERIALIZED (SELECT subject, dimensions, block FROM <people> WHERE <changed>),
counted AS (
    INSERT INTO <groups> AS old (dimensions, people)
    SELECT dimensions, sum(change) FROM (
        SELECT dimensions, 1 AS change FROM latest UNION ALL SELECT dimensions, -1 FROM former) AS part
    GROUP BY dimensions HAVING sum(change) <> 0
    ON CONFLICT (dimensions) DO UPDATE SET people = old.people + excluded.people),
gone AS (
    UPDATE <people> SET (value, bucket) = (NULL, NULL)
    WHERE subject IN (SELECT subject FROM former EXCEPT SELECT subject FROM latest)),
stored AS (
    INSERT INTO <people> AS person (subject, dimensions, value, bucket) SELECT subject, dimensions, value, bucket FROM latest
    ON CONFLICT (subject) DO UPDATE SET (dimensions, value, bucket) = (excluded.dimensions, excluded.value, excluded.bucket)
    WHERE (person.dimensions, person.value) IS DISTINCT FROM (excluded.dimensions, excluded.value))
SELECT subject, NULL::integer FROM (SELECT subject, dimensions FROM former EXCEPT SELECT subject, dimensions FROM latest) AS moved
UNION ALL SELECT NULL, block FROM former WHERE block IS NOT NULL GROUP BY block";

/// Lets people who come back rest as long as if they had stayed.
pub const REMEMBER: &str = "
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

/// Finds the blocks of fewer than $1 people. Reads all blocks.
pub const TOO_SMALL: &str = "SELECT block FROM <blocks> WHERE cardinality(members) < $1";

/// Adds the blocks $1 to the histograms of their labels ($2 = 1), or subtracts them ($2 = -1). [`DATE`] dates these labels.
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
/// [`super::read::coverage`] does not count for readers.
pub const RETIRE: &str = "
WITH retired AS (DELETE FROM <blocks> WHERE block = ANY ($1) RETURNING members, buckets[1] = ALL (buckets) AS is_unanimous)
UPDATE <people> SET (block, released, former, rests_until)
    = (NULL, NULL, CASE WHEN is_unanimous THEN '{}'::float8[] END, now() + <memory_of>)
FROM retired CROSS JOIN unnest(members) AS member WHERE subject = member";

/// Deletes people who left the source. Keeps a salted hash of each until the rest ends.
pub const FORGET: &str = "
WITH expired AS (DELETE FROM <memory> WHERE rests_until <= now()),
gone AS (DELETE FROM <people> WHERE <changed> AND value IS NULL RETURNING subject, rests_until)
INSERT INTO <memory> AS old SELECT <hash>, rests_until FROM gone WHERE rests_until > now()
ON CONFLICT (person) DO UPDATE SET rests_until = greatest(old.rests_until, excluded.rests_until)";

/// Finds the bucket of more than half of all people.
pub const USUAL: &str = "
SELECT bucket FROM (<present>) AS bin GROUP BY bucket HAVING 2 * sum(count) > (SELECT sum(people) FROM <groups>)";

/// Replaces the values that the blocks $1 publish by the present ones. Forgets the former values of a block whose last
/// release is older than the memory.
pub const RENEW: &str = "
WITH changed AS (
    UPDATE <people> AS person SET released = bucket,
        former = CASE WHEN former IS NULL THEN NULL
                      WHEN (SELECT released_at FROM <blocks> WHERE block = person.block) > now() - <memory_of> THEN former END
                 || CASE WHEN bucket <> released THEN ARRAY[released] END
    WHERE subject = ANY (ARRAY(SELECT unnest(members) FROM <blocks> WHERE block = ANY ($1)))
      AND (bucket <> released OR former IS NOT NULL))
UPDATE <blocks> SET (buckets, total, released_at)
    = (SELECT array_agg(bucket), sum(value)::numeric, now() FROM <people> WHERE subject = ANY (members))
WHERE block = ANY ($1)";

/// The number of the last block, and a seed for dealing.
pub const LAST_BLOCK: &str = "SELECT coalesce(max(block), 0), random() FROM <blocks>";

/// Stores the blocks $4 with label $1 and the totals $5. Their members lie from $6 to $7 in the lists $2 and $3.
pub const FORM: &str = "
INSERT INTO <blocks> (block, label, members, buckets, total, released_at)
SELECT block, (SELECT convert_from($1, 'UTF8')::text[]), $2[first:last], $3[first:last], total, now()
FROM unnest($4, $5, $6, $7) AS formed (block, total, first, last)";

/// Puts known people into the blocks $1.
pub const PLACE: &str = "
UPDATE <people> SET (block, released) = (formed.block, bucket)
FROM <blocks> AS formed CROSS JOIN unnest(members) AS member WHERE formed.block = ANY ($1) AND subject = member";

/// Stores the first group with label $1. It has $2 people, and its blocks have the buckets $3 and are those after $4.
pub const FIRST_GROUP: &str = "
INSERT INTO <groups>
SELECT convert_from($1, 'UTF8')::text[], $2, coalesce(array_agg(bucket ORDER BY bucket), '{}'),
       coalesce(array_agg(count ORDER BY bucket), '{}'), (SELECT coalesce(sum(total), 0) FROM <blocks> WHERE block > $4 AND block <= $4 + $2), now()
FROM (SELECT bucket, count(*) FROM (SELECT unnest($3)) AS member (bucket) GROUP BY bucket) AS bin";

/// Stores the first people of a benchmark, who are in their blocks already. $1 are the labels.
pub const ENTER: &str = "
WITH label AS MATERIALIZED (
    SELECT convert_from(text, 'UTF8')::text[] AS label, place - 1 AS place FROM unnest($1) WITH ORDINALITY AS label (text, place))
INSERT INTO <people> (subject, dimensions, value, bucket, block, released)
SELECT subject, label, value, bucket, block, CASE WHEN block > 0 THEN bucket END
FROM (SELECT unnest($2), unnest($3), unnest($4), unnest($5), unnest($6)) AS person (place, subject, value, bucket, block)
JOIN label USING (place)";

/// Candidates for blocks: the person, the value, its bucket, its time, the label, and the most blocks with this label.
/// Here they are all values of the source.
pub const FROM_SOURCE: &str = "
SELECT subject, value, bucket, observed_at, dimensions, NULL::bigint FROM <source>";

/// People without a block, labelled with all their dimensions.
pub const BY_COMBINATION: &str = "
SELECT subject, value, bucket, now(), dimensions, NULL::bigint FROM <people> WHERE block IS NULL AND rests_until <= now()";

/// People without a block, labelled with one dimension: the one whose group has the smallest share of its people in
/// blocks. A group takes no more people than it needs for a share of 30 %, so that enough are left for others.
pub const BY_DIMENSION: &str = "
SELECT DISTINCT ON (subject) subject, value, bucket, now(),
       ARRAY(SELECT CASE WHEN other = place THEN name END FROM generate_subscripts(dimensions, 1) AS other ORDER BY other) AS label,
       ceil((0.3 * people - published) / $1)::bigint AS wanted
FROM (SELECT subject, value, bucket, dimensions, place, dimensions[place] AS name,
             count(*) OVER (PARTITION BY place, dimensions[place]) AS waiting
      FROM <people> CROSS JOIN generate_subscripts(dimensions, 1) AS place
      WHERE block IS NULL AND rests_until <= now() AND dimensions[place] IS NOT NULL) AS person
JOIN (SELECT place, dimensions[place] AS name, sum(people) AS people,
             sum((SELECT coalesce(sum(count), 0) FROM unnest(counts) AS count)) AS published
      FROM <groups> CROSS JOIN generate_subscripts(dimensions, 1) AS place GROUP BY 1, 2) AS share USING (place, name)
WHERE waiting >= $1 AND published < 0.3 * people
ORDER BY subject, published / people, place, name";

/// Forgets groups without people and figures, and notes when the refresh was.
pub const FINISH: &str = "
WITH empty AS (DELETE FROM <groups> WHERE people = 0 AND buckets = '{}')
UPDATE <benchmark> SET refreshed_at = now() WHERE one";

/// Dates each changed label by its oldest block. A joint renewal confirms all blocks that were settled then, changed or
/// not. So the date moves only with published blocks, and never with one person's value.
///
/// Also records the review of the due labels. A new label gets its time of day from its hash.
pub const DATE: &str = "
UPDATE <groups> SET reviewed_at = date_bin('1 day', greatest(now(), reviewed_at),
                                           coalesce(reviewed_at, now() - abs(hashtext(dimensions::text) % 86400) * interval '1 s')),
    released_at = least(
    (SELECT min(released_at) FROM <blocks> WHERE label = dimensions AND released_at >= coalesce(renewed_at - <memory_of>, '-infinity')),
    CASE WHEN (SELECT min(released_at) FROM <blocks> WHERE label = dimensions) < renewed_at THEN renewed_at END)
WHERE buckets <> '{}' AND (released_at IS NULL OR reviewed_at IS NULL OR reviewed_at <= now() - interval '1 day')";

/// As [`DATE`], for the tables of release 0.2.0.
pub const DATE_UNMIGRATED: &str = "
UPDATE <groups> SET released_at = oldest FROM (SELECT label, min(released_at) AS oldest FROM <blocks> GROUP BY label) AS block
WHERE label = dimensions AND released_at IS NULL";
