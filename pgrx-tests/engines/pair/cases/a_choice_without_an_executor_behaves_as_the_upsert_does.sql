-- modules: none
-- Single likes take a fast path that bypasses SQL. Their matches are compared with a self-join
-- after rollbacks, races and changes to the side table. A session's first choice still runs as SQL,
-- so each part begins with one that only prepares the session.
\ir ../../ddl/session.sql
CREATE TABLE likes (event text, who int, whom int, yes boolean DEFAULT true, PRIMARY KEY (event, who, whom));
CREATE TABLE matches (event text, a int, b int, PRIMARY KEY (event, a, b), CHECK (a < b));
SELECT community_core.create_mutual_choice('likes', '{event}', 'who', 'whom', 'yes', 'matches');
CREATE VIEW expected AS SELECT event, x.who, x.whom FROM likes x JOIN likes y USING (event)
WHERE (x.who, x.whom) = (y.whom, y.who) AND x.who < y.who AND x.yes AND y.yes;
CREATE VIEW differences AS (TABLE expected EXCEPT TABLE matches) UNION ALL (TABLE matches EXCEPT TABLE expected);

SELECT setseed(0.104);
BEGIN;
SELECT 'SAVEPOINT choice', format('INSERT INTO likes VALUES (%L, %s, %s, %L)', event, who, whom, random() < 0.8),
       CASE WHEN random() < 0.2 THEN 'ROLLBACK TO choice' END, CASE WHEN random() < 0.2 THEN 'COMMIT AND CHAIN' END
FROM unnest(ARRAY['x', repeat('compressed', 900)]) AS event, generate_series(-3, 3) AS who, generate_series(-3, 3) AS whom
WHERE who <> whom ORDER BY random() \gexec
COMMIT;
SELECT test.holds(count(*) > 5, 'the sample has enough matches') FROM matches;
SELECT test.equal(count(*), 0, 'differences after random choices') FROM differences;

-- The other session's yes waits for this transaction.
SET statement_timeout = '60s';
CREATE PROCEDURE answer(event text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.dblink_send_query('other', format('INSERT INTO likes VALUES (%L, 2, 1)', event));
    WHILE NOT EXISTS (SELECT FROM pg_locks WHERE transactionid = pg_current_xact_id()::xid AND NOT granted) LOOP
    END LOOP;
END $$;
SELECT test.dblink_connect('other', :'connection');
SELECT test.dblink_exec('other', format('INSERT INTO likes VALUES (%L, 1, 2)', event)) FROM unnest('{withdrawn,deleted,updated}'::text[]) AS event;
\set result 'SELECT FROM test.dblink_get_result(''other'') AS result (status text)'
SELECT 'BEGIN', format(before, event), format('CALL answer(%L)', event), format(ending, event), :'result', :'result' FROM (VALUES
    ('committed', 'INSERT INTO likes VALUES (%L, 1, 2)', 'COMMIT'),
    ('rolled back', 'INSERT INTO likes VALUES (%L, 1, 2)', 'ROLLBACK'),
    ('withdrawn', 'UPDATE likes SET yes = false WHERE event = %L', 'COMMIT'),
    ('deleted', 'SELECT FROM likes_mutual WHERE event = %L FOR UPDATE', 'DELETE FROM likes WHERE event = %L; COMMIT'),
    ('updated', 'SELECT FROM likes_mutual WHERE event = %L FOR UPDATE', 'UPDATE likes_mutual SET low_yes = true WHERE event = %L; COMMIT')
) AS races (event, before, ending) \gexec
SELECT test.equal(count(*), 0, 'differences after the races') FROM differences;
INSERT INTO likes VALUES ('deleted', 1, 2);
INSERT INTO likes VALUES ('rolled back', 1, 2);
SELECT test.equal(count(*), 0, 'a yes that waited is stored') FROM differences;

BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.commits($$INSERT INTO likes VALUES ('unseen', 1, 2)$$);
SELECT test.fails($$INSERT INTO likes VALUES ('unseen', 2, 1)$$, '40001');
COMMIT;

-- The owner's additions to the side table apply.
ALTER TABLE likes_mutual ADD CHECK (a <> 13);
INSERT INTO likes VALUES ('checked', 1, 2);
SELECT test.fails($$INSERT INTO likes VALUES ('checked', 13, 14)$$, '23514');
SELECT format('INSERT INTO likes VALUES (%L, %s, %s)', change, who, 5 - who), CASE who WHEN 1 THEN change END
FROM unnest(ARRAY['REINDEX TABLE likes_mutual', 'VACUUM FULL likes_mutual', 'CREATE INDEX extra ON likes_mutual (b) WHERE low_yes',
                  'DROP INDEX extra', 'ALTER TABLE likes_mutual ADD remark text NOT NULL DEFAULT 1']) WITH ORDINALITY AS c (change, number),
     generate_series(1, 4) AS who ORDER BY number, who \gexec
SELECT test.equal(count(*), 0, 'differences after changes to the side table') FROM differences;
