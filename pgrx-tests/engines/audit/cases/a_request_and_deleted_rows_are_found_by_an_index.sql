-- modules: none
-- slow
SET search_path = public, community_core;
SET community_core.side_schema = 'Odd side';
CREATE TABLE parcels (id int PRIMARY KEY, grams int);
SELECT audit_tables();
\set log '"Odd side".audit_log'
ALTER TABLE :log SET (autovacuum_enabled = off);
INSERT INTO parcels VALUES (-1), (0);
DELETE FROM parcels WHERE id = -1;
CREATE TABLE contexts AS
SELECT * FROM (VALUES (1, 'request 1'), (2, repeat('ä', 500)), (3, repeat('ä', 500) || 'a'),
                      (4, (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 300) n))) c (number, context);
SELECT format('SET community_core.audit_context = %L; UPDATE parcels SET grams = %s', context, number) FROM contexts \gexec
SET community_core.audit_context = 'import';
INSERT INTO parcels SELECT generate_series(1, 1500);
ANALYZE :log;
SELECT test.equal((SELECT changes #>> '{grams,1}' FROM audit_feed(:'log', context => c.context)), number::text,
                  'a context of any length is written and found')
FROM contexts c;

CREATE VIEW rows_read AS SELECT seq_tup_read + idx_tup_fetch AS n FROM pg_stat_xact_user_tables WHERE relname = 'audit_log';
CREATE PROCEDURE reads_few_entries(log regclass) LANGUAGE plpgsql AS $$
DECLARE
    before CONSTANT bigint := (TABLE rows_read);
BEGIN
    PERFORM test.equal(count(*), 1) FROM audit_feed(log, context => 'request 1', page_size => NULL);
    PERFORM test.equal(count(*), 1) FROM audit_feed('parcels', context => repeat('ä', 500));
    PERFORM test.equal(array_agg(key), '{-1}') FROM audit_feed('parcels', operation => 'DELETE');
    PERFORM test.equal(array_agg(key), '{-1}') FROM audit_feed(log, operation => 'DELETE');
    PERFORM test.fails(format('SELECT revert_changes(%L, context => ''unknown'')', log), '22023', 'unknown');
    PERFORM test.holds(n - before < 50, format('read %s entries', n - before)) FROM rows_read;
END $$;
CALL reads_few_entries(:'log');

-- Each page of a large context reads only its own entries, whether or not the statistics know the context.
SET community_core.audit_context = 'second import';
INSERT INTO parcels SELECT generate_series(2001, 2000 + test.short_or_long(1500, 50000));
BEGIN;
SELECT n AS before FROM rows_read \gset
SELECT test.equal(count(*), 80) FROM (VALUES ('import', NULL), ('import', '900'), ('second import', NULL), ('second import', '2900')) p (name, entry),
                                     audit_feed(:'log', context => p.name, before => p.entry, page_size => 20);
SELECT test.holds(n - :before < 200, format('read %s entries', n - :before)) FROM rows_read;
COMMIT;

CREATE TABLE colliding AS SELECT unnest(contexts) AS context
FROM (SELECT array_agg(n::text) FROM generate_series(1, 200000) n GROUP BY hashtext(n::text) HAVING count(*) = 2 LIMIT 1) c (contexts);
SELECT format('SET community_core.audit_context = %1$L; UPDATE parcels SET grams = %1$s WHERE id = 0', context) FROM colliding \gexec
SELECT test.equal(array_agg(f.context = c.context), '{t,t}', 'contexts with one hash stay apart')
FROM colliding c, audit_feed(:'log', context => c.context) f;

CREATE VIEW context_offers AS SELECT FROM status() WHERE check_name = 'index' AND object ~ 'contexts';
BEGIN;
UPDATE pg_class SET reltuples = 200000 WHERE oid = :'log'::regclass;
SELECT test.equal(count(*), 0) FROM context_offers;
ALTER TABLE :log ENABLE ROW LEVEL SECURITY;
SELECT test.equal(count(*), 1, 'a reader under a policy cannot use the hash') FROM context_offers;
ROLLBACK;

-- An older log has neither index.
DROP INDEX "Odd side".audit_log_hashtext_id_idx, "Odd side".audit_log_table_name_id_idx;
CREATE INDEX ON :log (happened_at);
CREATE VIEW offers AS SELECT object, hint FROM status() WHERE check_name = 'index';
SELECT test.equal(count(*), 0, 'a small log needs none') FROM offers;
CREATE TABLE remarks (name text PRIMARY KEY, table_name text, context text);
SELECT create_audit_log('remarks');
UPDATE pg_class SET reltuples = 200000 WHERE oid IN (:'log'::regclass, 'remarks'::regclass);
SELECT test.equal(array_agg(object ORDER BY object), ARRAY[:'log' || ' contexts', :'log' || ' deletions']) FROM offers;
SELECT hint FROM offers \gexec
CALL reads_few_entries(:'log');
UPDATE pg_class SET reltuples = 200000 WHERE oid = :'log'::regclass;
SELECT test.equal(count(*), 0, 'the hints end the warnings') FROM offers;
