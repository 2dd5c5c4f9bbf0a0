-- modules: none
-- slow
-- The benchmark "figures" gets brackets before its first refresh. Its source later fails for one person.
\ir ../community.sql
SELECT arrive(n, n * 37 % 100, 'stage ' || n % 2) FROM generate_series(1, 40) AS n;
CREATE PROCEDURE switch(edges text) LANGUAGE sql AS $$ SELECT community_core.set_option('figures', 'brackets', edges) $$;
CREATE PROCEDURE define_value(value text) LANGUAGE sql AS $$
    SELECT community_core.create_benchmark('figures', format('SELECT id AS subject, %s AS value, at AS observed_at, stage FROM scores', value),
        '{stage}', consent => 'consents', watch => '{"scores": "id"}', minimum => 0, maximum => 100, band => 1)
$$;
CREATE VIEW problems AS SELECT * FROM community_core.status() WHERE check_name ~ '^benchmark|attachment|rule_lost' AND level <> 'ok';

BEGIN;
CALL switch('{0,2,50,100}');
SELECT test.fails($$CALL define_value('score::integer')$$, '22023', 'three integers');
ROLLBACK;
SELECT test.fails(format('CALL switch(%L)', edges), '22023', 'brackets')
FROM unnest(ARRAY['', 'off', '{}', '{1,2}', '{3,2,1}', '{1,1,2}', '{1,NULL,3}', '{1,2,NaN}', '{0,1,1e31}']) AS edges;
\set first `psql -qX -c "CALL switch('{0, 20.0, 40, 60, 80, 100}')" 2>&1`
\set same `psql -qX -c "CALL switch('{0,20,40,60,80,100}')" 2>&1`
\set other `psql -qX -c "BEGIN" -c "CALL switch('{0,25,50,75,100}')" 2>&1`
\set repeated `psql -qX -c "SET client_min_messages = notice" -c "CALL define()" 2>&1`
SELECT test.equal(:'first' || :'same', ''),
       test.holds(:'other' ~ 'ERROR.*edges split a bracket', :'other'), test.holds(:'repeated' ~ 'NOTICE.*keeps its option brackets', :'repeated');
SELECT community_core.refresh_benchmark('figures', full => true), shown(NULL) AS total \gset
SELECT test.holds(:'total' ~ '^40 at'), test.equal(count(*), 0, 'problems') FROM problems;
SELECT test.holds(count(*) = 3 AND bool_and(covered = 1 AND abs(published_average - true_average) < 5), 'accuracy')
FROM community_core.benchmark_accuracy('figures', full => false);

-- Brackets of one or two integers are refused when the edges change, as they were above when the values did.
CALL define_value('score::integer');
SELECT test.fails($$CALL switch('{0,2,50,100}')$$, '22023', 'three integers');

-- The option outlasts other dimensions, a dropped view and a dump.
CALL define('{stage,industry}');
BEGIN;
DROP VIEW figures;
SELECT community_core.refresh_benchmark('figures');
CALL define();
COMMIT;
SELECT 'figures'::regclass::oid AS dumped \gset
\! dump=$(pg_dump -n public) && psql -qX -c 'SET client_min_messages = error' -c 'DROP SCHEMA public CASCADE' && printf '%s\n' "$dump" | psql -qX -o /dev/null
SELECT community_core.refresh_benchmark('figures');
SELECT test.holds('figures'::regclass <> :dumped), test.equal(shown(NULL), :'total'), test.equal(count(*), 0, 'blocks') FROM figures_blocks;

-- A reader needs no privilege on the tables, and receives no message of the source.
CREATE FUNCTION number(note text) RETURNS integer LANGUAGE plpgsql AS $$ BEGIN RAISE WARNING 'reading %', note; RETURN note; END $$;
UPDATE scores SET industry = score;
CALL define_value('number(industry)');
GRANT USAGE ON SCHEMA public TO authenticated;
GRANT SELECT ON figures TO authenticated;
\set sound `psql -qXAt -c "SET ROLE authenticated" -c "SELECT count(*) FROM figures" 2>&1`
SET session_replication_role = replica;
UPDATE scores SET industry = 'secret' WHERE id = 1;
RESET session_replication_role;
\set failing `psql -qXAt -v VERBOSITY=verbose -c "SET ROLE authenticated" -c "SELECT count(*) FROM figures" 2>&1`
SELECT test.equal(:'sound', '3'), test.holds(:'failing' ~ '^ERROR: +55000.*source query fails' AND :'failing' !~ 'secret', :'failing');
SELECT test.fails(format('SELECT community_core.%I(''figures'')', reader), '55000', 'source query fails')
FROM unnest('{benchmark_coverage,benchmark_shares,benchmark_histogram,benchmark_accuracy}'::text[]) AS reader;
SELECT test.fails(format('SELECT community_core.benchmark_position_of(''figures'', %L)', id), '55000', 'source query fails') FROM scores WHERE industry = 'secret';
SELECT test.equal(array_agg(level), '{error}') FROM problems;
SELECT test.fails('SELECT * FROM public.figures_source', '22P02', 'secret');
SET session_replication_role = replica;
UPDATE scores SET industry = score;
RESET session_replication_role;
SELECT test.equal(count(*), 0, 'problems after the correction') FROM problems;
