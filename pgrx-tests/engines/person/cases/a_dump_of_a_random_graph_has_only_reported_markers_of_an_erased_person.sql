-- modules: none
-- slow
SET search_path = public, community_core;
-- Each round draws tables with two keys each. The second can lead anywhere, so there are diamonds, circles and tables that
-- refer to themselves. Row n of every table belongs to person n.
SET client_min_messages = error;
SELECT setseed(0.12);
CREATE TABLE test.tables (round int, number int, name text);
CREATE TABLE test.keys (name text, column_name text, parent text, action text);
INSERT INTO test.tables SELECT round, n, format('round_%s.t%s', round, n) FROM generate_series(1, 5) round, generate_series(0, 4) n;
INSERT INTO test.keys
SELECT name, column_name, format('round_%s.t%s', round, floor(random() * CASE column_name WHEN 'up' THEN number ELSE 5 END)),
       (ARRAY['CASCADE', 'NO ACTION', 'RESTRICT', 'SET NULL', 'SET DEFAULT', 'declared', 'unknown'])[1 + floor(random() * 7)]
FROM test.tables, unnest('{up,side}'::text[]) column_name WHERE number > 0;

SELECT format('CREATE SCHEMA round_%s', round) FROM test.tables WHERE number = 0 \gexec
SELECT format('CREATE TABLE %s (id int PRIMARY KEY, up int, side int, marker text)', name) FROM test.tables \gexec
SELECT format('ALTER TABLE %s ADD FOREIGN KEY (%s) REFERENCES %s ON DELETE %s', name, column_name, parent, action)
FROM test.keys WHERE action = upper(action) \gexec
SELECT audit_changes(name::regclass, erasable => true) FROM test.tables;
SELECT set_option(name::regclass, 'record', 'changes') FROM test.tables WHERE random() < 0.5;
SELECT declare_people(name::regclass) FROM test.tables WHERE number = 0;
SELECT test.erase_at_commit();
SELECT declare_parent(name::regclass, column_name, parent::regclass) FROM test.keys WHERE action = 'declared';
SELECT format($$INSERT INTO %s SELECT n, n, NULL, 'mark-' || n || '-%1$s' FROM generate_series(1, 3) n$$, name) FROM test.tables \gexec
SELECT format('UPDATE %s SET side = id', name) FROM test.tables \gexec

-- Deletes the rows of person 1 in any order. As an ORM does, it sets keys to NULL to break a circle.
DO $$
DECLARE
    open text[] := ARRAY(SELECT name FROM test.tables);
    next text;
BEGIN
    WHILE open <> '{}' LOOP
        next := open[1 + floor(random() * cardinality(open))];
        BEGIN
            EXECUTE format('DELETE FROM %s WHERE id = 1', next);
            open := array_remove(open, next);
        EXCEPTION WHEN foreign_key_violation OR restrict_violation THEN
            EXECUTE format('UPDATE %s SET side = NULL WHERE id = 1', next);
        END;
        IF random() < 0.5 THEN
            COMMIT;
        END IF;
    END LOOP;
END $$;
CALL maintain();

\set dump `pg_dump --data-only 2>/dev/null | grep -o 'mark-[0-9]-round_[0-9]*\.t[0-9]'`
CREATE TABLE test.dumped AS SELECT split_part(marker, '-', 2)::int AS person, split_part(marker, '-', 3) AS name
FROM string_to_table(:'dump', E'\n') marker;
-- The row and its INSERT have the marker, and so have both images of an UPDATE that records whole rows.
SELECT test.equal((SELECT count(*) FROM test.dumped d WHERE (d.name, d.person) = (t.name, other)),
                  CASE o.value WHEN 'changes' THEN 2 ELSE 4 END, 'the markers of the others stay')
FROM test.tables t, options(t.name::regclass) o, generate_series(2, 3) other WHERE o.name = 'record';

-- An entry of the map takes deleted rows, unless it is not exported and its key lets them outlive their parent.
CREATE TABLE test.own AS
WITH RECURSIVE taking AS MATERIALIZED (
    SELECT k.name, k.parent FROM test.keys k JOIN personal_data() m ON (m.table_name, m.column_name) = (k.name, k.column_name)
    WHERE m.exported OR k.action NOT LIKE 'SET %'
), own AS (
    SELECT name FROM test.tables WHERE number = 0 UNION SELECT k.name FROM taking k JOIN own o ON o.name = k.parent)
TABLE own;
SELECT test.holds(count(*) BETWEEN 10 AND (SELECT count(*) - 1 FROM test.tables), 'the draw has rows of both kinds') FROM test.own;
SELECT test.equal(string_agg(DISTINCT name, ' '), NULL, 'no own row keeps the marker') FROM test.dumped JOIN test.own USING (name) WHERE person = 1;
SELECT test.equal(string_agg(name, ' '), NULL, 'the rest is reported') FROM (
    SELECT name FROM test.dumped WHERE person = 1
    EXCEPT SELECT table_name FROM verify_erasure('round_1.t0', '1', '{MARK-1-}') WHERE column_name IN ('old_data', 'new_data')) unreported;
SELECT test.equal(count(*), 0) FROM verify_audit();
