-- modules: none
-- A role that cannot write to audit_log points a handmade audit trigger at it, and then alters its
-- own table. Later it owns a table that really is audited, and disables the triggers there.
SET search_path = public, community_core;
CREATE TABLE prices (id int PRIMARY KEY);
SELECT audit_changes('prices');
INSERT INTO prices VALUES (1);
CREATE SCHEMA other AUTHORIZATION authenticated;
GRANT EXECUTE ON FUNCTION audit_record, stop_audit_changes TO authenticated;
CREATE VIEW notes AS SELECT count(*) AS number FROM audit_log_seal WHERE chain = '~notes';
SELECT number AS before FROM notes \gset

SET ROLE authenticated;
CREATE TABLE other.prices (id int PRIMARY KEY);
CREATE TRIGGER audit_record_insert AFTER INSERT ON other.prices
    EXECUTE FUNCTION audit_record('{"schema": "public", "log": "audit_log", "mapping": {"table_name": "table"}}');
SELECT test.fails('ALTER TABLE other.prices DISABLE TRIGGER USER', '42501', 'may not write public.audit_log');
ALTER TABLE other.prices ADD note text;
ALTER TABLE other.prices RENAME TO costs;
SELECT stop_audit_changes('other.costs');
RESET ROLE;
SELECT test.equal(number, :before) FROM notes;

-- An owner who has lost the privilege still leaves a note.
GRANT INSERT ON audit_log TO authenticated;
ALTER TABLE prices OWNER TO authenticated;
REVOKE INSERT ON audit_log FROM authenticated;
SET ROLE authenticated;
ALTER TABLE prices DISABLE TRIGGER USER;
RESET ROLE;
SELECT test.equal(number, :before + 1) FROM notes;
