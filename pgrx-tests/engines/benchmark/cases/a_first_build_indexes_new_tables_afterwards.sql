-- modules: none
-- slow
-- One call creates and fills a benchmark that is large enough for its indexes to be built after the
-- rows. The values include halves, such as 12.5, which the build must round as the source does.
CREATE EXTENSION amcheck SCHEMA test;
SET client_min_messages = error;
CREATE TABLE users AS SELECT n AS id, (n * 37 % 4001 - 1000) / 4.0 AS score, 'team ' || n % 3 AS team, true AS shares FROM generate_series(1, 10500) AS n;
CREATE UNIQUE INDEX ON users (id);

CREATE PROCEDURE build_and_check(maximum float8) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.equal(array_agg((state, people)::text), '{"(included,10500)"}')
    FROM community_core.benchmark_table('pay', 'users', 'id', 'score', 'shares', '{team}', 5, -maximum, maximum);
    PERFORM test.equal(count(*), 10500, 'rounded alike') FROM pay_people JOIN pay_source USING (subject, value, bucket);
    PERFORM test.equal(count(*), 3, 'rebuilt indexes') FROM pg_index JOIN pg_class ON oid = indexrelid
    WHERE indrelid IN ('pay_people'::regclass, 'pay_blocks'::regclass) AND relfilenode <> oid;
    PERFORM test.bt_index_parent_check(indexrelid, heapallindexed => true) FROM pg_index
    WHERE indrelid IN ('pay_people'::regclass, 'pay_blocks'::regclass);
    PERFORM test.fails('INSERT INTO pay_people (subject, dimensions) VALUES (7, ''{}'')', '23505');

    DELETE FROM users WHERE id = 7;
    PERFORM community_core.refresh_benchmark('pay');
    PERFORM test.equal(max(contributors), 10495, 'after a deletion') FROM pay;
END $$;

BEGIN;
CALL build_and_check(1000);
ROLLBACK;
CALL build_and_check(NULL);
