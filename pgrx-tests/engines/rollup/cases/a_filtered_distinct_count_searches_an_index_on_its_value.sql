-- modules: none
-- slow
-- The index and the rollup can spell the value or the filter differently.
CREATE FUNCTION try(value text, filter text, index text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    label text := concat_ws(', ', value, filter, index);
    before bigint;
BEGIN
    CREATE TABLE posts (id int PRIMARY KEY, readers int DEFAULT 0);
    CREATE TABLE visits (post_id int REFERENCES posts, "userId" int, email text, code varchar, at timestamp, is_human boolean);
    CREATE INDEX ON visits (post_id);
    EXECUTE 'CREATE INDEX ON visits ' || index;
    INSERT INTO posts VALUES (1);
    INSERT INTO visits SELECT 1, n, 'u' || n, n, date '2000-01-01' + n, true FROM generate_series(1, 2000) AS n;
    ANALYZE visits;
    PERFORM community_core.create_rollup('posts', 'readers', format('count(DISTINCT %s) FILTER (WHERE %s)', value, filter), 'visits');

    SELECT seq_tup_read + idx_tup_fetch INTO before FROM pg_stat_xact_user_tables WHERE relid = 'visits'::regclass;
    INSERT INTO visits SELECT 1, n, 'u' || n, n, date '2000-01-01' + n, true FROM generate_series(-5, -1) AS n;
    PERFORM test.holds(seq_tup_read + idx_tup_fetch - before < 100, label) FROM pg_stat_xact_user_tables WHERE relid = 'visits'::regclass;
    PERFORM test.equal(readers, 2005, label) FROM posts;

    PERFORM community_core.drop_rollup('posts', 'readers');
    DROP TABLE visits, posts;
END $$;

SET client_min_messages = error;
SELECT try('"userId"', 'is_human', '("userId", post_id)');
SELECT try('lower(email)', 'is_human', '(lower(email), post_id)');
SELECT try('lower(email)', 'is_human = true', '(post_id, lower(email)) WHERE is_human');
SELECT try('lower(email)', 'is_human', '(post_id, lower(email)) WHERE email IS NOT NULL');
SELECT try('lower(email)', 'is_human', '(post_id, lower(email)) WHERE lower(email) IS NOT NULL');
SELECT try('lower(email)', 'is_human', '(post_id, lower(email)) WHERE post_id IS NOT NULL');
SELECT try($$CASE WHEN email > '' THEN email END$$, 'is_human', $$(post_id, (CASE WHEN email > '' THEN email END)) WHERE is_human$$);
SELECT try('lower(email)', 'is_human', '(lower(email)) WHERE is_human');
SELECT try('date(at)', 'is_human', '(post_id, (at::date))');
SELECT try('code::text', 'is_human', '(post_id, code)');
SELECT try('email COLLATE "POSIX"', 'is_human', '(post_id, email COLLATE "POSIX")');

-- The index can be on a partition only.
CREATE TABLE posts (id int PRIMARY KEY, readers int DEFAULT 0);
CREATE TABLE visits (post_id int REFERENCES posts, year int, email text, is_human boolean) PARTITION BY LIST (year);
CREATE TABLE visits_1 PARTITION OF visits FOR VALUES IN (1);
CREATE INDEX ON visits (post_id);
CREATE INDEX ON visits_1 (post_id, lower(email));
INSERT INTO posts VALUES (1);
INSERT INTO visits SELECT 1, 1, 'u' || n, true FROM generate_series(1, 2000) AS n;
ANALYZE visits;
SELECT community_core.create_rollup('posts', 'readers', 'count(DISTINCT lower(email)) FILTER (WHERE is_human)', 'visits');
BEGIN;
SELECT seq_tup_read + idx_tup_fetch AS before FROM pg_stat_xact_user_tables WHERE relname = 'visits_1' \gset
INSERT INTO visits VALUES (1, 1, 'new', true);
SELECT test.holds(seq_tup_read + idx_tup_fetch - :before < 100) FROM pg_stat_xact_user_tables WHERE relname = 'visits_1';
COMMIT;
