-- modules: linkup
-- A trigger raises the errors of PostgreSQL's allocator and lock manager while an expired hold is released.
\ir ../../../support/consequences/linkup.sql
INSERT INTO safety_holds (user_id, state, expires_at) VALUES (test.id(2), 'soft_hold', now() - interval '1 day');
CREATE SEQUENCE test.attempts;
CREATE FUNCTION test.refuse() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF nextval('test.attempts') <= TG_ARGV[0]::int THEN
        RAISE out_of_memory USING MESSAGE = 'out of shared memory', HINT = 'You might need to increase max_locks_per_transaction.';
    END IF;
    RAISE out_of_memory USING MESSAGE = 'out of memory';
END
$$;

CREATE TRIGGER refuse BEFORE UPDATE ON safety_holds FOR EACH ROW EXECUTE FUNCTION test.refuse(0);
SELECT test.fails('SELECT release_expired_holds()', '53200', 'out of memory');
SELECT test.equal(currval('test.attempts'), 1, 'attempts');

CREATE OR REPLACE TRIGGER refuse BEFORE UPDATE ON safety_holds FOR EACH ROW EXECUTE FUNCTION test.refuse(2);
SELECT test.fails('SELECT release_expired_holds()', '53200', 'out of memory');
SELECT test.equal(currval('test.attempts'), 3, 'attempts after the retry of one row');

CREATE OR REPLACE TRIGGER refuse BEFORE UPDATE ON safety_holds FOR EACH ROW EXECUTE FUNCTION test.refuse(99);
CALL community_core.maintain();
SELECT test.equal(array_agg(error), '{out of shared memory}') FROM linkup_private.skipped_rows;
