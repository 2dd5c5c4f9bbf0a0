-- Audited writes, and the readers of a log and of the past.
SET community_core.side_schema = 'side';
CREATE TABLE notes (id int PRIMARY KEY, body text);
CREATE TABLE moments (name text, at timestamptz);
SELECT community_core.audit_tables('{notes}');
-- The reference of audit_feed asks for this index if an actor is rare.
CREATE INDEX ON side.audit_log (actor_id, id);
-- data
INSERT INTO notes SELECT n, 'first' FROM generate_series(1, <n>) n;
-- operations
first: INSERT INTO moments VALUES ('inserted', clock_timestamp())
first: SET LOCAL request.jwt.claims = '{"sub": "1"}'; UPDATE notes SET body = 'second'
first: INSERT INTO moments VALUES ('updated', clock_timestamp())
first: SET LOCAL request.jwt.claims = '{"sub": "2"}'; SET LOCAL community_core.audit_context = 'edit'; UPDATE notes SET body = 'third' WHERE id = 9
one: SELECT community_core.audit_feed('notes', since => (SELECT at FROM moments WHERE name = 'updated'))
one: INSERT INTO notes VALUES (-<i>)
one: UPDATE notes SET body = 'new' WHERE id = <i>
one: DELETE FROM notes WHERE id = <i>
one: SELECT community_core.audit_history('notes', '<i>')
one: SELECT community_core.audit_feed('notes')
one: SELECT community_core.audit_feed('notes', actor => '2')
one: SELECT community_core.audit_feed('notes', context => 'edit')
one: SELECT community_core.audit_row_at('notes', '<i>', (SELECT at FROM moments WHERE name = 'inserted'))
one: SELECT community_core.erase_audit_record('notes', '<i>')
one: SELECT community_core.audit_checkpoint()
one: SELECT community_core.export_audit_since('side.audit_log', community_core.audit_checkpoint())
all: UPDATE notes SET body = 'bulk <i>' WHERE id % 4 = 0
all: SELECT community_core.audit_table_at('notes', (SELECT at FROM moments WHERE name = 'inserted'))
all: SELECT community_core.verify_recording('notes')
all: SELECT community_core.verify_audit()
all: SELECT community_core.export_audit('side.audit_log')
all: SELECT community_core.erase_audit_actor('<i>')
all: SELECT community_core.audit_tables('{notes}')
all: CALL community_core.maintain()
all: SELECT community_core.status()
