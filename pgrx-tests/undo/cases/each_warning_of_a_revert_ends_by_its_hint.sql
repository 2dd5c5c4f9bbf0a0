-- modules: none
-- slow
-- Each revert runs once before and once after following its warning's hint.
\ir ../reverting.sql
CREATE TABLE tools (id int PRIMARY KEY, code text UNIQUE, settings jsonb);
CREATE TABLE activities (id int PRIMARY KEY, item_type text, item_id int);
CREATE TABLE "Loans" (id int PRIMARY KEY, "toolId" int);
SELECT audit_tables();

-- Two columns without a foreign key hold an imported tool back.
CALL mistake('job', 'INSERT INTO tools VALUES (1), (2)');
INSERT INTO activities VALUES (1, 'Tool', 1);
INSERT INTO "Loans" VALUES (1, 1);
SELECT revert('tools', dry_run => true) AS preview \gset
\set said `psql -XAtq -c :'preview' 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: [^\n]*public."Loans"."toolId", public.activities.item_id\n', :'said');
SELECT hint[1] FROM regexp_matches(:'said', 'HINT: [^\n]*run: ([^\n]*)', 'g') hint \gexec
\set said `psql -XAtq -c :'preview' 2>&1`
SELECT hint[1] FROM regexp_matches(:'said', 'HINT: [^\n]*run: ([^\n]*)', 'g') hint \gexec
SELECT test.equal(value, 'public."Loans"."toolId", public.activities.item_id') FROM options('public_audit.audit_log') WHERE name = 'ignore_references';
ALTER TABLE "Loans" RENAME "toolId" TO lent_tool_id;
\set said `psql -XAtq -c :'preview' 2>&1`
SELECT test.holds(:'said' !~ 'WARNING|still referenced' AND :'said' ~ 'reverted', :'said');
SELECT test.fails(format($$SELECT set_option('public_audit.audit_log', 'ignore_references', %L)$$, list), '22023')
FROM unnest('{activities.item_id, public.activities.none, authenticated, "a b"}'::text[]) list;

-- A preview warns with the error of the real call.
INSERT INTO tools VALUES (3, 'saw');
CALL mistake('job', 'DELETE FROM tools WHERE id = 3');
SELECT revert('tools', dry_run => true) AS preview, revert('tools', '{partial}') AS revert \gset
CALL later('31', $$INSERT INTO tools VALUES (4, 'saw')$$);
\set warned `psql -XAtq -o /dev/null -c :'preview' 2>&1`
\set failed `psql -XAtq -c :'revert' 2>&1`
SELECT test.holds(:'failed' ~ '^ERROR:  none of the remaining'), test.equal(:'warned', replace(:'failed', 'ERROR', 'WARNING'));
SELECT revert_changes('tools', context => 'later');
\set said `psql -XAtq -c :'preview' 2>&1`
SELECT test.holds(:'said' !~ 'WARNING' AND :'said' ~ 'reverted', :'said');
