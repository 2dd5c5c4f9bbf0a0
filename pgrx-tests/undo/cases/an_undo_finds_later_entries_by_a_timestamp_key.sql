-- modules: none
-- The log spells a timestamptz key differently in record_id and in the JSON of a row. An undo must
-- still find the later changes and the erasure of such a row.
CREATE TABLE shifts (at timestamptz PRIMARY KEY, lead_id int, lead_name text, room text);
CREATE TABLE tasks (id int PRIMARY KEY, shift timestamptz REFERENCES shifts);
INSERT INTO shifts VALUES ('2030-01-01 08:00Z', 1, 'Ada', 'A'), ('2030-01-02 08:00Z', 1, 'Ada', 'A');
INSERT INTO tasks VALUES (1, '2030-01-01 08:00Z'), (2, '2030-01-02 08:00Z');
SELECT community_core.audit_tables();

SET community_core.audit_context = 'edit';
UPDATE shifts SET lead_id = 2, room = 'B' WHERE at = '2030-01-01 08:00Z';
SET community_core.audit_context = 'clear';
DELETE FROM tasks;
RESET community_core.audit_context;
UPDATE shifts SET lead_name = 'Bob' WHERE at = '2030-01-01 08:00Z';
DELETE FROM shifts WHERE at = '2030-01-02 08:00Z';
SELECT community_core.erase_audit_record('shifts', '2030-01-02 08:00Z');

SELECT community_core.revert_changes('shifts', context => 'edit', confirm => '{partial}');
SELECT test.equal((SELECT (lead_id, lead_name, room)::text FROM shifts), '(2,Bob,A)', 'both kept columns stay');

SELECT community_core.revert_changes('tasks', context => 'clear', confirm => '{partial}');
SELECT test.equal(ARRAY(SELECT id FROM tasks), '{1}', 'the task of the erased shift is excluded');

-- In this log, the entry of an UPDATE has the key only in record_id.
CREATE TABLE rates (at timestamptz PRIMARY KEY, price int);
CREATE TABLE diffs (id serial PRIMARY KEY, what text, record_id text, tx xid8, old jsonb, new jsonb, created_at timestamptz DEFAULT now());
SELECT community_core.create_audit_log('diffs'), community_core.audit_changes('rates', 'diffs',
    '{"what": "operation", "record_id": "key", "tx": "transaction", "old": "old.changed", "new": "new.changed"}');
INSERT INTO rates VALUES ('2030-01-01 08:00Z', 1);
ALTER TABLE rates ALTER price TYPE numeric USING price * 100;
UPDATE rates SET price = 150;
SELECT test.fails($$SELECT community_core.undo_transaction('rates', '1')$$, '55000', 'price');
