-- modules: none
-- The other session asks for thousands of warnings, and its client never reads them.
\ir ../../support/race.sql
CREATE TABLE notes (id int PRIMARY KEY, body text);
SELECT community_core.audit_tables();

SELECT test.dblink_send_query('other', $$SELECT count(*) FROM generate_series(1, 50000) AS n,
    community_core.audit_feed('notes', key => n::text, context => '')$$);
DO $$ BEGIN
    WHILE NOT EXISTS (SELECT FROM pg_stat_activity JOIN test.other USING (pid) WHERE wait_event = 'ClientWrite') LOOP
        PERFORM pg_stat_clear_snapshot();
    END LOOP;
END $$;
SELECT test.holds(pg_terminate_backend(pid, 60000), 'the backend has ended') FROM test.other;
