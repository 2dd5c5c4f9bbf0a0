-- modules: none
-- A READ COMMITTED transaction reads the past repeatedly, while another session prunes the log. It
-- already holds all its locks, so it processes no cache invalidation.
SET search_path = public, community_core;
CREATE TABLE tariffs (id int PRIMARY KEY, cents int);
SELECT audit_changes('tariffs');
SELECT set_option('audit_log', 'keep', '1 microsecond');
INSERT INTO tariffs VALUES (1, 10);
SELECT clock_timestamp() AS moment \gset
UPDATE tariffs SET cents = 20;
CREATE FUNCTION past_cents(at timestamptz) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    RETURN r ->> 'cents' FROM audit_table_at('tariffs', at) r;
END $$;
\setenv CUT 'CALL community_core.cut_audit_log(''audit_log'')'
BEGIN;
SELECT past_cents(:'moment') AS cents FROM generate_series(1, 3) LIMIT 1 OFFSET 2 \gset
\! psql -Xqc "$CUT" >/dev/null
\set ON_ERROR_STOP off
SELECT past_cents(:'moment');
\set state :SQLSTATE
\set ON_ERROR_STOP on
ROLLBACK;
SELECT test.equal(:'cents'::text, '10', 'before the cut'), test.equal(:'state'::text, '55000', 'after the cut');
