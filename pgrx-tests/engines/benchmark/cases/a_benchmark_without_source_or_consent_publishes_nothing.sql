-- modules: none
-- A benchmark has published two blocks. Its source view is dropped and defined again, and then its
-- source table and its consent table are dropped.
\ir ../clock.sql
\ir ../community.sql
SELECT test.show_rough_rows('figures');
CALL form_block(1);
CALL form_block(6);
-- The event triggers would refuse to commit this alone.
SET community_core.follow_ddl = off;
DROP VIEW figures_source;
RESET community_core.follow_ddl;
SELECT test.equal(count(*), 0, 'statistics without the source view') FROM figures;
SELECT test.equal(community_core.refresh_benchmark('figures'), false);
SELECT test.equal(min(level), 'error') FROM community_core.status() WHERE check_name = 'benchmark_source';
DELETE FROM scores WHERE id = 1;
CALL define();
SELECT test.equal(count(*), 0, 'a change was missed') FROM figures;
CALL refresh();
SELECT test.equal(shown(), '5 at 30');

BEGIN;
DROP TABLE scores CASCADE;
SELECT test.equal(count(*), 0, 'statistics without the source table') FROM figures;
UPDATE consents SET enabled = false;
ROLLBACK;

DROP TABLE consents CASCADE;
SELECT test.equal(count(*), 0, 'statistics without the consent table') FROM figures;
UPDATE scores SET score = 1;
SELECT community_core.drop_benchmark('figures');
SELECT test.equal(count(*), 0, 'relations left after drop_benchmark') FROM pg_class WHERE relname LIKE 'figures%';
