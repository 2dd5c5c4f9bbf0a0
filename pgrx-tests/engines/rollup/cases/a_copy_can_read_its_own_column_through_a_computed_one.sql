-- modules: none
-- Each zone inherits the total of the zone above it. The total is a generated column in one table, and set by a trigger in the other.
SET search_path = public, community_core;
CREATE TABLE zones (id int PRIMARY KEY, within int REFERENCES zones, surcharge int NOT NULL, inherited int NOT NULL DEFAULT 0,
    total int GENERATED ALWAYS AS (surcharge + inherited) STORED);
CREATE TABLE areas (id int PRIMARY KEY, within int REFERENCES areas, surcharge int NOT NULL, inherited int NOT NULL DEFAULT 0, total int);
CREATE INDEX ON zones (within);
CREATE INDEX ON areas (within);
SELECT create_rollup(name, 'inherited', 'max(total)', name, '{id}', '{within}') FROM unnest('{zones, areas}'::regclass[]) AS name;
INSERT INTO areas VALUES (1, NULL, 5, 0, 5);
CREATE FUNCTION add_up() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.total := NEW.surcharge + NEW.inherited; RETURN NEW; END $$;
CREATE TRIGGER zz_add_up BEFORE INSERT OR UPDATE ON areas FOR EACH ROW EXECUTE FUNCTION add_up();

SELECT format('INSERT INTO %s VALUES %s ON CONFLICT (id) DO UPDATE SET within = excluded.within, surcharge = excluded.surcharge', name, step.rows)
FROM unnest('{zones, areas}'::text[]) AS name,
     (VALUES (1, '(1, NULL, 5), (2, 1, 5), (3, NULL, 0), (4, 1, 5)'), (2, '(1, NULL, 0), (2, 1, 0), (3, 2, 0), (4, 3, 5)')) AS step (number, rows)
ORDER BY step.number \gexec
SELECT test.equal(array_agg(inherited ORDER BY id), '{0,0,0,0}', 'zones') FROM zones;
SELECT test.equal(array_agg(inherited ORDER BY id), '{0,0,0,0}', 'areas') FROM areas;
