-- Run by scripts/clients through PgBouncer, with one server connection: a client leaves all that it can in its session, and
-- the next client must find none of it.
\set ON_ERROR_STOP on
BEGIN;
SELECT pg_backend_pid() AS first_backend \gset
SET ROLE authenticated;
SET request.jwt.claims = '{"sub": "00000000-0000-4000-8000-000000000001"}';
SELECT auth.uid() IS NOT NULL AS was_signed_in \gset
SET search_path = forum;
CREATE TEMPORARY TABLE left_behind AS SELECT auth.uid();
CREATE FUNCTION pg_temp.left_behind() RETURNS integer LANGUAGE sql RETURN 1;
DECLARE left_behind CURSOR WITH HOLD FOR TABLE left_behind;
PREPARE left_behind AS SELECT 1;
LISTEN left_behind;
SELECT pg_advisory_lock(1) \gset
SET default_transaction_read_only = on;
COMMIT;

\connect
BEGIN;
SELECT current_user = session_user AS has_own_role \gset
SET LOCAL ROLE authenticated;
SELECT format('DO $$ BEGIN RAISE EXCEPTION %L; END $$', 'the next client finds ' || string_agg(thing, ', '))
FROM (VALUES
    ('another backend, which proves nothing', pg_backend_pid() <> :first_backend OR NOT :'was_signed_in'),
    ('the role', NOT :'has_own_role'),
    ('the claims', auth.uid() IS NOT NULL OR auth.jwt() <> '{}'),
    ('a setting', current_setting('search_path') = 'forum' OR current_setting('transaction_read_only')::boolean),
    ('a temporary table', EXISTS (SELECT FROM pg_class WHERE relname = 'left_behind')),
    ('a temporary function', EXISTS (SELECT FROM pg_proc WHERE proname = 'left_behind')),
    ('a cursor', EXISTS (SELECT FROM pg_cursors)),
    ('a prepared statement', EXISTS (SELECT FROM pg_prepared_statements)),
    ('a channel', EXISTS (SELECT FROM pg_listening_channels())),
    ('an advisory lock', EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()))
) AS checks (thing, is_found)
WHERE is_found HAVING count(*) > 0 \gexec
COMMIT;
