-- modules: none
-- A period has no unit, a second policy has no name, and a summary would miss the replies that a cascade deletes.
SET search_path = public, community_core;
CREATE TABLE comments (id int PRIMARY KEY, parent_id int, ip text, email text, made_at timestamptz);
CREATE TABLE totals (day date PRIMARY KEY, comments bigint);
SELECT test.fails(format($$SELECT create_retention_policy('comments', 'made_at', %L, 'delete')$$, keep), '22023', 'seconds')
FROM unnest('{30,3650,12m,59 minutes,1y 6m}'::text[]) AS keep;

SELECT create_retention_policy('comments', 'made_at', keep, 'null', '["ip"]') FROM unnest('{1 hour,90 minutes,31556952}'::interval[]) AS keep;
SELECT create_retention_policy('comments', 'made_at', '7 days', 'null', '["ip"]');
SELECT test.fails($$SELECT create_retention_policy('comments', 'made_at', '7 days', 'null', '["email"]')$$, '42710', $$name => 'null_made_at'$$);
SELECT test.fails($$SELECT create_retention_policy('comments', 'made_at', '7 days', 'null', '["ip"]', condition => 'id > 1')$$, '42710');
SELECT create_retention_policy('comments', 'made_at', '7 days', 'null', '["email"]', name => 'null_made_at');
SELECT test.equal(string_agg(key, ' '), 'email') FROM retention_policies(), jsonb_object_keys(columns) AS key;

\set summarize 'SELECT create_retention_policy(''comments'', ''made_at'', ''90 days'', ''summarize'', ''{"day": "made_at::date", "comments": "count(*)"}'', ''totals'')'
\set cascade 'ALTER TABLE public.comments ADD CONSTRAINT reply FOREIGN KEY (parent_id) REFERENCES public.comments ON DELETE CASCADE'
:cascade;
SELECT test.fails(:'summarize', '55000', 'SET NULL');
ALTER TABLE comments DROP CONSTRAINT reply;
:summarize;
\set said `psql -qXAt -c :'cascade' 2>&1; true`
SELECT test.holds(:'said' ~ 'ERROR.*would miss the rows', :'said');

-- A restore adds the key after the policy, and the repeated call of a deployment still runs.
SET check_function_bodies = off \; SET row_security = off;
:cascade;
RESET check_function_bodies \; RESET row_security;
:summarize;
SELECT test.equal(count(*), 1, 'reports') FROM status() WHERE detail ~ 'would miss the rows';
