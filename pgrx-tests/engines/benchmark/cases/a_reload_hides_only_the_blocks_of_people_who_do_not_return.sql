-- modules: none
-- slow
-- Each transaction deletes random people from random tables, and inserts them again, a few of them changed or not at all.
-- The model knows only who came back unchanged. The owner is no superuser, and a web role writes.
SET jit = off;
SET synchronous_commit = off;
SELECT setseed(0.4);
DO $$ BEGIN CREATE ROLE reload_owner; EXCEPTION WHEN duplicate_object THEN NULL; END $$;
GRANT CREATE ON SCHEMA public TO reload_owner;
GRANT USAGE ON SCHEMA community_core, test TO reload_owner;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO reload_owner;
SET ROLE reload_owner;
CREATE TABLE staff (id int PRIMARY KEY, team int, salary int, agreed boolean);
CREATE TABLE members (id int PRIMARY KEY, team int);
CREATE TABLE scores (id int, score int, stars int);
CREATE TABLE consents (user_id int PRIMARY KEY, category text DEFAULT 'benchmarks', enabled boolean DEFAULT true);
INSERT INTO staff SELECT n, n % 2, 50 + n % 37, true FROM generate_series(1, 200) AS n;
INSERT INTO members SELECT id, team FROM staff;
INSERT INTO scores SELECT id, salary, salary FROM staff;
INSERT INTO consents SELECT id FROM staff;
GRANT ALL ON staff, members, scores, consents TO authenticated;
SELECT community_core.benchmark_table('one_row', 'staff', 'id', 'salary', 'agreed', '{team}');
SELECT community_core.create_benchmark(name, format('SELECT id AS subject, %s, now() AS observed_at, team FROM members JOIN scores USING (id)', columns),
           '{team}', consent => 'consents', watch => '{"members": "id", "scores": "id"}'), community_core.refresh_benchmark(name)
FROM (VALUES ('joined', 'score AS value'), ('with_series', 'stars AS value, generate_series(1, 2) AS series')) AS sources (name, columns);
RESET ROLE;

CREATE VIEW blocks AS
SELECT 'one_row' AS name, members FROM one_row_blocks UNION ALL SELECT 'joined', members FROM joined_blocks
UNION ALL SELECT 'with_series', members FROM with_series_blocks;
CREATE TABLE expected AS TABLE blocks;
CREATE PROCEDURE compare(claim text) LANGUAGE sql AS $$
    SELECT community_core.refresh_benchmark(name) FROM community_core.benchmarks();
    SELECT test.equal(ARRAY(SELECT blocks::text FROM blocks ORDER BY 1), ARRAY(SELECT expected::text FROM expected ORDER BY 1), claim);
$$;
CREATE PROCEDURE reload(chosen int[], victim int, fate text) LANGUAGE plpgsql SET role = authenticated AS $$
DECLARE
    step record;
    saved jsonb := '{}';
    rows jsonb;
BEGIN
    FOR step IN SELECT * FROM (VALUES ('staff', 'id'), ('members', 'id'), ('scores', 'id'), ('consents', 'user_id')) AS t (name, id) ORDER BY random() LOOP
        EXECUTE format('WITH gone AS (DELETE FROM %I WHERE %I = ANY ($1) RETURNING *) SELECT jsonb_agg(gone) FROM gone', step.name, step.id)
        INTO rows USING chosen || victim;
        saved := saved || jsonb_build_object(step.name, coalesce(rows, '[]'));
    END LOOP;
    FOR step IN SELECT key, value FROM jsonb_each(saved) ORDER BY random() LOOP
        EXECUTE format($sql$INSERT INTO %1$I SELECT (jsonb_populate_record(NULL::%1$I, one || CASE WHEN is_victim THEN $3::jsonb ELSE '{}' END)).*
                            FROM jsonb_array_elements($1) AS one, LATERAL (SELECT coalesce(one ->> 'id', one ->> 'user_id')::int = $2) AS t (is_victim)
                            WHERE NOT is_victim OR $3 IS NOT NULL$sql$, step.key) USING step.value, victim, fate;
    END LOOP;
END $$;

DO $$
DECLARE
    fates CONSTANT text[] := ARRAY['{}', NULL, '{"agreed": false, "enabled": false}', '{"salary": 99, "score": 99, "stars": 99}',
                                   '{"salary": null, "score": null, "stars": null}', '{"team": 7}'];
    fate text;
    chosen int[];
BEGIN
    FOR victim IN 1 .. test.short_or_long(6, 24) LOOP
        fate := fates[1 + (victim - 1) % 6];
        chosen := ARRAY(SELECT id FROM staff WHERE random() < 0.15);
        CALL reload(chosen, victim, fate);
        IF victim % 2 = 0 THEN
            PERFORM FROM joined;
        END IF;
        COMMIT;
        -- Another value in a person's only row is an update. Among several rows, the published value was deleted.
        DELETE FROM expected WHERE victim = ANY (members) AND fate IS DISTINCT FROM '{}' AND NOT (name = 'one_row' AND fate IS NOT DISTINCT FROM fates[4]);
        CALL compare(format('person %s: %s', victim, fate));
    END LOOP;
END $$;
SELECT test.holds(count(*) >= 60, 'most blocks remain') FROM blocks;

-- An insert that is rolled back, or that follows in a later transaction, brings no block back.
SELECT min(members[1]) AS first, max(members[1]) AS last FROM one_row_blocks \gset
CREATE TABLE copy AS SELECT * FROM staff WHERE id IN (:first, :last);
DELETE FROM staff WHERE id = :last;
BEGIN;
DELETE FROM staff WHERE id = :first;
SAVEPOINT before;
INSERT INTO staff SELECT * FROM copy WHERE id = :first;
SELECT FROM one_row;
ROLLBACK TO before;
INSERT INTO staff SELECT * FROM copy WHERE id = :last;
COMMIT;
DELETE FROM expected WHERE name = 'one_row' AND members && ARRAY[:first, :last]::bigint[];
CALL compare('late and rolled-back inserts');
