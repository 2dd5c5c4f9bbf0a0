-- modules: none
-- slow
\ir ../../ddl/session.sql
CREATE TABLE users AS SELECT n AS id, 100 + 10 * n AS salary, true AS shares, true AS shares_new FROM generate_series(1, 5) n;
CREATE FUNCTION is_member(person int) RETURNS boolean STABLE LANGUAGE plpgsql AS 'BEGIN RETURN person IN (SELECT id FROM users); END';
\set answers 'CREATE OR REPLACE VIEW answers AS SELECT id, shares FROM users'
:answers;
CREATE VIEW agreed AS SELECT id AS user_id, 'benchmarks' AS category, shares AND is_member(id) AS enabled FROM answers;
SELECT $$SELECT community_core.create_benchmark('pay', 'SELECT id AS subject, salary AS value, now() AS observed_at FROM users',
    consent => 'agreed', watch => '{"users": "id"}')$$ AS create \gset

SELECT test.fails(:'create', '22023', 'ALTER FUNCTION public.is_member\(integer\) SET search_path FROM CURRENT$');
ALTER FUNCTION public.is_member(integer) SET search_path FROM CURRENT;
:create;
INSERT INTO users VALUES (6, 106, true, true);
SELECT community_core.refresh_benchmark('pay');

-- A new definition of the consent view, or of a view below it, has the same check.
CREATE FUNCTION is_active(person int) RETURNS boolean STABLE LANGUAGE plpgsql AS 'BEGIN RETURN person IN (SELECT id FROM users); END';
SELECT test.fails(statement, '22023', 'ALTER FUNCTION public.is_active') FROM unnest(ARRAY[:'answers' || ' WHERE is_active(id)',
    $$CREATE OR REPLACE VIEW agreed AS SELECT id AS user_id, 'benchmarks' AS category, is_active(id) AS enabled FROM answers$$]) statement;
BEGIN;
ALTER FUNCTION public.is_active(integer) SET search_path FROM CURRENT;
:answers WHERE is_active(id);
INSERT INTO users VALUES (7, 107, true, true);
ROLLBACK;

\set swap 'ALTER TABLE users RENAME shares TO shares_old; ALTER TABLE users RENAME shares_new TO shares;'
SELECT test.is_refused(:'swap', 'view public.answers still reads the former column "shares"');
SELECT test.is_refused(:'swap' || :'create', 'CREATE OR REPLACE VIEW public.answers.*security_invoker');
SELECT test.commits(:'swap' || :'answers');
SELECT test.equal(count(*), 1) FROM pay;
UPDATE users SET shares = false WHERE id = 1;
SELECT test.equal(count(*), 0) FROM pay;

-- In two transactions, the swap cannot be refused.
ALTER TABLE users RENAME shares TO shares_older;
ALTER TABLE users ADD shares boolean;
SELECT test.equal(count(*), 1) FROM community_core.status() WHERE check_name = 'rule_lost';
:answers;
SELECT test.equal(count(*), 0) FROM community_core.status() WHERE check_name = 'rule_lost';

-- The same holds for a view that takes the name of one that the benchmark reads.
CREATE VIEW lost AS SELECT object, detail FROM community_core.status() WHERE check_name = 'rule_lost';
ALTER VIEW agreed RENAME TO agreed_old;
ALTER VIEW agreed_old RENAME TO agreed_older;
SELECT test.equal(count(*), 0) FROM lost;
CREATE VIEW agreed AS SELECT id AS user_id, 'benchmarks' AS category, shares AS enabled FROM answers;
SELECT test.equal(count(*), 1) FROM lost WHERE detail ~ 'still reads public.agreed_older';
BEGIN;
SELECT test.equal(community_core.forget_rules(object::regclass), 1) FROM lost;
SELECT test.equal(count(*), 0) FROM lost;
ROLLBACK;
:create;
SELECT test.equal(count(*), 0) FROM lost;

\set swap 'ALTER VIEW agreed RENAME TO agreed_once; CREATE VIEW agreed AS SELECT id AS user_id, ''benchmarks'' AS category, shares AS enabled FROM answers;'
SELECT test.is_refused(:'swap', 'repeats its create call');
SELECT test.commits(:'swap' || :'create');
SELECT test.equal(count(*), 0) FROM lost;

-- A create call does not mend a view that reads a swapped table.
CREATE TABLE refusals (id int);
\set answers 'CREATE OR REPLACE VIEW answers AS SELECT id, shares AND id NOT IN (SELECT id FROM refusals) AS shares FROM users'
:answers;
ALTER TABLE refusals RENAME TO refusals_old;
CREATE TABLE refusals (id int);
:create;
SELECT test.equal(array_agg(object), '{public.refusals}') FROM lost;
:answers;
SELECT test.equal(count(*), 0) FROM lost;
