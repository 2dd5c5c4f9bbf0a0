-- modules: none
-- slow
-- Changes that could cancel in a checksum are made with the triggers off, beside random changes that
-- the triggers report. A full refresh must store what a plain query finds.
\ir ../clock.sql
SET client_min_messages = error;
SELECT setseed(0.157);

CREATE PROCEDURE play(id text, dimensions text[], maximum float8) LANGUAGE plpgsql AS $$
DECLARE
    change text;
BEGIN
    EXECUTE format('CREATE TABLE users AS SELECT n, %s AS id, n - 1 AS score, CASE WHEN n > 4 THEN n %% 2 END AS team,
                                                 CASE WHEN n > 4 THEN 1 - n %% 2 END AS level, n <> 9 AS shares
                    FROM generate_series(1, 60) AS n', id);
    CREATE UNIQUE INDEX ON users (id);
    PERFORM community_core.benchmark_table('pay', 'users', 'id', 'score', 'shares', dimensions, 5, 0 * maximum, maximum);

    FOREACH change IN ARRAY ARRAY[
        'SELECT',
        'UPDATE users SET score = 1 - score WHERE n IN (1, 2)',
        'UPDATE users SET score = score + 7 - 2 * n WHERE n IN (3, 4)',
        'UPDATE users SET team = level, level = team WHERE n IN (5, 6)',
        'UPDATE users SET team = NULL, level = team WHERE n = 7',
        'UPDATE users SET shares = NOT shares, score = 8 WHERE n IN (9, 10)',
        'UPDATE users SET score = 500 WHERE n = 11',
        'DELETE FROM users WHERE n = 12',
        'SELECT'] LOOP
        UPDATE users SET score = 100 * random(), shares = random() < 0.9 WHERE n > 20 AND random() < 0.2;
        SET LOCAL session_replication_role = replica;
        EXECUTE change;
        RESET session_replication_role;

        PERFORM community_core.refresh_benchmark('pay', full => true);
        PERFORM test.equal(
            ARRAY(SELECT (subject, value, stored.dimensions)::text FROM pay_people AS stored ORDER BY 1),
            ARRAY(SELECT (users.id, score, (ARRAY[team, level])[:cardinality(play.dimensions)])::text FROM users
                  WHERE shares AND score <= coalesce(maximum, score) ORDER BY 1), change);
    END LOOP;

    -- Whatever depends on the date happens although nothing differs.
    DELETE FROM users WHERE n = 11;
    CALL refresh('0', 'pay');
    PERFORM test.holds(count(*) > 0, 'people who left are remembered') FROM pay_memory;
    CALL pass('31 days', 'pay');
    PERFORM community_core.refresh_benchmark('pay', full => true);
    PERFORM test.equal(count(*), 0, 'expired cooldowns') FROM pay_memory;
    PERFORM test.equal(deal_in, '30 days', 'the monthly regrouping') FROM pay_benchmark;
    PERFORM test.holds(count(block) > 40, 'people return after their cooldown') FROM pay_people;

    PERFORM community_core.drop_benchmark('pay');
    DROP TABLE users;
END $$;

CALL play('n', '{team,level}', 200);
-- PostgreSQL gives the ids 1 and 2^32 the same hash, whatever the seed.
CALL play('CASE n WHEN 2 THEN 4294967296 ELSE n END', '{}', NULL);
CALL play('test.id(n)', '{team}', NULL);
CALL play('n::varchar', '{team,level}', 200);

-- The rows are compared, in a second pass over the table, only after an unreported change.
CREATE TABLE users AS SELECT n AS id, n AS score, true AS shares FROM generate_series(1, 2000) AS n;
CREATE UNIQUE INDEX ON users (id);
ANALYZE users;
SELECT community_core.benchmark_table('pay', 'users', 'id', 'score', 'shares');
CREATE FUNCTION scans_of_refresh() RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    before bigint := pg_stat_get_xact_numscans('users'::regclass);
BEGIN
    PERFORM community_core.refresh_benchmark('pay', full => true);
    RETURN pg_stat_get_xact_numscans('users'::regclass) - before;
END $$;
UPDATE users SET score = 7 WHERE id = 1;
SELECT scans_of_refresh() AS reported \gset
ALTER TABLE users DISABLE TRIGGER USER;
UPDATE users SET score = 7 WHERE id = 2;
ALTER TABLE users ENABLE TRIGGER USER;
SELECT test.holds(scans_of_refresh() > :reported, 'scans after an unreported change');
