-- modules: forum
-- Two requests take turns, so that one of two tables is always in use. Each also asks for the other
-- table, which the call must release. Giving up takes ten seconds, so it is in the long form only.
\ir ../../support/race.sql
CREATE TABLE posts (id int PRIMARY KEY, like_count int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int PRIMARY KEY REFERENCES posts);
SELECT test.dblink_connect(name, format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT')),
       test.dblink_exec(name, $$SET deadlock_timeout = '1h'$$)
FROM unnest('{posts,likes,forum.community_posts,forum.community_resources}'::text[]) AS name;
SELECT test.dblink_exec('other', $$SET deadlock_timeout = '400ms'; SET statement_timeout = '1min'$$);

-- Runs `call` beside the requests, and checks its error. Each connection is named after its table.
CREATE PROCEDURE test.beside_requests(call text, error text, used text DEFAULT 'posts', free text DEFAULT 'likes') LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.dblink_exec(used, format('BEGIN; LOCK %s IN ROW EXCLUSIVE MODE', used));
    PERFORM test.dblink_send_query('other', call);
    WHILE test.dblink_is_busy('other') = 1 LOOP
        PERFORM test.dblink_exec(used, format('SAVEPOINT s; LOCK %s IN ROW EXCLUSIVE MODE', free));
        IF test.dblink_exec(free, format('BEGIN; LOCK %s IN ROW EXCLUSIVE MODE NOWAIT', free), false) = 'ERROR' THEN
            PERFORM test.dblink_exec(free, 'ROLLBACK'), test.dblink_exec(used, 'ROLLBACK TO s; RELEASE s');
        ELSE
            PERFORM test.dblink_exec(used, 'COMMIT');
            SELECT free, used INTO used, free;
        END IF;
    END LOOP;
    PERFORM test.dblink_exec(used, 'COMMIT');

    BEGIN
        PERFORM FROM test.dblink_get_result('other') AS outcome (result text);
        RAISE 'the call succeeded';
    EXCEPTION WHEN lock_not_available OR query_canceled THEN
        PERFORM test.holds(SQLSTATE || ' ' || SQLERRM ~ error, SQLERRM);
    END;
    PERFORM FROM test.dblink_get_result('other') AS end_of_results (result text);
END $$;

\set call 'SELECT community_core.create_rollup(''posts'', ''like_count'', ''count(*)'', ''likes'')'
SELECT test.dblink_exec('other', format('SET lock_timeout = %L', test.short_or_long('1s', '13s')));
CALL test.beside_requests(:'call', '55P03 .* due to lock timeout');

SELECT test.short_or_long(false, true) AS is_long \gset
\if :is_long
    SELECT test.dblink_exec('other', 'RESET lock_timeout');
    CALL test.beside_requests(:'call', '55P03 could not lock table public.(posts|likes) together');

    -- An upgrade that enables row-level security on two tables does not give up.
    ALTER TABLE forum.community_posts DISABLE ROW LEVEL SECURITY;
    ALTER TABLE forum.community_resources DISABLE ROW LEVEL SECURITY;
    DELETE FROM community_state.module_object WHERE kind = 'row security' AND relation IN ('community_posts', 'community_resources');
    UPDATE community_state.module SET fingerprint = NULL WHERE schema = 'forum';
    SELECT test.dblink_exec('other', $$SET statement_timeout = '20s'$$);
    CALL test.beside_requests('SELECT count(*) FROM community_core.migrate_modules()', 'due to statement timeout',
                              'forum.community_posts', 'forum.community_resources');
\endif
