-- Steps a call that needs the tables posts and comments through its rounds of locking. The call runs in the connection
-- 'other'. Each table also has a connection of its name, in which a request uses that table.
\ir race.sql
CREATE TABLE posts (id int PRIMARY KEY, comment_count int NOT NULL DEFAULT 0);
CREATE TABLE comments (id int PRIMARY KEY, post_id int REFERENCES posts);
CREATE INDEX ON comments (post_id);
SELECT community_core.create_rollup('posts', 'comment_count', 'count(*)', 'comments');
SELECT test.dblink_connect(name, format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT'))
FROM unnest('{posts,comments}'::text[]) AS name;
SET statement_timeout = '1min';

CREATE VIEW test.locks AS
SELECT relation::regclass::text AS name, mode, granted FROM pg_locks JOIN test.other USING (pid)
WHERE relation IN ('posts'::regclass, 'comments'::regclass) AND mode IN ('ShareRowExclusiveLock', 'AccessExclusiveLock');

-- Returns when the call waits for the table, or has ended. With `alone`, the call must also hold no lock.
CREATE PROCEDURE test.until_call_awaits(awaited text, alone boolean DEFAULT true) LANGUAGE plpgsql AS $$
BEGIN
    WHILE test.dblink_is_busy('other') = 1 AND (
        SELECT bool_or(name = awaited AND NOT granted) AND NOT (alone AND bool_or(granted)) FROM test.locks) IS NOT TRUE
    LOOP END LOOP;
END $$;

-- Starts the call while a request writes comments.
CREATE PROCEDURE test.start(call text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.dblink_exec('comments', 'BEGIN; LOCK comments IN ROW EXCLUSIVE MODE');
    PERFORM test.dblink_send_query('other', call);
    CALL test.until_call_awaits('comments');
END $$;

-- Begins a request on one table, and then ends the request on the other table, for which the call waits.
CREATE PROCEDURE test.hand_over(next text, mode text DEFAULT 'ROW EXCLUSIVE', alone boolean DEFAULT true) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.dblink_exec(next, format('BEGIN; LOCK %s IN %s MODE', next, mode));
    PERFORM test.dblink_exec(CASE next WHEN 'posts' THEN 'comments' ELSE 'posts' END, 'COMMIT');
    CALL test.until_call_awaits(next, alone);
END $$;

-- Defeats the polite rounds of the call. In its first gathering, it then holds comments and waits for a reader of posts.
CREATE PROCEDURE test.start_gathering(call text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.dblink_exec('other', $set$SET deadlock_timeout = '1h'$set$);
    CALL test.start(call);
    CALL test.hand_over('posts');
    CALL test.hand_over('comments');
    CALL test.hand_over('posts', 'ACCESS SHARE', alone => false);
END $$;

-- Waits for the end of the call, and returns its error message or 'OK'.
CREATE FUNCTION test.outcome() RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    message text;
BEGIN
    PERFORM FROM test.dblink_get_result('other', false) AS result (result text);
    message := test.dblink_error_message('other');
    PERFORM FROM test.dblink_get_result('other', false) AS end_of_results (result text);
    RETURN message;
END $$;
