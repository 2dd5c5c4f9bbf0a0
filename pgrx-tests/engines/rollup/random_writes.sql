-- Three sessions write at random, with savepoints and key changes. A seed fixes the writes of each session.
\ir ../ddl/session.sql
\ir topics.sql
CREATE FUNCTION test.pick(sides int) RETURNS int LANGUAGE sql RETURN 1 + floor(random() * sides)::int;
CREATE FUNCTION test.random_write() RETURNS text LANGUAGE sql RETURN format((ARRAY[
    'INSERT INTO reply VALUES (%1$s, %2$s, %3$L, %4$L, %5$L) ON CONFLICT DO NOTHING',
    'INSERT INTO reply SELECT %1$s + n, %2$s, %3$L, %4$L::int + n, %5$L FROM generate_series(0, 3) n
     ON CONFLICT (id) DO UPDATE SET topic_id = excluded.topic_id, stars = excluded.stars',
    'UPDATE reply SET author = %3$L, at = %5$L WHERE id %% 7 = %1$s %% 7',
    'UPDATE reply SET hidden = NOT hidden WHERE id %% 9 = %1$s %% 9',
    'WITH gone AS (DELETE FROM reply WHERE id = %1$s) UPDATE reply SET topic_id = %2$s WHERE id = %1$s + 1',
    'UPDATE topic SET id = 1 + %1$s %% 6, replies = 99 WHERE id = %2$s',
    'INSERT INTO topic (id, high) VALUES (%2$s, 7) ON CONFLICT (id) DO UPDATE SET high = 7',
    'WITH gone AS (DELETE FROM topic WHERE id = %2$s AND %1$s < 9 RETURNING id) INSERT INTO topic SELECT id FROM gone'])[test.pick(8)],
    test.pick(30), test.pick(6), nullif(test.pick(4), 4), nullif(test.pick(5), 5), nullif(test.pick(4), 4));

-- The sessions may happen to end without a visible reply. So they note each round that had one to compare.
CREATE TABLE test.round_with_replies (seed float8);

CREATE PROCEDURE test.play(seed float8) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM setseed(seed), set_config('deadlock_timeout', '20ms', false);
    FOR round IN 1..25 LOOP
        FOR step IN 1..test.pick(3) LOOP
            BEGIN
                EXECUTE test.random_write();
                IF test.pick(4) = 1 THEN
                    PERFORM FROM community_core.verify_counters('topic');
                    RAISE EXCEPTION 'back to the savepoint';
                END IF;
            EXCEPTION WHEN raise_exception OR unique_violation OR foreign_key_violation OR deadlock_detected THEN NULL;
            END;
        END LOOP;
        COMMIT;
        PERFORM test.equal(min(stored || ' is not ' || actual), NULL) FROM test.wrong;
        INSERT INTO test.round_with_replies SELECT seed FROM topic HAVING sum(replies) > 0;
    END LOOP;
END
$$;

CALL test.play(0);
SELECT test.dblink_connect(n::text, :'connection'), test.dblink_send_query(n::text, format('CALL test.play(0.%s)', n))
FROM generate_series(1, 3) n;
-- Key changes can deadlock with a commit, which ends that session early.
SELECT test.holds(test.dblink_error_message(n::text) ~ '^OK|deadlock', test.dblink_error_message(n::text))
FROM generate_series(1, 3) n, LATERAL (SELECT count(*) FROM test.dblink_get_result(n::text, false) AS r (result text)) AS done
WHERE done.count >= 0;
SELECT test.equal(count(*), 0) FROM test.wrong;
SELECT test.equal(count(*), 0) FROM community_core.verify_counters();
SELECT test.holds(count(*) > 0, 'the three sessions compared some replies') FROM test.round_with_replies WHERE seed > 0;
