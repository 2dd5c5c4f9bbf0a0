-- modules: none
-- slow
-- A view joins the teams along a foreign key, and the consents through a unique key. pg_restore --clean drops both keys.
\ir ../shop.sql
SELECT define($$SELECT u.id, salary AS amount, EXISTS (SELECT FROM consents WHERE profile_id = p.id) AS agrees, t.name AS place
                FROM users u JOIN teams t ON t.id = u.team_id JOIN profiles p ON p.user_id = u.id$$);
SELECT test.equal(publish(), '{"included": 40}');
\set restore 'dump=$(mktemp) && pg_dump -Fc -N test -f $dump && psql -qXc "UPDATE teams SET name = id" && pg_restore --clean --if-exists -d $PGDATABASE $dump 2>&1'
\set said `:restore; rm $dump`
SELECT test.equal(:'said', ''), test.equal(min(name), 'blue'), test.equal(published(), 40) FROM teams;
\set said `:restore --single-transaction; rm $dump`
SELECT test.equal(:'said', ''), test.equal(min(name), 'blue'), test.equal(published(), 40) FROM teams;
SELECT test.equal(count(*), 0, 'warnings') FROM warnings;

-- A restore that stops halfway is reported.
SET check_function_bodies = off;
SET row_security = off;
ALTER TABLE users DROP CONSTRAINT users_team_id_fkey;
RESET ALL;
SELECT test.holds(bool_or(level = 'error' AND detail ~ 'change in public.teams')) FROM warnings;
