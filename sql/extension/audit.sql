-- The comments of the audit engine's functions.

COMMENT ON FUNCTION create_audit_log(regclass, text[], text[]) IS
'Makes a table an audit log: its entries cannot be changed, and each is sealed into a hash chain before its transaction commits. log: of the caller''s, with a primary key of one uuid, integer or text column; chain_by: columns whose values each have a chain; erasable: nullable columns that erase_audit_subject may empty, each belonging to the person whose uuid precedes it, or column.key for ids in a document. NULL for either keeps what the log has. Calling it again repairs the log and seals no entry. Volatile. Errors: 22004, 42501, 42703, 42804, 42P16, 55000. Example: SELECT community_core.create_audit_log(''staff_actions'', erasable => ''{actor_id,ip_address}'')';
COMMENT ON FUNCTION audit_changes(regclass, regclass, jsonb, text[], boolean) IS
'Records INSERT, UPDATE, DELETE and TRUNCATE of a table in an audit log, one entry for each row that changed. target: of the caller''s; log: made by create_audit_log, NULL: the present one, or else audit_log in the table''s schema, which is created; mapping: an object of log columns and what fills them (operation, table, schema, old, new, old.changed, new.changed, user, role, key, old.key, transaction, context, row.<column>, default.<text>), NULL: by the usual names; exclude: columns that never reach the log; erasable: lets erase_audit_record erase one row''s entries, NULL keeps the setting. Volatile. Errors: 22004, 22023, 42501, 42703, 55000. Example: SELECT community_core.audit_changes(''customers'', ''audit_logs'', exclude => ''{password_hash}'')';
COMMENT ON FUNCTION verify_audit(regclass, text, text) IS
'Returns one row for each fault of a log, and none if it is intact. log: of the caller''s, NULL: all of them; chain: its name, NULL: every one; checkpoint: a text of audit_checkpoint that the log must continue. Result: log, chain, number and primary key of the entry, kind of the fault, a sentence about it. Stable; takes no transaction id. Errors: 22023, 42501, 55000. Example: SELECT * FROM community_core.verify_audit()';
COMMENT ON FUNCTION audit_checkpoint(regclass) IS
'Returns the present end of each chain, a line of JSON with log, chain, size and hash. Store it outside the database, and pass it to verify_audit later. log: of the caller''s, NULL: all of them. Stable. Errors: 42501, 55000. Example: SELECT community_core.audit_checkpoint()';
COMMENT ON FUNCTION erase_audit_subject(uuid) IS
'Erases a person from every audit log of the caller''s and seals an order that says so; the chains still verify. person: the uuid, NULL: nothing happens. Result: each log with entries about the person, and their number. Volatile. Example: SELECT * FROM community_core.erase_audit_subject(''11111111-1111-4111-8111-111111111111'')';
COMMENT ON FUNCTION seal_audit(regclass) IS
'Seals the entries that verify_audit reports as unsealed, as the latest of their chains. Check them first. log: of the caller''s. Returns their number. Volatile. Errors: 22004, 42501, 55000. Example: SELECT community_core.seal_audit(''staff_actions'')';
COMMENT ON FUNCTION audit_logs() IS
'Lists the audit logs that the caller owns: name, number of chains and of sealed entries, and what weakens the protection of the log (NULL: nothing). Stable. Example: SELECT * FROM community_core.audit_logs()';
COMMENT ON FUNCTION export_audit(regclass, text, bigint) IS
'Exports an audit log as JSON Lines, for review outside the database with examples/verify_export. log: of the caller''s; chain: its name, NULL: every one; since: only entries with a higher number. Stable. Errors: 22004, 22023, 42501, 55000. Example: SELECT community_core.export_audit(''staff_actions'')';
COMMENT ON FUNCTION audit_append() IS
'Trigger AFTER INSERT on an audit log: has the new entries sealed before the transaction commits. Made by create_audit_log.';
COMMENT ON FUNCTION audit_append_only() IS
'Trigger on an audit log: refuses UPDATE, DELETE and TRUNCATE (42501). Made by create_audit_log.';
COMMENT ON FUNCTION audit_protect() IS
'Trigger on the side tables of an audit log: refuses UPDATE, DELETE and TRUNCATE (42501). Made by create_audit_log.';
COMMENT ON FUNCTION audit_time() IS
'Trigger BEFORE INSERT on an audit log: gives an entry with an invented time the time of the transaction. Made by create_audit_log.';
COMMENT ON FUNCTION audit_erase_person() IS
'Trigger AFTER DELETE on auth.users: erases the person from every audit log of the database, with the rights of its owner. Made by create_audit_log.';
COMMENT ON FUNCTION audit_record() IS
'Trigger on a table: writes its changes into an audit log. Made by audit_changes.';
COMMENT ON FUNCTION stop_audit_changes(regclass) IS
'Ends the recording of a table and seals a note of it into the log. The entries stay. target: of the caller''s. Volatile. Errors: 22004, 22023, 42501. Example: SELECT community_core.stop_audit_changes(''customers'')';
COMMENT ON FUNCTION drop_audit_log(regclass) IS
'Makes an audit log an ordinary table again. Rows and seals stay, and a later create_audit_log continues the chains. log: of the caller''s, without recordings. Volatile. Errors: 22004, 2BP01, 42501, 55000. Example: SELECT community_core.drop_audit_log(''staff_actions'')';
COMMENT ON FUNCTION seal_audit_shape(regclass) IS
'Seals the columns of a log that were added under release 0.2.0, or while the event triggers were off. log: of the caller''s, NULL: all of them. Volatile. Errors: 42501, 55000. Example: SELECT community_core.seal_audit_shape()';
COMMENT ON FUNCTION audit_before_ddl(regclass) IS
'Remembers a log or a recorded table before DDL. For the event triggers. target: of the caller''s. Volatile. Errors: 42501. Example: SELECT community_core.audit_before_ddl(''staff_actions'')';
COMMENT ON FUNCTION audit_after_ddl(regclass) IS
'Seals what has changed since audit_before_ddl, or refuses it. For the event triggers. target: of the caller''s. Volatile. Errors: 0A000, 42501. Example: SELECT community_core.audit_after_ddl(''staff_actions'')';
COMMENT ON FUNCTION erase_audit_actor(text, regclass) IS
'As erase_audit_subject, for a person whose id is a number or a text. actor: the id; log: of the caller''s, NULL: all of them. Result: each log with entries about the person, and their number. Volatile. Errors: 22004, 42501, 55000. Example: SELECT * FROM community_core.erase_audit_actor(''7'')';
COMMENT ON FUNCTION audit_history(regclass, text, regclass) IS
'Lists the recorded changes of one row with time, actor and changed columns, the oldest first. Obeys the log''s grants and policies. target: a recorded table; key: the row''s primary key as text, a JSON array for several columns; log: needed only after the recording has ended. Stable. Errors: 22004, 22023, 42501. Example: SELECT * FROM community_core.audit_history(''customers'', ''42'')';
COMMENT ON FUNCTION audit_row_at(regclass, text, timestamptz, regclass) IS
'Returns the recorded columns of a row as they were at a time, or NULL if the log shows the caller no such row. target, key, log: as for audit_history; at: the time. Stable. Errors: 22004, 22023, 42501. Example: SELECT community_core.audit_row_at(''customers'', ''42'', now())';
COMMENT ON FUNCTION erase_audit_record(regclass, text, regclass) IS
'Erases the values of one row from its entries and seals an order that says so. For the log''s owner. target, key, log: as for audit_history. Result: the number of entries erased, and of those kept because they were sealed without the option erasable. Volatile. Errors: 22004, 22023, 42501. Example: SELECT * FROM community_core.erase_audit_record(''customers'', ''42'')';
