-- modules: none
-- The audited table hooks holds json that jsonb cannot represent, and is read and restored. Then
-- UPDATEs move rows of tasks to a partition whose trigger discards one of them.
\ir ../../../undo/undoing.sql
CREATE TABLE hooks (id int PRIMARY KEY, payload json, more json[], state int, fax int);
INSERT INTO hooks VALUES (0, '"\u0000"');
SELECT audit_changes('hooks'), set_option('hooks', 'record', 'changes');
INSERT INTO hooks SELECT id, payload, ARRAY[payload]
FROM unnest(ARRAY['{"a": "\u0000"}', '"\ud83d"', '"\uDE00\ud83d"', '"\ud83d\ude00"', '"\\u0000"', '"\ud83d\\\ude00"']::json[]) WITH ORDINALITY v (payload, id);
SELECT test.equal(count(*), 7, 'rows at the present time') FROM audit_table_at('hooks', now());
SELECT test.equal(count(*), 0, 'live rows read as their entries') FROM verify_recording('hooks');
SELECT undo() \gexec
UPDATE hooks SET state = 1;
SELECT format('SELECT community_core.audit_row_at(%L, %L, %L)', 'hooks', 0, clock_timestamp()) AS past \gset
ALTER TABLE hooks DROP fax;
\set said `psql -XAtqc :'past' 2>&1`
SELECT test.holds(:'said' ~ 'WARNING[^\n]*"fax".*"state": 1', :'said');
SELECT test.equal(restore_row('hooks', '0', last_entry(), before => true) -> 'state', 'null');
SELECT test.equal(array_agg(payload::text), ARRAY['"\u0000"']) FROM hooks;

CREATE TABLE tasks (id int, done boolean, PRIMARY KEY (id, done)) PARTITION BY LIST (done);
CREATE TABLE open_tasks PARTITION OF tasks FOR VALUES IN (false);
CREATE TABLE done_tasks PARTITION OF tasks FOR VALUES IN (true);
CREATE FUNCTION discard() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
CREATE TRIGGER discard BEFORE INSERT ON done_tasks FOR EACH ROW WHEN (NEW.id = 1) EXECUTE FUNCTION discard();
SELECT audit_changes('tasks');
INSERT INTO tasks SELECT generate_series(1, 3), false;
SELECT test.fails('UPDATE tasks SET done = true WHERE id <= ' || last, '0A000', 'discards a row') FROM generate_series(1, 3) last;
UPDATE tasks SET done = true WHERE id > 1;
SELECT undo() \gexec
SELECT test.equal(count(*), 3, 'other moves are undone') FROM open_tasks;
