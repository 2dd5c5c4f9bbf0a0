-- Times the works of benchmark.sh.

-- Milliseconds of each statement measured, `side` being ours or the plain one beside it.
CREATE TABLE sample (work text, side text, ms double precision, number integer GENERATED ALWAYS AS IDENTITY);
CREATE PROCEDURE measure(work text, side text, statement text) LANGUAGE plpgsql AS $$
DECLARE started timestamptz := clock_timestamp();
BEGIN
    EXECUTE statement;
    INSERT INTO sample VALUES (work, side, extract(epoch FROM clock_timestamp() - started) * 1000);
END $$;

\ir benchmark_table.sql
\if :readme_only
    \quit
\endif

\ir scores.sql

-- Scores that change between two refreshes.
CREATE PROCEDURE change_scores(how_many integer) LANGUAGE sql AS $$
    INSERT INTO investor_readiness_scores (user_id, overall_score)
    SELECT md5((1 + (random() * ((SELECT people FROM size) - 1))::integer)::text)::uuid, (random() * 100)::integer
    FROM generate_series(1, how_many)
$$;

SELECT $$CALL measure('document', 'plain', 'REFRESH MATERIALIZED VIEW CONCURRENTLY benchmark_stage_aggregates')$$,
       CASE WHEN round > 1 THEN $$SELECT community_core.drop_benchmark('irs_by_stage'), community_core.forget_rules('investor_readiness_scores')$$ END,
       'SELECT make()',
       $$CALL measure('build', 'ours', 'SELECT community_core.refresh_benchmark(''irs_by_stage'')')$$
FROM generate_series(1, :rounds) AS round \gexec
VACUUM ANALYZE irs_by_stage_people, irs_by_stage_blocks, irs_by_stage_groups;

SELECT 'CALL change_scores(1000)',
       $$CALL measure('refresh', 'ours', 'SELECT community_core.refresh_benchmark(''irs_by_stage'')')$$
FROM generate_series(1, :rounds) \gexec

-- Makes ten blocks of each of 100 labels settled and outdated in one member, and all labels due.
CREATE PROCEDURE outdate_blocks() LANGUAGE plpgsql AS $$
DECLARE
    chosen integer[] := ARRAY(
        SELECT block FROM (SELECT block, label, row_number() OVER (PARTITION BY label ORDER BY random()) AS place FROM irs_by_stage_blocks) AS numbered
        WHERE place <= 10 ORDER BY label LIMIT 1000);
BEGIN
    INSERT INTO investor_readiness_scores (user_id, overall_score)
    SELECT subject, (released::integer + 7) % 100 FROM irs_by_stage_blocks AS b JOIN irs_by_stage_people ON subject = members[1]
    WHERE b.block = ANY (chosen);
    PERFORM community_core.refresh_benchmark('irs_by_stage');
    UPDATE irs_by_stage_blocks SET released_at = now() - interval '31 days' WHERE block = ANY (chosen);
    UPDATE irs_by_stage_groups SET reviewed_at = now() - interval '24 hours';
END $$;
-- The random changes can make a few of the blocks current again.
SELECT 'CALL outdate_blocks()', 'CALL change_scores(1000)',
       $$CALL measure('renewal', 'ours', 'SELECT community_core.refresh_benchmark(''irs_by_stage'')')$$,
       'DO $$ BEGIN ASSERT (SELECT count(*) FROM irs_by_stage_blocks JOIN irs_by_stage_benchmark ON released_at = refreshed_at) >= 990; END $$'
FROM generate_series(1, :rounds) \gexec

SELECT $$CALL measure('reading', 'ours', 'SELECT * FROM irs_by_stage')$$,
       $$CALL measure('reading', 'plain', 'SELECT * FROM benchmark_stage_aggregates')$$
FROM generate_series(0, 4 * :rounds) \gexec

-- Scores written one statement at a time.
CREATE PROCEDURE write_scores() LANGUAGE plpgsql AS $$
BEGIN
    FOR n IN 1 .. 20000 LOOP
        INSERT INTO investor_readiness_scores (user_id, overall_score) VALUES (md5(n::text)::uuid, 50);
    END LOOP;
END $$;
CALL write_scores();
SELECT format('ALTER TABLE investor_readiness_scores %s TRIGGER benchmark_irs_by_stage_insert', change),
       format($$CALL measure('insert', %L, 'CALL write_scores()')$$, side)
FROM generate_series(1, 2 * :rounds), (VALUES ('DISABLE', 'plain'), ('ENABLE', 'ours')) AS v (change, side) \gexec

-- Consents withdrawn one statement at a time, and given again.
CREATE PROCEDURE withdraw() LANGUAGE plpgsql AS $$
BEGIN
    FOR n IN 1 .. 20000 LOOP
        UPDATE consent_preferences SET enabled = false WHERE user_id = md5(n::text)::uuid AND category = 'benchmarks';
    END LOOP;
END $$;
SELECT format('ALTER TABLE consent_preferences %s TRIGGER benchmark_irs_by_stage_update', change),
       format($$CALL measure('withdrawal', %L, 'CALL withdraw()')$$, side),
       'UPDATE consent_preferences SET enabled = true WHERE NOT enabled',
       'VACUUM consent_preferences'
