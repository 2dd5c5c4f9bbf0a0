-- modules: none
-- Another session caps its memory ever less tightly, and runs statements that copy a large value in Rust.
\ir ../../support/race.sql
\ir ../../support/memory_cap.sql
CREATE TABLE pages (id int PRIMARY KEY, body text, views int NOT NULL DEFAULT 0);
CREATE TABLE visits (page_id int PRIMARY KEY REFERENCES pages);
INSERT INTO pages VALUES (1, repeat('x', 2000000)), (2, '');
SELECT community_core.audit_tables('{pages}'), community_core.create_rollup('pages', 'views', 'count(*)', 'visits');
UPDATE pages SET body = body || 'y' WHERE id = 1;
-- This error passes through the rollup's trigger, which must copy it.
CREATE FUNCTION refuse_at_length() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE '%', repeat('refused ', 250000); END $$;
CREATE TRIGGER refuse_at_length BEFORE UPDATE OF views ON pages EXECUTE FUNCTION refuse_at_length();

CREATE FUNCTION test.outcome(statement text, spare_kilobytes int, server text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    message text;
BEGIN
    PERFORM test.dblink_connect('capped', server);
    PERFORM test.dblink_exec('capped', format('BEGIN; DO $do$ BEGIN PERFORM test.prepare_for_cap(), test.cap_memory(%s); END $do$', spare_kilobytes));
    BEGIN
        PERFORM FROM test.dblink('capped', statement) AS result (result text);
        message := 'OK';
    EXCEPTION WHEN OTHERS THEN
        message := test.dblink_error_message('capped');
    END;
    PERFORM test.dblink_disconnect('capped');
    RETURN left(message, 200);
END $$;

CREATE TABLE outcomes AS
SELECT statement, test.outcome(statement, spare, format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT'))
FROM unnest(ARRAY['DELETE FROM pages WHERE id = 1 RETURNING id',
                  $$SELECT count(*) FROM community_core.export_audit('public_audit.audit_log')$$,
                  'INSERT INTO visits VALUES (2) RETURNING page_id']) AS statement,
     -- A step is smaller than the 2 MB of the message, so that one cap leaves Rust too little to copy it.
     generate_series(1000, 22000, test.short_or_long(1500, 500)) AS spare;

-- PostgreSQL says "Cannot allocate memory" if it fails to map a segment of shared memory.
SELECT test.holds(outcome ~ '^OK|out of memory|Cannot allocate memory|ERROR: +refused', outcome) FROM outcomes;
SELECT test.holds(bool_or(outcome ~ 'FATAL: +out of memory'), 'some sessions have ended') FROM outcomes;
SELECT test.equal(count(*), 0, 'faults of the log') FROM community_core.verify_audit();
