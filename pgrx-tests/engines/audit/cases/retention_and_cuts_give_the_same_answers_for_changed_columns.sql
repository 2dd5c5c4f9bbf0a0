-- modules: none
-- slow
-- Two identical tables are audited, one with whole rows and one with changed columns only. Their
-- histories are compared after the same writes, retention policies and pruning.
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TABLE whole (id int PRIMARY KEY, address text, hits int, seen_at timestamptz, left_at timestamptz);
CREATE TABLE slim (LIKE whole INCLUDING ALL);
SELECT audit_changes(t, erasable => true), create_retention_policy(t, 'left_at', '30 days', 'delete'),
       create_retention_policy(t, 'seen_at', '30 days', action => 'null', columns => '["address"]')
FROM unnest('{whole, slim}'::regclass[]) t;
SELECT set_option('whole', 'erase_log', 'on'), set_option('slim', 'erase_log', 'on');
SELECT set_option('slim', 'record', 'changes'), set_option('audit_log', 'keep', '1 microsecond');
CREATE TABLE moments (at timestamptz);
CREATE PROCEDURE on_both(statement text) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format(statement, 'whole') || ';' || format(statement, 'slim');
    INSERT INTO moments VALUES (clock_timestamp());
END $$;
CREATE FUNCTION answers(t regclass) RETURNS SETOF text LANGUAGE sql AS $$
    SELECT concat_ws(' ', at, n, audit_row_at(t, n::text, at)) FROM moments, generate_series(1, 5) n
    UNION ALL SELECT concat_ws(' ', at, r) FROM moments, audit_table_at(t, at) r
    UNION ALL SELECT concat_ws(' ', n, operation, changed_columns) FROM generate_series(1, 5) n, audit_history(t, n::text)
    UNION ALL SELECT key FROM verify_recording(t) $$;
CREATE VIEW differences AS
SELECT string_agg(coalesce('whole ' || w, 'slim ' || s), E'\n') FROM answers('whole') w FULL JOIN answers('slim') s ON w = s
WHERE w IS NULL OR s IS NULL;

CALL on_both($$INSERT INTO %I VALUES (1, 'private', 0, '2020-01-01', NULL), (2, 'private', 0, NULL, '2020-01-01'),
                                    (3, 'kept', 0, NULL, NULL), (4, 'kept', 0, NULL, NULL)$$);
CALL on_both($$UPDATE %I SET address = address || '!'$$);
CALL on_both('UPDATE %I SET hits = 1');
CALL apply_retention();
CALL on_both('UPDATE %I SET hits = 2');
SELECT test.equal(count(*), 0, 'retention leaves no removed value in the log') FROM audit_log l WHERE l::text ~ 'private';
SELECT test.equal((TABLE differences), NULL, 'after retention');

SELECT max(id) AS lost FROM audit_log \gset
SELECT clock_timestamp() AS border \gset
CALL cut_audit_log('audit_log', :'border');
TRUNCATE moments;
CALL on_both('UPDATE %I SET hits = 3');
CALL on_both($$INSERT INTO %I VALUES (5, 'new', 0)$$);
CALL on_both($$UPDATE %I SET address = 'moved'$$);
CALL on_both('DELETE FROM %I WHERE id = 4');
SELECT test.equal((TABLE differences), NULL, 'after a cut took the INSERT');
SELECT test.equal(audit_row_at('slim', '3', min(at)), '{"id": 3, "hits": 3, "address": "kept!", "left_at": null, "seen_at": null}') FROM moments;
GRANT SELECT ON audit_log TO authenticated;
SET ROLE authenticated;
SELECT test.fails($$SELECT audit_row_at('slim', '3', now())$$, '55000', 'only some columns');
RESET ROLE;

SELECT test.fails(format('SELECT undo_transaction(%L, %L)', 'slim', :lost), '55000', 'cut');
SELECT test.equal(count(*), 2, 'a transaction after the cut is undone') FROM undo_transaction('slim', (SELECT max(id)::text FROM audit_log));
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();
