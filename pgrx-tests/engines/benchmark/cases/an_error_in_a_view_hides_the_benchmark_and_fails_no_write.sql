-- modules: none
-- slow
-- A view casts a text to a number, and one user's text is no number.
\ir ../../../support/race.sql
\ir ../shop.sql
UPDATE profiles SET town = 100 + 3 * id;
UPDATE teams SET name = id;
SELECT define($$SELECT u.id, town::numeric AS amount, shares AS agrees, t.name::integer * 0 AS place
                FROM users u JOIN profiles p ON p.user_id = u.id JOIN teams t ON t.id = u.team_id$$);
UPDATE profiles SET town = 'secret' WHERE id = 7;
SELECT test.fails('SELECT publish()', '22P02', 'secret');
UPDATE profiles SET town = 121 WHERE id = 7;
SELECT test.equal(publish(), '{"included": 40}');

\set said `psql -XAtqc "UPDATE profiles SET town = 'secret' WHERE id = 7" 2>&1`
SELECT test.equal(:'said'::text, '', 'messages to the writer');
\set said `psql -XAtqc 'TABLE figures' 2>&1`
SELECT test.holds(:'said' ~ '^ERROR.*cannot be read until a refresh succeeds' AND :'said' !~ 'secret', :'said');
SELECT test.fails(format('SELECT community_core.%I(''figures'')', reader), '55000', 'until a refresh succeeds')
FROM unnest('{benchmark_coverage,benchmark_shares,benchmark_accuracy}'::text[]) AS reader;
SELECT test.equal(string_agg(concat_ws(' ', check_name, level, detail ~ 'its view raised an error$'), ', '), 'benchmark_source error t') FROM warnings;
UPDATE users SET shares = false WHERE id = 1;
\set said `psql -XAtqc "SELECT community_core.refresh_benchmark('figures')" 2>&1`
SELECT test.holds(:'said' ~ '^WARNING: +benchmark public.figures publishes nothing until a refresh succeeds.*secret.*f$', :'said');

-- The corrected value differs from the published one, which starts no cooldown either.
UPDATE profiles SET town = 140 WHERE id = 7;
SELECT test.fails('SELECT published()', '55000', 'until a refresh succeeds');
SELECT hint FROM warnings \gexec
SELECT test.equal(published(), 35, 'only the block of the withdrawal is missing'), test.equal(count(*), 0, 'warnings') FROM warnings;

-- No trigger sees this write, so the refresh is the first to fail.
UPDATE teams SET name = 'red' WHERE id = 1;
SET client_min_messages = error;
SELECT test.equal(community_core.refresh_benchmark('figures', full => true), false) FROM generate_series(1, 2);
SELECT test.fails('SELECT published()', '55000'), test.equal(count(*), 1, 'rows that hide the benchmark') FROM figures_withdrawn;
SELECT test.equal(level, 'error') FROM warnings;
UPDATE teams SET name = id;
SELECT test.equal(community_core.refresh_benchmark('figures'), true);
SELECT test.equal(published(), 35);

-- A lock timeout says nothing about the view, and fails the commit.
BEGIN;
LOCK teams;
SELECT test.fails($$SELECT test.dblink_exec('other', 'SET lock_timeout = 1; UPDATE users SET shares = false WHERE id = 2')$$, '55P03');
COMMIT;
SELECT test.equal(published(), 35), test.holds(shares) FROM users WHERE id = 2;
