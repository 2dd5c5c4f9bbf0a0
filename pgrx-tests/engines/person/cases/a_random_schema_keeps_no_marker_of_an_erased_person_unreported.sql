-- modules: none
-- slow
-- Each round draws a tree of tables below a table of people. A row has the marker of the person at its root.
SET search_path = public, community_core;
SET client_min_messages = error;
SELECT setseed(0.57);
CREATE TABLE test.drawn (round int, number int, parent int, link text, name text);
CREATE PROCEDURE test.draw(round int) LANGUAGE plpgsql AS $$
DECLARE
    parent int;
    link text;
    name text;
BEGIN
    EXECUTE format('CREATE SCHEMA round_%s', round);
    FOR number IN 0..5 LOOP
        name := format('round_%s.t%s', round, number);
        parent := floor(random() * number);
        link := (ARRAY['CASCADE', 'NO ACTION', 'RESTRICT', 'SET NULL', 'declared', 'unknown'])[1 + floor(random() * 6)];
        EXECUTE format('CREATE TABLE %s (id int PRIMARY KEY, up int %s, marker text)', name, CASE WHEN number > 0 AND link = upper(link)
                       THEN format('REFERENCES round_%s.t%s ON DELETE %s', round, parent, link) END);
        PERFORM audit_changes(name::regclass, erasable => true);
        IF number = 0 THEN
            PERFORM declare_people(name::regclass), test.erase_at_commit();
        ELSIF link = 'declared' THEN
            PERFORM declare_parent(name::regclass, 'up', format('round_%s.t%s', round, parent)::regclass);
        ELSIF link IN ('NO ACTION', 'RESTRICT') THEN
            -- Such a nullable key needs an answer.
            PERFORM declare_rows(name::regclass, 'up', 'own');
            link := 'declared';
        ELSIF link = 'SET NULL' AND parent = 0 THEN
            PERFORM declare_rows(name::regclass, 'up', 'own');
        END IF;
        EXECUTE format($i$INSERT INTO %s SELECT n, n, format('mark-%s-%%s', n) FROM generate_series(1, 3) n$i$, name, round);
        INSERT INTO test.drawn VALUES (round, number, parent, link, name);
    END LOOP;
END $$;

-- Deletes the rows of person 1 in any order that the keys allow, with commits in between.
CREATE PROCEDURE test.erase(wanted int) LANGUAGE plpgsql AS $$
DECLARE
    open text[] := ARRAY(SELECT name FROM test.drawn WHERE round = wanted ORDER BY number);
    name text;
BEGIN
    WHILE open <> '{}' LOOP
        name := open[1 + floor(random() * cardinality(open))];
        BEGIN
            EXECUTE format('DELETE FROM %s WHERE id = 1', name);
            open := array_remove(open, name);
        EXCEPTION WHEN foreign_key_violation OR restrict_violation THEN
        END;
        IF random() < 0.5 THEN
            COMMIT;
        END IF;
    END LOOP;
END $$;

SELECT format('CALL test.draw(%s)', round), format('CALL test.erase(%s)', round) FROM generate_series(1, 10) round \gexec
CALL maintain();

CREATE TABLE test.kept (name text, marker text);
SELECT format($$INSERT INTO test.kept SELECT table_schema || '.' || table_name, upper(right(image ->> 'marker', 1))
                FROM round_%s.audit_log, unnest(ARRAY[old_data, new_data]) image WHERE image IS NOT NULL$$, round)
FROM generate_series(1, 10) round \gexec
SELECT test.equal(count(*), 120, 'the markers of the others stay') FROM test.kept WHERE marker <> '1';

-- The model: a row is the person's own if each step to it is declared or has a key that takes it along. A key to the
-- people that is SET NULL counts too, but leads no further by default.
CREATE VIEW test.own AS
WITH RECURSIVE own AS (
    SELECT *, true AS leads FROM test.drawn WHERE number = 0
    UNION ALL
    SELECT d.*, d.link <> 'SET NULL' FROM own o JOIN test.drawn d ON (d.round, d.parent) = (o.round, o.number) AND d.number > 0
    WHERE d.link = 'declared' OR o.leads AND d.link <> 'unknown' AND (d.link <> 'SET NULL' OR o.number = 0))
SELECT name FROM own;
SELECT test.holds(count(*) BETWEEN 25 AND 55, 'the draw has rows of both kinds') FROM test.own;
SELECT test.equal(string_agg(DISTINCT name, ' '), NULL, 'no own row keeps the marker') FROM test.kept JOIN test.own USING (name) WHERE marker = '1';
SELECT test.holds(ARRAY(SELECT DISTINCT table_name FROM verify_erasure(format('round_%s.t0', round)::regclass, '1', ARRAY[format('MARK-%s-1', round)]))
                  @> ARRAY(SELECT DISTINCT name FROM test.kept WHERE marker = '1' AND name LIKE format('round\_%s.%%', round)), 'the rest is reported')
FROM generate_series(1, 10) round;
SELECT test.equal(count(*), 0) FROM verify_audit();
