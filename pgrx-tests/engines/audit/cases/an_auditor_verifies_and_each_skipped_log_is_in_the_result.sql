-- modules: none
-- A role is the auditor of one of two logs. It tries to verify, export and erase, and to verify
-- again after the option is removed.
SET search_path = public, community_core;
SELECT :'DBNAME' || '_auditor' AS auditor \gset
CREATE ROLE :"auditor";
CREATE SCHEMA books;
CREATE TABLE books.payouts (id int PRIMARY KEY);
CREATE TABLE salaries (id int PRIMARY KEY);
SELECT audit_changes('books.payouts'), audit_changes('salaries');
INSERT INTO books.payouts VALUES (1);
SELECT test.fails($$SELECT set_option('audit_log', 'auditor', 'no such role')$$, '22023');
SELECT set_option('books.audit_log', 'auditor', :'auditor');
SELECT 'books.audit_log'::regclass::oid AS log \gset
GRANT EXECUTE ON FUNCTION erase_audit_actor TO :"auditor";
SET ROLE :"auditor";
SELECT test.equal(array_agg(log || ' ' || fault), '{public.audit_log unreadable}') FROM verify_audit();
SELECT test.fails('SELECT audit_checkpoint()', '42501', 'public.audit_log');
SELECT test.fails($$SELECT erase_audit_actor('7')$$, '42501');
SELECT test.equal(min(detail), NULL) FROM verify_audit(:log, checkpoint => audit_checkpoint(:log));
SELECT test.equal(min(detail), NULL) FROM verify_audit_since(audit_checkpoint(:log));
SELECT test.equal(count(*), 3, 'lines of the export') FROM export_audit(:log);
SELECT test.fails($$SELECT export_audit('audit_log')$$, '42501');
SELECT test.fails(format($$SELECT erase_audit_actor('7', %s)$$, :log), '42501');
RESET ROLE;
SELECT set_option('books.audit_log', 'auditor', NULL);
SET ROLE :"auditor";
SELECT test.fails(format('SELECT verify_audit(%s)', :log), '42501');
RESET ROLE;

-- As the owner of one log, the role erases from that, and the result lists the other.
SET request.jwt.claims = '{"sub": "7"}';
INSERT INTO salaries VALUES (1);
ALTER TABLE public.audit_log OWNER TO :"auditor";
SET ROLE :"auditor";
SELECT test.equal(jsonb_object_agg(log, entries), '{"public.audit_log": 1, "books.audit_log": null}') FROM erase_audit_actor('7');
RESET ROLE;
REASSIGN OWNED BY :"auditor" TO CURRENT_USER;
DROP OWNED BY :"auditor";
DROP ROLE :"auditor";
