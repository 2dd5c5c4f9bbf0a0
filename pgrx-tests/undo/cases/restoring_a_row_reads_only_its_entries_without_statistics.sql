-- modules: none
-- slow
-- The log has never been analyzed. It has 2,000 entries of the table, and as many of a table without a primary key.
SET search_path = public, community_core;
CREATE TABLE albums (id int PRIMARY KEY, title text);
CREATE TABLE taggings (album int);
SELECT audit_tables(tables => '{albums, taggings}');
ALTER TABLE public_audit.audit_log SET (autovacuum_enabled = off);
INSERT INTO albums SELECT generate_series(1, 2000), 'Album';
INSERT INTO taggings SELECT id FROM albums;
UPDATE albums SET id = 0 WHERE id = 2;
UPDATE albums SET title = 'Wrong' WHERE id < 2;
SELECT max(id) FILTER (WHERE record_id = '1') AS plain, max(id) FILTER (WHERE record_id = '0') AS moved FROM public_audit.audit_log \gset
CREATE VIEW entries_read AS
SELECT seq_tup_read + (SELECT sum(pg_stat_get_xact_tuples_returned(indexrelid)) FROM pg_index WHERE indrelid = relid) AS entries
FROM pg_stat_xact_all_tables WHERE relname = 'audit_log';

BEGIN;
TABLE entries_read \gset
SELECT test.equal(restore_row('albums', '1', :'plain', before => true) ->> 'title', 'Album');
SELECT test.equal(restore_row('albums', '0', :'moved', before => true) ->> 'title', 'Album');
SELECT test.holds(entries - :entries < 200, format('%s entries were read', entries - :entries)) FROM entries_read;
COMMIT;
