-- modules: none
-- slow
-- A view reads the consents through the profile and an inner view. Its views, tables and columns are then changed.
\ir ../../../support/race.sql
\ir ../shop.sql
CREATE VIEW agreed WITH (security_invoker) AS SELECT profile_id AS id FROM consents WHERE NOT is_revoked;
SELECT define($$SELECT u.id, avg(total) AS amount, EXISTS (SELECT FROM agreed WHERE id = p.id) AS agrees, length(t.name) * 0 + u.salary * 0 AS place
                FROM users u JOIN profiles p ON p.user_id = u.id JOIN teams t ON t.id = u.team_id JOIN orders o ON o.user_id = u.id
                GROUP BY u.id, p.id, t.id$$);
SELECT test.equal(publish(), '{"included": 40}');
CREATE PROCEDURE withdraws(statement text, reversal text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.equal(published(), 40, 'before ' || statement);
    EXECUTE statement;
    COMMIT;
    PERFORM test.equal(published(), 35, 'after ' || statement);
    EXECUTE reversal;
    CALL let_a_month_pass();
END $$;
-- The error comes at the commit, so the statement runs in the other session.
CREATE FUNCTION is_refused(statement text, state text, pattern text) RETURNS void LANGUAGE sql
RETURN test.fails(format($$SELECT test.dblink_exec('other', %L)$$, 'SET ROLE shop_owner; ' || statement), state, pattern);

\set replace 'CREATE OR REPLACE VIEW agreed WITH (security_invoker) AS SELECT profile_id AS id FROM consents WHERE NOT is_revoked '
CALL withdraws(:'replace' || 'AND profile_id <> 7', :'replace');
\set with_bans 'AND NOT EXISTS (SELECT FROM bans WHERE user_id = profile_id)'
SELECT pg_get_viewdef('per_person') AS query \gset
SELECT is_refused(:'replace' || :'with_bans', '2BP01', 'on public.bans do not match its view.*Repeat'),
       is_refused(:'replace' || 'LIMIT 40', '22023', 'public.consents'),
       is_refused('CREATE OR REPLACE VIEW per_person AS ' || replace(:'query', 'GROUP BY', 'GROUP BY o.id,'), '22023', 'several rows'),
       is_refused('ALTER TABLE users DROP CONSTRAINT users_team_id_fkey', '2BP01', 'change in public.teams');
BEGIN;
SAVEPOINT before_replacing;
:replace :with_bans;
SELECT test.equal(published(), 0, 'published while a trigger is missing');
ROLLBACK TO before_replacing;
ALTER TABLE users DROP CONSTRAINT users_team_id_fkey;
ALTER TABLE users ADD FOREIGN KEY (team_id) REFERENCES teams NOT VALID;
COMMIT;
BEGIN;
:replace :with_bans;
SELECT test.equal(publish(), '{"included": 40}');
COMMIT;
CALL withdraws('INSERT INTO bans VALUES (7)', 'DELETE FROM bans');

-- A replacement waits for a writer whose column only the new query reads.
ALTER TABLE consents ADD is_expired boolean DEFAULT false;
RESET ROLE;
CALL test.race('UPDATE consents SET is_expired = true WHERE profile_id = 7', :'replace' || :'with_bans' || ' AND NOT is_expired');
SELECT test.equal(error, NULL), test.equal(published(), 35) FROM test.other;
SET ROLE shop_owner;
UPDATE consents SET is_expired = false;
CALL let_a_month_pass();

-- The link is renamed between a withdrawal and its check.
CREATE SCHEMA app;
CALL withdraws('UPDATE consents SET is_revoked = true WHERE profile_id = 7;
                ALTER TABLE profiles RENAME id TO "Key"; ALTER TABLE profiles RENAME user_id TO account_id;
                ALTER TABLE profiles RENAME TO "Page"; ALTER TABLE "Page" SET SCHEMA app; ALTER TABLE consents RENAME profile_id TO page',
               'UPDATE consents SET is_revoked = false');
SELECT test.equal(ties(), 'app."Page".account_id, bans.user_id via app."Page", consents.page via app."Page", orders.user_id, users.id');

-- The view groups by primary keys, so pg_dump restores it in two steps.
RESET ROLE;
SELECT 'figures'::regclass::oid AS dumped \gset
\! dump=$(pg_dump --no-comments -n public -n app) && psql -qX -c 'DROP SCHEMA public, app CASCADE' && printf '%s\n' "$dump" | psql -qX -v ON_ERROR_STOP=1 -o /dev/null
SET ROLE shop_owner;
SELECT test.holds('figures'::regclass <> :dumped), test.equal(count(*), 0, 'warnings') FROM warnings;
CALL withdraws('DELETE FROM consents WHERE page = 7', 'INSERT INTO consents VALUES (7)');

-- A column gets another type, for which the views are dropped.
BEGIN;
SELECT pg_get_viewdef('per_person') AS query \gset
DROP VIEW per_person CASCADE;
ALTER TABLE orders ALTER user_id TYPE bigint;
SELECT define(:'query');
SELECT test.equal(publish(), '{"included": 40}');
COMMIT;
CALL withdraws('UPDATE orders SET user_id = NULL WHERE user_id = 7', 'UPDATE orders SET user_id = 7 WHERE user_id IS NULL');

DROP TRIGGER benchmark_figures_insert ON bans;
DROP TRIGGER benchmark_figures_update ON bans;
DROP TRIGGER benchmark_figures_delete ON bans;
DROP TRIGGER benchmark_figures_truncate ON bans;
SELECT test.holds(bool_or(level = 'error' AND detail ~ 'on public.bans do not match its view')) FROM warnings;
SELECT test.equal(publish(), '{"included": 40}');
SELECT test.equal(count(*), 0, 'warnings after the repeated call') FROM warnings;

BEGIN;
DELETE FROM consents;
SELECT community_core.drop_benchmark('figures');
COMMIT;
SELECT test.equal(ties(), NULL), test.equal(count(*), 40, 'rows of the view') FROM per_person;
