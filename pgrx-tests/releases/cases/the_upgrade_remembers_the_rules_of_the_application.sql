-- release: 0.6.0
\set modules tenancy
\ir ../../support/fewer_modules.sql
CREATE TABLE public.neighbours (a int, b int, PRIMARY KEY (a, b));
SELECT community_core.create_canonical_pair('public.neighbours', 'a', 'b');
ALTER EXTENSION community_core UPDATE;
SELECT test.equal(array_agg(table_name), NULL, 'the registry describes the modules') FROM community_state.rule
WHERE split_part(table_name, '.', 1) IN (SELECT schema FROM community_state.module);
DROP TABLE public.neighbours;
CREATE TABLE public.neighbours (a int, b int, PRIMARY KEY (a, b));
SELECT test.equal(array_agg(object), '{public.neighbours}') FROM community_core.status() WHERE check_name = 'rule_lost';
