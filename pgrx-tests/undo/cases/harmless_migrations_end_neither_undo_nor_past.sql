-- modules: none
-- slow
\ir ../undoing.sql
CREATE TABLE albums (id int PRIMARY KEY, price numeric(6, 2), data json, plays int, tags varchar(5)[], at timestamp(3)) PARTITION BY LIST (id);
CREATE TABLE one PARTITION OF albums FOR VALUES IN (1);
CREATE TABLE two PARTITION OF albums FOR VALUES IN (2);
SELECT audit_changes('albums');
INSERT INTO albums VALUES (1, 9.5, '{"a": 1}', 3, '{x}', '2020-01-01'), (2, 1, '1', 1, '{}', NULL);
SELECT format('SELECT count(*) FROM audit_table_at(%L, %L)', 'albums', clock_timestamp()) AS past \gset
DELETE FROM two;
DELETE FROM albums;
SELECT undo() \gset
ALTER TABLE albums ALTER price TYPE numeric(12, 2), ALTER data TYPE jsonb USING data::jsonb, ALTER plays TYPE numeric,
                   ALTER tags TYPE text[], ALTER at TYPE timestamp(6);
ALTER TABLE albums ADD private boolean DEFAULT true, ADD rank int NOT NULL DEFAULT 4, ADD later int;
ALTER TABLE albums ALTER private SET DEFAULT false, ALTER rank DROP DEFAULT, ALTER later SET DEFAULT 8;
CREATE TABLE three (LIKE albums);
ALTER TABLE albums ATTACH PARTITION three FOR VALUES IN (3);
ALTER TABLE albums DETACH PARTITION two;
DROP TABLE two;
:undo;
SELECT test.equal(string_agg(concat_ws(' ', price, data, plays, private, rank, later), ''), '9.50 {"a": 1} 3 t 4 8') FROM albums;
SELECT test.equal((:past), 2), test.equal(count(*), 0) FROM verify_recording('albums');

ALTER TABLE albums ALTER price TYPE numeric(13, 3);
SELECT test.fails(:'past', '55000', 'converted');
INSERT INTO albums (id, rank) VALUES (3, 0);
SELECT format('SELECT audit_table_at(%L, %L)', 'albums', clock_timestamp()) AS past \gset
TRUNCATE three;
ALTER TABLE three RENAME TO emptied;
ALTER TABLE albums DETACH PARTITION emptied;
SELECT test.fails(:'past', '55000', 'left the table');

DELETE FROM albums;
ALTER TABLE albums ADD code uuid NOT NULL;
SELECT test.fails(undo(), '23502', '"code".*restore_row');
