-- modules: none
-- Each seat needs a value that its left neighbor frees, and one that its right neighbor frees. So
-- the revert must update them one by one, and have the deferrable constraint checked after the last.
SET search_path = public, community_core;
CREATE TABLE halls (id int PRIMARY KEY, seats_count int NOT NULL DEFAULT 0);
CREATE TABLE seats (
    id int PRIMARY KEY,
    hall_id int NOT NULL REFERENCES halls,
    from_left int NOT NULL UNIQUE,
    from_right int NOT NULL UNIQUE DEFERRABLE
);
CREATE INDEX ON seats (hall_id);
SELECT create_rollup('halls', 'seats_count', 'count(*)', 'seats');
INSERT INTO halls VALUES (1), (2);
INSERT INTO seats SELECT n, 1, n, -n FROM generate_series(1, 60) n;
SELECT audit_changes('seats');
UPDATE seats SET hall_id = 2, from_left = from_left - 1, from_right = from_right - 1;

-- The trigger reports the rows of each statement, and the memory that is in use at its end.
CREATE FUNCTION report() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM set_config('test.statements', concat(current_setting('test.statements'), ' ', count(*)), false) FROM updated;
    PERFORM set_config('test.memory', sum(total_bytes)::text, false) FROM pg_backend_memory_contexts;
    RETURN NULL;
END $$;
CREATE TRIGGER report AFTER UPDATE ON seats REFERENCING NEW TABLE AS updated FOR EACH STATEMENT EXECUTE FUNCTION report();
SET test.statements = '';

SELECT count(*) FROM revert_changes('seats', (SELECT max(id)::text FROM audit_log));
SELECT test.equal(count(*), 60, 'reverted seats') FROM seats WHERE (hall_id, from_left, from_right) = (1, id, -id);
SELECT test.equal(current_setting('test.statements'), ' 60', 'rows of each statement');
SELECT test.equal(array_agg(seats_count ORDER BY id), '{60, 0}', 'counters') FROM halls;
SELECT test.equal(count(*), 0, 'rows that differ from the log') FROM verify_recording('seats');
SELECT test.holds(current_setting('test.memory')::bigint < 16e6, 'the statement needs little memory');
