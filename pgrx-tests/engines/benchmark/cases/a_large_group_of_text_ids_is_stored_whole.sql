-- modules: none
-- A benchmark has one group of 2,103 people with text ids. The group has more blocks than one
-- INSERT stores.
CREATE TABLE scores AS SELECT md5(n::text) AS subject, n % 101 AS value, now() AS observed_at FROM generate_series(1, 2103) AS n;
CREATE TABLE consents AS SELECT subject AS user_id, 'benchmarks' AS category, true AS enabled FROM scores;
SELECT community_core.create_benchmark('figures', 'TABLE scores', consent => 'consents', minimum => 0, maximum => 100);
SELECT community_core.refresh_benchmark('figures');
SELECT test.equal((count(*), count(DISTINCT b.block))::text, '(2103,420)', 'each person is in the block that lists the person')
FROM figures_blocks b, unnest(members, buckets) AS member (subject, bucket), figures_people p
WHERE (p.subject, p.block, p.released) = (member.subject, b.block, member.bucket);
SELECT test.equal(sum(total), (SELECT sum(value) FROM scores)) FROM figures_blocks;
