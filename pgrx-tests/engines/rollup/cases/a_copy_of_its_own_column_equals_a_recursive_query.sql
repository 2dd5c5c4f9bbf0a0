-- modules: none
-- slow
-- Each zone inherits the surcharges of the zones above it, and other rollups of the same table read that value. A value can
-- change and change back while one batch is applied, and a zone that moves can read it in between.
SET search_path = public, community_core;
CREATE PROCEDURE create_zones(at_commit boolean, sum_at_commit boolean) LANGUAGE plpgsql AS $$
BEGIN
    DROP TABLE IF EXISTS zones CASCADE;
    CREATE TABLE zones (id int PRIMARY KEY, within int REFERENCES zones, surcharge int NOT NULL,
        inherited int NOT NULL DEFAULT 0, of_parent int, of_children int NOT NULL DEFAULT 0);
    CREATE INDEX ON zones (within);
    PERFORM create_rollup('zones'::text::regclass, name, aggregate, 'zones'::text::regclass, '{id}', '{within}', at_commit => at_commit)
    FROM (VALUES ('inherited', 'max(surcharge + inherited)'), ('of_parent', 'max(inherited)')) AS r (name, aggregate);
    PERFORM create_rollup('zones'::text::regclass, 'of_children', 'sum(inherited)', 'zones'::text::regclass, at_commit => sum_at_commit);
    CREATE VIEW wrong AS
    WITH RECURSIVE model (id, within, surcharge, inherited, of_parent) AS (
        SELECT id, within, surcharge, 0, NULL::int FROM zones WHERE within IS NULL
        UNION ALL SELECT z.id, z.within, z.surcharge, m.surcharge + m.inherited, m.inherited FROM zones z JOIN model m ON m.id = z.within)
    SELECT z.* FROM zones z JOIN model m USING (id)
    WHERE (z.inherited, z.of_parent, z.of_children) IS DISTINCT FROM
          (m.inherited, m.of_parent, (SELECT coalesce(sum(c.inherited), 0) FROM model c WHERE c.within = z.id));
    INSERT INTO zones VALUES (1, NULL, 5), (2, 1, 5), (3, NULL, 0), (4, 1, 5);
END $$;

CALL create_zones(false, false);
INSERT INTO zones VALUES (1, NULL, 0), (2, 1, 0), (3, 2, 0), (4, 3, 5)
ON CONFLICT (id) DO UPDATE SET within = excluded.within, surcharge = excluded.surcharge;
SELECT test.equal(count(*), 0, 'wrong zones after an upsert') FROM wrong;

CALL create_zones(true, true);
BEGIN;
UPDATE zones SET surcharge = 0 WHERE id IN (1, 2);
UPDATE zones SET within = 2 WHERE id = 3;
UPDATE zones SET within = 3 WHERE id = 4;
COMMIT;
SELECT test.equal(count(*), 0, 'wrong zones after a commit') FROM wrong;

-- A zone lies within one that has a lower id, so there are no cycles. Few surcharges make equal values likely.
CREATE PROCEDURE play(at_commit boolean, sum_at_commit boolean) LANGUAGE plpgsql AS $$
BEGIN
    CALL create_zones(at_commit, sum_at_commit);
    INSERT INTO zones SELECT generate_series(5, 8), NULL, 0;
    FOR round IN 1..test.short_or_long(40, 2000) LOOP
        INSERT INTO zones SELECT id, nullif(greatest(id - 1 - floor(random() * 3), 0), 0), floor(random() * 2)
        FROM generate_series(1, 8) AS id WHERE random() < 0.7
        ON CONFLICT (id) DO UPDATE SET within = excluded.within, surcharge = excluded.surcharge;
        COMMIT;
        PERFORM test.equal(count(*), 0, format('wrong zones in round %s', round)) FROM wrong;
    END LOOP;
END $$;
SELECT setseed(0.5);
SET client_min_messages = error;
SELECT format('CALL play(%L, %L)', copies, total) FROM unnest('{f,t}'::boolean[]) AS copies, unnest('{f,t}'::boolean[]) AS total \gexec
