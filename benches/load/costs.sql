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
