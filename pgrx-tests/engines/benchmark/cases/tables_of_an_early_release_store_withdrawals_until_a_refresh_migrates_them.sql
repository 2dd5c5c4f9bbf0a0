-- modules: none
-- The tables lose the columns of release 0.4.0 and later, as if a dump of 0.3.0 had been restored.
\ir ../clock.sql
\ir ../community.sql
SELECT arrive(n, 40 + n % 10) FROM generate_series(1, 40) AS n;
CALL refresh();
SET community_core.follow_ddl = off;
ALTER TABLE figures_benchmark DROP deal_in, DROP ambiguous_people, DROP exclusions;
ALTER TABLE figures_people DROP tried, DROP is_ambiguous;
ALTER TABLE figures_groups DROP depth, DROP has_failed_deal, DROP drifts, DROP drift_counts;
RESET community_core.follow_ddl;

SELECT test.fails('TABLE figures', '55000', 'before 0.4.0.*refresh_benchmark');
UPDATE consents SET enabled = false WHERE user_id = 7;
SELECT test.equal(array_agg(subject::integer), '{7}', 'stored withdrawals') FROM figures_withdrawn;
CALL refresh();
SELECT test.equal(max(contributors), 35, 'people after the refresh') FROM figures;
