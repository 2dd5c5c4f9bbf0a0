-- modules: none
-- community_core.side_schema is set while a benchmark exists in public. The benchmark is defined
-- again, and then dropped and created anew.
\ir ../community.sql
SET community_core.side_schema = 'engines';
CALL define();
SELECT test.equal(array_agg(name), '{public.figures}', 'an existing benchmark stays') FROM community_core.benchmarks();
SELECT community_core.drop_benchmark('figures');
CALL define();
CALL form_block(1);
SELECT test.equal(array_agg(name), '{engines.figures}') FROM community_core.benchmarks();
SELECT test.equal(min(average), 30, 'the bare name finds it') FROM community_core.benchmark('figures');
SELECT test.equal(count(*), 0, 'relations left in public') FROM pg_class WHERE relname ~ '^figures' AND relnamespace = 'public'::regnamespace;
DELETE FROM consents WHERE user_id = 1;
SELECT test.equal(count(*), 0, 'statistics after a withdrawal') FROM engines.figures;
