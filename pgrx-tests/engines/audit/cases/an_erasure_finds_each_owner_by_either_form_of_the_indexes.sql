-- modules: none
-- slow
-- Entries have random owners in up to four columns, in long and in compact seals. The model is the log's own columns.
SET search_path = public, community_core;
CREATE TABLE events (id int PRIMARY KEY, a uuid, b uuid, c uuid, d uuid) WITH (autovacuum_enabled = off);
SELECT create_audit_log('events', erasable => '{a,b,c,d}');
CREATE FUNCTION someone() RETURNS uuid LANGUAGE sql RETURN CASE WHEN random() < 0.6 THEN test.id(1 + floor(random() * 60)::int) END;

CREATE VIEW seals_read AS
SELECT sum(pg_stat_get_xact_tuples_returned(oid)) AS n FROM pg_class
WHERE oid = 'events_seal'::regclass OR oid IN (SELECT indexrelid FROM pg_index WHERE indrelid = 'events_seal'::regclass);
-- Erases three people, and returns the most seals and index entries that one erasure has read.
CREATE FUNCTION erase_from(first_person int) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
    person uuid;
    expected bigint;
    before numeric;
    most numeric := 0;
BEGIN
    FOR person IN SELECT test.id(first_person + n) FROM generate_series(0, 2) AS n LOOP
        expected := count(*) FROM events WHERE person IN (a, b, c, d);
        before := (TABLE seals_read);
        PERFORM test.equal(sum(entries)::bigint, expected) FROM erase_audit_subject(person);
        most := greatest(most, (TABLE seals_read) - before);
        PERFORM test.equal(count(*), 0, 'entries that still have the person') FROM events WHERE person IN (a, b, c, d);
    END LOOP;
    RETURN most;
END $$;
CREATE VIEW owner_indexes AS
SELECT indexrelid::regclass AS name, amname::text FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_am m ON m.oid = relam
WHERE indrelid = 'events_seal'::regclass AND indexprs IS NOT NULL;
CREATE VIEW hints AS SELECT hint FROM status() WHERE check_name = 'index' AND object ~ 'events_seal';

-- The first erasure plans its search while the log is still empty, and the session keeps that plan.
SELECT set_option('events', 'compact_seals', 'on');
SELECT erase_audit_subject(test.id(1));
SELECT setseed(0.144);
INSERT INTO events SELECT n, someone(), someone(), someone(), someone() FROM generate_series(1, 1000) AS n;
SELECT test.holds(n < 400, format('a log that has grown: %s', n)) FROM erase_from(20) AS n;
SELECT set_option('events', 'compact_seals', 'off');
INSERT INTO events SELECT n, someone(), someone(), someone(), someone() FROM generate_series(1001, 2000) AS n;
UPDATE pg_class SET reltuples = 200000 WHERE oid = 'events'::regclass;

-- The guide's conversion relies on these names to skip the indexes of a new log.
SELECT test.equal(string_agg(name || ' ' || amname, ', ' ORDER BY name::text),
                  'events_seal_hashtext_idx btree, events_seal_hashtext_idx1 btree, events_seal_person_idx gin') FROM owner_indexes;
SELECT test.holds(n < 700, format('a new log without statistics: %s', n)) FROM erase_from(1) AS n;
ANALYZE events_seal;
SELECT test.holds(n < 700, format('a new log with statistics: %s', n)) FROM erase_from(4) AS n;
SELECT test.equal(count(*), 0, 'hints for a new log') FROM hints;

-- Each seal is either in the B-trees or in the GIN index.
SELECT test.equal(sum(reltuples)::bigint, (SELECT count(personal) FROM events_seal)) FROM pg_class
WHERE relname IN ('events_seal_hashtext_idx', 'events_seal_person_idx');

-- A log of an earlier release keeps its one index, also if its create call is repeated.
SELECT format('DROP INDEX %s', name) FROM owner_indexes \gexec
CREATE INDEX events_seal_person_idx ON events_seal USING gin (jsonb_path_query_array(personal, '$[*].person')) WHERE personal IS NOT NULL;
SELECT create_audit_log('events');
SELECT test.equal(array_agg(amname), '{gin}') FROM owner_indexes;
SELECT test.holds(n < 700, format('an older log: %s', n)) FROM erase_from(7) AS n;
SELECT test.equal(count(*), 0, 'hints for an older log') FROM hints;

-- Without an index, an erasure is slow but complete. The hints create the indexes of a new log.
DROP INDEX events_seal_person_idx;
SELECT test.holds(n > 2000, format('no index: %s', n)) FROM erase_from(10) AS n;
SELECT test.equal(count(*), 3, 'hints without an index') FROM hints;
TABLE hints \gexec
SELECT test.equal(count(*), 0, 'hints after running them') FROM hints;
SELECT test.holds(n < 700, format('a converted log: %s', n)) FROM erase_from(13) AS n;
SELECT test.equal(count(*), 0, 'faults') FROM verify_audit('events');
