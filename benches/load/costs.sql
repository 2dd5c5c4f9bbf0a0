-- Creates the tables of costs.sh, with the rivals of audit_tables.sh, counter.sh, pair.sh and benchmark.sh.
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
\ir audit.sql
\ir audit_tables.sql
CALL make_accounts('history', :people);
SELECT format('UPDATE %s_history.accounts SET cents = cents + 1', side) FROM unnest('{plain,ours}'::text[]) AS side, generate_series(1, 3) \gexec

\ir scores.sql
SELECT make();
SELECT community_core.refresh_benchmark('irs_by_stage');
VACUUM ANALYZE;

CALL make_accounts('narrow', :rows);
CALL record_both('tpcb');
CALL make_accounts('copy', 0);

-- Each of 50 actors changes 20 rows. The plain log gets the index that its erasures need.
CALL make_accounts('actors', 1000);
CREATE INDEX ON plain_actors.audit_log (actor_id);
SELECT format($$SET request.jwt.claims = '{"sub": "%s"}'$$, actor), format($$SET community_core.audit_context = 'request %s'$$, actor),
       format('UPDATE %s_actors.accounts SET cents = 1 WHERE id %% 50 + 1 = %s', side, actor)
FROM unnest('{plain,ours}'::text[]) AS side, generate_series(1, 50) AS actor \gexec
RESET request.jwt.claims;
RESET community_core.audit_context;
VACUUM ANALYZE plain_actors.audit_log, ours_actors_audit.audit_log, ours_actors_audit.audit_log_seal;

\set schema plain_pair
\ir everyday_tables.sql
\set schema ours_pair
\ir everyday_tables.sql
SELECT community_core.create_mutual_choice('choices', '{event}', 'chooser', 'target', 'choice', 'matches');

\ir counter_rivals.sql
\set schema plain_counter
\ir everyday_tables.sql
CALL public.count_simply(:'schema');
\set schema careful_counter
\ir everyday_tables.sql
CALL public.count_carefully(:'schema');
\set schema ours_counter
\ir everyday_tables.sql
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes');
SELECT format('VACUUM ANALYZE %1$s_counter.posts, %1$s_counter.likes', side) FROM unnest('{plain,careful,ours}'::text[]) AS side \gexec
