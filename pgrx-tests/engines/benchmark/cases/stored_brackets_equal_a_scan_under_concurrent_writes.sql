-- modules: none
-- slow
-- Two sessions write at random, and refresh while the other has an open transaction. Each benchmark
-- must equal a read of its whole source.
\ir ../../../support/race.sql
SET client_min_messages = error;
CREATE TABLE consents (user_id integer, category text DEFAULT 'benchmarks', enabled boolean);
CREATE TABLE answers (subject integer, value integer, team text, observed_at date);
CREATE TABLE months (id integer, month integer, value float8, team text, agreed boolean, PRIMARY KEY (id, month));
CREATE TABLE users (id integer PRIMARY KEY, team text, agreed boolean);
CREATE TABLE orders (user_id integer, total integer);
CREATE INDEX ON orders (user_id);
CREATE VIEW spending WITH (security_invoker) AS SELECT *, (SELECT sum(total) FROM orders WHERE user_id = id) AS value FROM users;
SELECT community_core.create_benchmark('of_query', 'TABLE answers', '{team}', consent => 'consents', watch => '{"answers": "subject"}',
                                       minimum => 0, maximum => 100, band => 1);
SELECT community_core.set_option('of_query', 'brackets', 'on'), community_core.set_option('of_query', 'min_coverage', '0');
SELECT community_core.benchmark_brackets('of_periods', 'months', 'id', 'value', 'agreed', '{team}', period => 'month');
SELECT community_core.benchmark_brackets('of_view', 'spending', 'id', 'value', 'agreed', '{team}');

CREATE FUNCTION pick(most integer) RETURNS integer LANGUAGE sql RETURN floor(most * random());
CREATE PROCEDURE write(first integer, writes integer) LANGUAGE plpgsql AS $$
DECLARE
    person integer;
BEGIN
    FOR turn IN 1..writes LOOP
        -- The sessions write different people, so that neither waits for the other.
        person := first + pick(20);
        CASE pick(6)
        WHEN 0 THEN UPDATE answers SET team = nullif(pick(3), 0) WHERE subject = person;
                    UPDATE users SET team = nullif(pick(3), 0), agreed = pick(5) > 0 WHERE id = person;
        WHEN 1 THEN DELETE FROM consents WHERE user_id = person;
                    DELETE FROM answers WHERE subject = person AND pick(2) = 0;
                    DELETE FROM months WHERE id = person AND pick(2) = 0;
                    DELETE FROM orders WHERE user_id = person AND pick(2) = 0;
        ELSE INSERT INTO consents (user_id, enabled) VALUES (person, pick(15) > 0);
             INSERT INTO answers VALUES (person, pick(104), nullif(pick(3), 0), date '2026-01-01' + pick(8));
             INSERT INTO months VALUES (person, pick(2), nullif(pick(30), 7) / 7.0, pick(2), pick(10) > 0)
             ON CONFLICT (id, month) DO UPDATE SET (value, agreed) = (excluded.value, excluded.agreed);
             INSERT INTO users VALUES (person, pick(2), true) ON CONFLICT DO NOTHING;
             INSERT INTO orders VALUES (person, pick(500));
        END CASE;
    END LOOP;
END $$;
CREATE PROCEDURE refresh() LANGUAGE sql AS $$ SELECT community_core.refresh_benchmark(name) FROM community_core.benchmarks() $$;
CREATE FUNCTION shown(name text) RETURNS text[] LANGUAGE sql AS $$
    SELECT ARRAY(SELECT one::text FROM community_core.benchmark(name) AS one
                 UNION ALL SELECT one::text FROM community_core.benchmark_coverage(name) AS one)
$$;

CREATE PROCEDURE compare(claim text) LANGUAGE plpgsql AS $$
DECLARE
    name text;
    stored text[];
BEGIN
    FOREACH name IN ARRAY '{of_query,of_periods,of_view}'::text[] LOOP
        stored := shown(name);
        BEGIN
            -- A queued NULL makes a read ignore what is stored.
            EXECUTE format('INSERT INTO %s_queue VALUES (NULL)', name);
            PERFORM test.equal(stored, shown(name), name || ' ' || claim);
            RAISE SQLSTATE 'CC000';
        EXCEPTION WHEN SQLSTATE 'CC000' THEN
        END;
    END LOOP;
END $$;

SELECT setseed(0.193), test.dblink_exec('other', 'DO $$ BEGIN PERFORM setseed(0.391); END $$');
CALL write(0, 60);
CALL write(20, 60);
CALL refresh();
DO $$
BEGIN
    FOR round IN 1..test.short_or_long(8, 150) LOOP
        PERFORM test.dblink_exec('other', 'BEGIN; CALL write(20, 6)');
        CALL write(0, 6);
        CALL compare('before the commit');
        COMMIT;
        CASE round % 3
        WHEN 0 THEN CALL refresh();
        WHEN 1 THEN PERFORM test.dblink_exec('other', 'CALL refresh(); CALL write(20, 3)');
                    CALL write(0, 3);
        ELSE NULL;
        END CASE;
        PERFORM test.dblink_exec('other', CASE WHEN pick(5) = 0 THEN 'ROLLBACK' ELSE 'COMMIT' END);
        COMMIT;
        CALL compare('after both commits');
    END LOOP;
END $$;

CALL refresh();
SELECT test.holds((SELECT count(*) FROM of_query_people) > 10 AND (SELECT count(*) FROM of_periods_people) > 10
                  AND (SELECT count(*) FROM of_view_people) > 10, 'brackets are stored'),
       test.holds(EXISTS (TABLE of_query) AND EXISTS (TABLE of_periods) AND EXISTS (TABLE of_view), 'statistics are compared');
