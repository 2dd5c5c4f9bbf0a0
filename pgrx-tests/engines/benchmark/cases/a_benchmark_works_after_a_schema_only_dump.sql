-- modules: none
-- The schema of a published benchmark is dumped without data, dropped and restored. Five people are
-- then added again.
\ir ../clock.sql
\ir ../community.sql
CALL form_block(1);
\! schema=$(pg_dump --schema-only --no-comments -n public) && psql -qX -c 'DROP SCHEMA public CASCADE' && printf '%s\n' "$schema" | psql -qX -o /dev/null
SELECT test.equal(count(*), 0, 'rows in the definition table') FROM figures_benchmark;
SELECT test.equal(count(*), 0, 'statistics after the restore') FROM figures;
SELECT test.equal(min(b::text), '(public.figures,5,benchmarks,{stage},)') FROM community_core.benchmarks() AS b;
CALL form_block(1);
SELECT test.equal(shown(), '5 at 30');