FROM generate_series(1, 2 * :rounds), (VALUES ('DISABLE', 'plain'), ('ENABLE', 'ours')) AS v (change, side) \gexec

-- The same withdrawals under a view of the consents.
CREATE VIEW agreed WITH (security_invoker) AS SELECT user_id, category, enabled FROM consent_preferences;
SELECT community_core.create_benchmark('irs_by_stage',
    'SELECT p.id AS subject, s.overall_score AS value, s.created_at AS observed_at, p.stage
     FROM profiles p JOIN investor_readiness_scores s ON s.user_id = p.id',
    dimensions => '{stage}', consent => 'agreed', minimum => 0, maximum => 100,
    watch => '{"profiles": "id", "investor_readiness_scores": "user_id", "consent_preferences": "user_id"}');
SELECT $$CALL measure('withdrawal', 'view', 'CALL withdraw()')$$,
       'UPDATE consent_preferences SET enabled = true WHERE NOT enabled',
       'VACUUM consent_preferences'
FROM generate_series(1, 2 * :rounds) \gexec

-- The same people in four skewed dimensions. Most of the 9,600 possible combinations are rare, so people need wider labels.
SELECT community_core.drop_benchmark('irs_by_stage');
CREATE TABLE traits AS
SELECT id, floor(4 * random() ^ 3)::integer AS level, floor(40 * random() ^ 14)::integer AS country,
       floor(20 * random() ^ 3)::integer AS title, floor(3 * random() ^ 8)::integer AS size
FROM profiles;
ALTER TABLE traits ADD PRIMARY KEY (id);
SELECT community_core.create_benchmark('irs_by_traits',
    'SELECT t.id AS subject, s.overall_score AS value, s.created_at AS observed_at, t.level, t.country, t.title, t.size
     FROM public.traits t JOIN public.investor_readiness_scores s ON s.user_id = t.id',
    dimensions => '{level,country,title,size}', consent => 'public.consent_preferences',
    watch => '{"public.traits": "id", "public.investor_readiness_scores": "user_id"}', minimum => 0, maximum => 100);
ANALYZE traits;
SELECT community_core.refresh_benchmark('irs_by_traits');
VACUUM ANALYZE irs_by_traits_people, irs_by_traits_blocks, irs_by_traits_groups;
SELECT 'CALL change_scores(1000)',
       $$CALL measure('skewed', 'ours', 'SELECT community_core.refresh_benchmark(''irs_by_traits'')')$$
FROM generate_series(1, :rounds) \gexec

-- Surveys of 1,000 people, each in a schema of its own: one question or 20 as series, with a consent table or a view of it.
CREATE PROCEDURE make_survey(side text, questions integer, consent text DEFAULT 'consents') LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE SCHEMA %1$I; SET LOCAL search_path = %1$I', side);
    CREATE TABLE members (id integer PRIMARY KEY GENERATED ALWAYS AS IDENTITY, team integer);
    CREATE TABLE consents (user_id integer PRIMARY KEY, category text DEFAULT 'benchmarks', enabled boolean DEFAULT true);
    CREATE TABLE answers (member_id integer, question integer, stars integer, PRIMARY KEY (member_id, question));
    INSERT INTO members (team) SELECT n % 20 FROM generate_series(1, 1000) AS n;
    INSERT INTO consents SELECT id FROM members;
    INSERT INTO answers SELECT id, question, 1 + floor(5 * random()) FROM members, generate_series(1, questions) AS question;
    CREATE VIEW agreed WITH (security_invoker) AS TABLE consents;
    ANALYZE members, consents, answers;
    PERFORM community_core.create_benchmark(side || '.survey',
        format('SELECT id AS subject, stars AS value, now() AS observed_at, team %s FROM members JOIN answers ON member_id = id',
               CASE WHEN questions > 1 THEN ', question AS series' END),
        dimensions => '{team}', consent => consent::regclass, watch => '{"members": "id", "answers": "member_id", "consents": "user_id"}',
        minimum => 1, maximum => 5);
    PERFORM community_core.refresh_benchmark(side || '.survey');
END $$;
CALL make_survey('single', 1);
CALL make_survey('series', 20);
CALL make_survey('single_view', 1, 'agreed');
CALL make_survey('series_view', 20, 'agreed');

-- A sign-up is a transaction that adds a member and the consent. Its commit writes the queue, so it is measured too.
CREATE PROCEDURE sign_up(side text) LANGUAGE plpgsql AS $$
DECLARE started timestamptz := clock_timestamp();
BEGIN
    FOR n IN 1 .. 2000 LOOP
        WITH new AS (INSERT INTO members (team) VALUES (n % 20) RETURNING id) INSERT INTO consents SELECT id FROM new;
        COMMIT;
    END LOOP;
    INSERT INTO public.sample VALUES ('signup', side, extract(epoch FROM clock_timestamp() - started) * 1000);
END $$;
SELECT format('SET search_path = %I', side), format('CALL public.sign_up(%L)', side)
FROM generate_series(1, 2 * :rounds), unnest('{single,series,single_view,series_view}'::text[]) AS side \gexec
