-- modules: none
-- slow
-- Each way to store a consent has its statements about the person $1. The model knows only which of them ran.
SET synchronous_commit = off;
SET jit = off;
CREATE TABLE ways (name text, consent text, watch jsonb, condition text, give text, withdraw text[], harmless text);
INSERT INTO ways VALUES
('flag', $$SELECT id, 'benchmarks', "sharesPay" FROM "User"$$, '{}', 'true',
 'UPDATE "User" SET "sharesPay" = true WHERE id = $1',
 ARRAY['UPDATE "User" SET "sharesPay" = false WHERE id = $1', 'UPDATE "User" SET "sharesPay" = NULL WHERE id = $1'],
 'UPDATE "User" SET "sharesPay" = "sharesPay" WHERE id = $1'),
('time and soft deletion', $$SELECT id, 'benchmarks', "agreedAt" IS NOT NULL FROM "User" WHERE "deletedAt" IS NULL$$, '{}', 'true',
 'UPDATE "User" SET "agreedAt" = now(), "deletedAt" = NULL WHERE id = $1',
 ARRAY['UPDATE "User" SET "agreedAt" = NULL WHERE id = $1', 'UPDATE "User" SET "deletedAt" = now() WHERE id = $1'],
 $$UPDATE "User" SET "agreedAt" = "agreedAt" + '1 s' WHERE id = $1$$),
('events', 'SELECT DISTINCT ON (1, 2) user_id, category, enabled FROM answers ORDER BY 1, 2, id DESC', '{"answers": "user_id"}', 'true',
 'INSERT INTO answers VALUES ($1)', ARRAY['INSERT INTO answers VALUES ($1, false)', 'DELETE FROM answers WHERE user_id = $1'],
 'DELETE FROM answers WHERE user_id = $1 AND id < (SELECT max(id) FROM answers WHERE user_id = $1)'),
('revocation', 'SELECT user_id, category, true FROM answers WHERE revoked_at IS NULL', '{"answers": "user_id"}', 'true',
 'INSERT INTO answers VALUES ($1)', ARRAY['UPDATE answers SET revoked_at = now() WHERE user_id = $1'],
 'DELETE FROM answers WHERE user_id = $1 AND id < (SELECT max(id) FROM answers WHERE user_id = $1)'),
('versions', 'SELECT user_id, category, true FROM answers WHERE version = (SELECT max(version) FROM texts)', '{"answers": "user_id"}', 'true',
 'INSERT INTO answers (user_id, version) VALUES ($1, 1), ($1, 2)', ARRAY['DELETE FROM answers WHERE user_id = $1 AND version = 2'],
 'DELETE FROM answers WHERE user_id = $1 AND version = 1'),
('table', NULL, '{"answers": "user_id"}', 'true',
 'DELETE FROM answers WHERE user_id = $1 AND NOT enabled; INSERT INTO answers VALUES ($1)',
 ARRAY['INSERT INTO answers VALUES ($1, false)', 'UPDATE answers SET enabled = NULL WHERE user_id = $1'],
 $$INSERT INTO answers VALUES ($1, false, 'mail')$$),
('table that the source reads', NULL, '{}', 'id IN (SELECT user_id FROM answers WHERE revoked_at IS NULL)',
 'UPDATE answers SET revoked_at = NULL WHERE user_id = $1; INSERT INTO answers VALUES ($1)',
 ARRAY['UPDATE answers SET revoked_at = now() WHERE user_id = $1'],
 $$INSERT INTO answers VALUES ($1, true, 'mail', now()); DELETE FROM answers WHERE category = 'mail'$$);

CREATE TABLE "User" (id integer PRIMARY KEY, pay integer, bio text, "sharesPay" boolean, "agreedAt" timestamptz, "deletedAt" timestamptz);
CREATE TABLE answers (user_id integer, enabled boolean DEFAULT true, category text DEFAULT 'benchmarks', revoked_at timestamptz,
                      version integer, id serial) PARTITION BY HASH (user_id);
CREATE TABLE all_answers PARTITION OF answers FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE TABLE texts AS SELECT generate_series(1, 2) AS version;
CREATE TABLE expected_blocks (label text[] COLLATE "C", members bigint[]);

CREATE PROCEDURE set_up(way ways, has_series boolean) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM community_core.drop_benchmark(name), community_core.forget_rules('"User"') FROM community_core.benchmarks();
    TRUNCATE "User", answers, expected_blocks;
    FOR person IN 1 .. 20 LOOP
        INSERT INTO "User" VALUES (person, person);
        EXECUTE way.give USING person;
    END LOOP;
    IF way.consent IS NOT NULL THEN
        EXECUTE 'CREATE OR REPLACE VIEW agreed (user_id, category, enabled) AS ' || way.consent;
    END IF;
    PERFORM community_core.create_benchmark('figures',
        format('SELECT id AS subject, pay AS value, now() AS observed_at, 1 AS team %s FROM "User" WHERE %s',
               CASE WHEN has_series THEN ', generate_series(1, 2) AS series' END, way.condition),
        '{team}', consent => CASE WHEN way.consent IS NULL THEN 'answers' ELSE 'agreed' END::regclass,
        watch => way.watch || '{"User": "id"}', minimum => 0, maximum => 100, band => 1);
    PERFORM test.show_rough_rows('figures');
END $$;

CREATE PROCEDURE compare(way ways, has_series boolean) LANGUAGE plpgsql AS $$
DECLARE
    consenting bigint[] := ARRAY(SELECT generate_series(1, 20));
    person integer;
    chance float8;
    claim text;
BEGIN
    CALL set_up(way, has_series);
    FOR step IN 0 .. 48 LOOP
        person := 1 + floor(20 * random());
        chance := random();
        claim := format('%s, series %s, step %s', way.name, has_series, step);
        IF step % 12 = 0 THEN
            UPDATE figures_people SET rests_until = '-infinity';
            DELETE FROM figures_memory;
            PERFORM community_core.refresh_benchmark('figures');
            PERFORM test.holds(NOT EXISTS (TABLE expected_blocks EXCEPT SELECT label, members FROM figures_blocks), claim);
            PERFORM test.holds(array_agg(subject) <@ consenting AND array_agg(subject) @> consenting, claim) FROM figures_people;
            DELETE FROM expected_blocks;
            INSERT INTO expected_blocks SELECT label, members FROM figures_blocks;
            PERFORM test.holds(step > 0 OR FOUND, claim);
            PERFORM test.holds(members <@ consenting, claim) FROM expected_blocks;
        ELSIF chance < 0.2 THEN
            EXECUTE way.withdraw[1 + floor(cardinality(way.withdraw) * random())] USING person;
            consenting := array_remove(consenting, person);
            DELETE FROM expected_blocks WHERE person = ANY (members);
        ELSIF chance < 0.6 THEN
            EXECUTE way.give USING person;
            consenting := consenting || person;
        ELSE
            -- The block now publishes a value that is in no row, as it would after a deletion.
            UPDATE "User" SET pay = (pay + 20) % 100, bio = 'hello' WHERE id = person;
            UPDATE "User" SET bio = NULL WHERE id = person;
            EXECUTE way.harmless USING person;
        END IF;
        COMMIT;
        PERFORM test.equal(sum(contributors), (SELECT sum(cardinality(members)) FROM expected_blocks), claim) FROM figures WHERE team = 1;
    END LOOP;
END $$;

SELECT setseed(0.72);
SELECT format('CALL compare(%L, %L)', ways, has_series) FROM ways, unnest('{f, t}'::boolean[]) AS has_series \gexec
