-- modules: none
-- slow
CREATE TABLE topics (id int PRIMARY KEY, replies int NOT NULL DEFAULT 0) PARTITION BY HASH (id);
CREATE TABLE even PARTITION OF topics FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE odd PARTITION OF topics FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE replies (topic_id int);
CREATE INDEX ON replies (topic_id);
SELECT community_core.create_rollup('topics', 'replies', 'count(*)', 'replies', '{topic_id}');
CREATE VIEW wrong AS SELECT count(*) FROM topics WHERE replies <> (SELECT count(*) FROM replies WHERE topic_id = id);
CREATE TABLE updates ();
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql SET search_path = public AS 'BEGIN INSERT INTO updates DEFAULT VALUES; RETURN NULL; END';
SELECT setseed(0.76);
INSERT INTO replies SELECT random() * 400 FROM generate_series(1, 600);
CREATE TRIGGER note AFTER UPDATE ON topics EXECUTE FUNCTION note();
BEGIN;
INSERT INTO topics SELECT generate_series(1, 200);
SELECT test.equal((TABLE wrong), 0), test.holds(count(*) <= 3, count(*) || ' statements') FROM updates;
COPY topics (id) FROM PROGRAM 'seq 201 220';
SELECT test.equal((TABLE wrong), 0);
COMMIT;

-- A row trigger writes children and parents between the rows, and takes some of that back.
CREATE FUNCTION meddle() RETURNS trigger LANGUAGE plpgsql SET search_path = public AS $$
BEGIN
    INSERT INTO replies SELECT NEW.id + n FROM generate_series(-1, 1) n WHERE random() < 0.3;
    INSERT INTO topics SELECT random() * 400 FROM generate_series(1, 4) ON CONFLICT DO NOTHING;
    PERFORM 1 / (random() < 0.5)::int;
    RETURN NULL;
EXCEPTION WHEN division_by_zero THEN
    RETURN NULL;
END $$;
CREATE TRIGGER meddle AFTER INSERT ON topics FOR EACH ROW WHEN (pg_trigger_depth() = 0 AND NEW.id % 3 = 0) EXECUTE FUNCTION meddle();
-- Each round has its own transaction id. PostgreSQL 15.18 fails an assertion of heap_update, also without the extension, if one
-- id locks a row and later moves it to another page, and a subtransaction's update was rolled back in between.
BEGIN;
SELECT 'SAVEPOINT round', 'DELETE FROM topics WHERE random() < 0.3',
       (ARRAY['INSERT INTO topics SELECT random() * 400 FROM generate_series(1, 20) ON CONFLICT DO NOTHING',
              'WITH r AS (INSERT INTO replies SELECT random() * 400 FROM generate_series(1, 30) RETURNING topic_id)
               INSERT INTO topics TABLE r ON CONFLICT DO NOTHING',
              'UPDATE topics SET id = id + 1 WHERE id + 1 NOT IN (SELECT id FROM topics)'])[1 + floor(random() * 3)],
       'SELECT test.equal((TABLE wrong), 0)'
FROM generate_series(1, 40) \gexec
COMMIT;

DROP TRIGGER meddle ON topics;
INSERT INTO replies SELECT 1000 + random() * 1200 FROM generate_series(1, 600);
INSERT INTO topics SELECT generate_series(1000, 2200);
SELECT test.equal((TABLE wrong), 0, 'so many parents are joined with their children');
