-- modules: none
-- slow
-- Each refusal is followed by the change that its hint describes.
\ir ../../../support/race.sql
\ir ../shop.sql
CREATE FUNCTION migration_fails(statements text, pattern text) RETURNS void LANGUAGE sql
RETURN test.fails(format($$SELECT test.dblink_exec('other', %L)$$, 'SET ROLE shop_owner; ' || statements), '2BP01', pattern);

-- A team consents for its users.
SELECT define('SELECT u.id, salary AS amount, takes_part AS agrees, 1 AS place FROM users u JOIN teams t ON t.id = u.team_id');
SELECT test.fails('SELECT publish()', '22023', $$create_rollup\('users', 'org_consents', 'max\(consents\)', 'orgs', child_key$$);
ALTER TABLE users ADD org_consents boolean;
CREATE INDEX ON users (team_id);
SELECT community_core.create_rollup('users', 'org_consents', 'max(takes_part)', 'public.teams', child_key => '{id}', parent_key => '{team_id}');
SELECT define('SELECT id, salary AS amount, org_consents AS agrees, 1 AS place FROM users');
SELECT test.equal(publish(), '{"included": 40}');
UPDATE teams SET takes_part = false WHERE id = 1;
SELECT test.holds(published() <= 20, 'the withdrawal of a team counts at once');
SELECT community_core.drop_benchmark('figures'), community_core.forget_rules('users');

-- The country is two joins away.
CREATE TABLE countries AS SELECT 1 AS id, 47 AS code;
ALTER TABLE countries ADD PRIMARY KEY (id);
ALTER TABLE teams ADD country_id integer NOT NULL DEFAULT 1 REFERENCES countries;
\set query 'SELECT u.id, salary AS amount, shares AS agrees, code AS place FROM users u JOIN teams t ON t.id = team_id JOIN countries c ON c.id = country_id'
SELECT define(:'query');
SELECT test.fails('SELECT publish()', '22023', 'LEFT JOIN for public.teams or its subquery, and for each table that is joined through it');
SELECT define(replace(:'query', 'JOIN', 'LEFT JOIN'));
SELECT test.equal(publish(), '{"included": 40}');

\set recreate 'DROP VIEW per_person CASCADE; SELECT define(''SELECT id, salary AS amount, shares AS agrees, 47 AS place FROM users''); '
SELECT migration_fails(:'recreate', 'repeat its call of benchmark_table');
SELECT test.dblink_exec('other', 'SET ROLE shop_owner; ' || :'recreate' || 'SELECT publish(); RESET ROLE');
SELECT test.equal(published(), 40, 'after the view was created again');

SELECT community_core.benchmark_table('figures', 'users', 'id', 'salary', 'shares');
\set swap 'ALTER TABLE users RENAME shares TO shared; ALTER TABLE users ADD shares boolean DEFAULT true; '
SELECT migration_fails(:'swap', 'repeat its call of benchmark_table');
SELECT test.dblink_exec('other', :'swap' || $$SELECT community_core.benchmark_table('figures', 'users', 'id', 'salary', 'shares'); RESET ROLE$$);
SELECT test.equal(count(*), 0, 'warnings') FROM warnings;
