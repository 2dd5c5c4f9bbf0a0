-- modules: founders
-- slow
-- A catch-up step updates two rows, and another session has locked the second. While catch_up()
-- retries, a third session updates the first row.
CREATE EXTENSION dblink;
CREATE TABLE founders.work AS SELECT id, false AS is_done FROM generate_series(1, 2) AS id;
CREATE SEQUENCE founders.tries;
INSERT INTO community_state.catch_up (schema, ordinal, step, statement)
VALUES ('founders', 0, 'Works.', $$UPDATE work SET is_done = id = 2 OR nextval('tries') > 0$$);
SELECT dblink_connect(name, format('host=%s port=%s dbname=%s user=%s', :'HOST', :'PORT', :'DBNAME', :'USER'))
FROM unnest('{holder, catcher}'::text[]) AS name;
SET statement_timeout = '30s';

SELECT dblink_exec('holder', 'BEGIN; UPDATE founders.work SET is_done = false WHERE id = 2');
SELECT dblink_send_query('catcher', 'CALL community_core.catch_up()');
DO $$ BEGIN WHILE NOT (SELECT is_called FROM founders.tries) LOOP END LOOP; END $$;
DO $$ BEGIN WHILE (SELECT last_value FROM founders.tries) < 2 LOOP END LOOP; END $$;
UPDATE founders.work SET is_done = false WHERE id = 1;

SELECT dblink_exec('holder', 'COMMIT');
SELECT * FROM dblink_get_result('catcher') AS result (status text);
SELECT test.holds(bool_and(is_done), 'the call ends when the lock is free') FROM founders.work;
