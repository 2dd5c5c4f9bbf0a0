-- modules: none
-- Two identical audited tables get the same changes, one row by row and the other in multi-row
-- statements. The extension writes the entries of these two kinds of statement with different code.
CREATE DOMAIN positive AS integer CHECK (VALUE > 0);
CREATE TABLE one (gone text, id bigint PRIMARY KEY, r text, n positive, o numeric(6, 2), tags text[], secret text, at timestamptz);
CREATE TABLE many (LIKE one INCLUDING ALL);
ALTER TABLE one DROP gone;
ALTER TABLE many DROP gone;
INSERT INTO many VALUES (1, 'older than a column');
INSERT INTO one TABLE many;
ALTER TABLE one ADD late text DEFAULT 'filled';
ALTER TABLE many ADD late text DEFAULT 'filled';
SELECT community_core.audit_changes(target, exclude => '{secret}') FROM unnest('{one, many}'::regclass[]) target;

CREATE TABLE source AS
SELECT 2 AS id, repeat('compressed', 9000) AS r UNION ALL SELECT 3, repeat('too large', 200000) UNION ALL SELECT 4, NULL;
CREATE PROCEDURE play(statement text) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format(statement, 'many', 'true');
    FOR id IN 1 .. 4 LOOP
        EXECUTE format(statement, 'one', 'id % 10 = ' || id);
    END LOOP;
END $$;
SET TimeZone = 'Asia/Tokyo';
CALL play($$INSERT INTO %I (id, r, n, o, tags, at) SELECT id, r, id, 1.5, '{a}', '2026-01-01' FROM source WHERE %s$$);
CALL play($$UPDATE %I SET secret = 'excluded', r = r || '' WHERE %s$$);
CALL play('UPDATE %I SET n = NULL, id = id + 10 WHERE %s');
CALL play('DELETE FROM %I WHERE %s');

CREATE VIEW entries AS SELECT table_name, (operation, record_id, old_record_id, old_data, new_data)::text AS entry FROM audit_log;
SELECT test.equal(count(*), 11::bigint, 'an UPDATE of an excluded column leaves no entry') FROM entries WHERE table_name = 'one';
SELECT test.equal(array_agg(entry ORDER BY entry) FILTER (WHERE table_name = 'one'),
                  array_agg(entry ORDER BY entry) FILTER (WHERE table_name = 'many'), 'the entries are the same') FROM entries;
SELECT test.equal(count(*), 0::bigint, 'the log verifies') FROM community_core.verify_audit();
