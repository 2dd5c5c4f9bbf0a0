-- modules: none
-- Migrations change the nested types, inheritance, mapping and triggers of the audited table shops.
-- After each, audit_table_at is asked for a time before it.
SET search_path = public, community_core;
CREATE TYPE mood AS ENUM ('calm');
CREATE TYPE place AS (city text, zip text, moods mood[]);
CREATE TABLE shops (id int PRIMARY KEY, address place, cents int);
CREATE TABLE above (id int);
SELECT audit_changes('shops');
INSERT INTO shops VALUES (1, ('Oslo', '0150', '{calm}'), 25);
CREATE PROCEDURE ends_the_past(migration text, reason text) LANGUAGE plpgsql AS $$
DECLARE
    before timestamptz := clock_timestamp();
BEGIN
    EXECUTE migration;
    COMMIT;
    PERFORM test.fails(format($q$SELECT audit_table_at('shops', %L)$q$, before), '55000', reason);
END $$;
SELECT clock_timestamp() AS start \gset
ALTER TYPE mood ADD VALUE 'busy';
ALTER TYPE place RENAME TO address;
SELECT audit_changes('shops', 'audit_log');
SELECT test.equal(count(*), 1, 'these change no entry') FROM audit_table_at('shops', :'start');
CALL ends_the_past('ALTER TYPE address DROP ATTRIBUTE zip', 'within column address');
CALL ends_the_past('ALTER TYPE address RENAME ATTRIBUTE city TO town', 'within column address');
CALL ends_the_past($$ALTER TYPE mood RENAME VALUE 'calm' TO 'quiet'$$, 'within column address');
CALL ends_the_past('ALTER TABLE shops INHERIT above; DELETE FROM above; ALTER TABLE shops NO INHERIT above', 'inheritance');
CALL ends_the_past($$SELECT audit_changes('shops', mapping => '{"table_schema": "schema", "table_name": "table",
    "operation": "operation", "record_id": "key", "old_data": "old", "new_data": "new"}')$$, 'mapping');

-- The note needs no privilege.
GRANT INSERT ON audit_log TO authenticated;
ALTER TABLE shops OWNER TO authenticated;
REVOKE INSERT ON audit_log FROM authenticated;
CALL ends_the_past('ALTER TABLE shops DISABLE TRIGGER USER; ALTER TABLE shops ENABLE TRIGGER USER', 'switched on');
GRANT INSERT ON audit_log TO authenticated;

-- A migration does not commit without its note.
\ir ../../ddl/session.sql
SELECT test.dblink_exec($$BEGIN; DO 'BEGIN PERFORM community_core.seal_audit_note(''audit_log'', ''busy''); END'$$);
SET lock_timeout = '20ms';
SELECT test.fails('ALTER TABLE shops ADD note text', '55P03');
RESET lock_timeout;
SELECT test.dblink_exec('COMMIT');
ALTER TABLE audit_log_seal ADD CONSTRAINT is_full CHECK (false) NOT VALID;
SELECT test.fails('ALTER TABLE shops ALTER cents TYPE numeric USING cents / 100', '23514');
ALTER TABLE audit_log_seal DROP CONSTRAINT is_full;
ALTER TABLE audit_log OWNER TO authenticated;
REVOKE SELECT ON audit_log_seal FROM authenticated;
SELECT test.fails('ALTER TABLE shops DISABLE TRIGGER USER', '42501', 'audit_log_seal');
