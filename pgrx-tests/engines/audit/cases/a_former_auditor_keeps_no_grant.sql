-- modules: none
-- A role is the auditor of two logs. Auditors are then replaced, unset or lose their log, and their
-- roles are dropped, which a remaining grant would prevent.
SET search_path = public, community_core;
SELECT :'DBNAME' || '_first' AS first, :'DBNAME' || '_second' AS second \gset
CREATE ROLE :"first";
CREATE ROLE :"second" IN ROLE :"first";
CREATE TABLE a (id int PRIMARY KEY);
CREATE TABLE b (id int PRIMARY KEY);
SELECT create_audit_log(log), set_option(log, 'auditor', :'first') FROM unnest('{a,b}'::regclass[]) AS log;
SELECT set_option('a', 'auditor', :'second');
SELECT test.holds(has_function_privilege(:'first', 'verify_audit_since(text)', 'EXECUTE'), 'the role still audits b');
SELECT drop_audit_log('b');
DROP ROLE :"first";
SET ROLE :"second";
SELECT test.equal(count(*), 0, 'a member has grants of its own') FROM verify_audit('a');
RESET ROLE;
SELECT set_option('a', 'auditor', NULL);
DROP ROLE :"second";

SELECT set_option('a', 'auditor', 'authenticated');
SELECT set_option('a', 'auditor', NULL);
SELECT test.holds(NOT has_function_privilege('authenticated', 'verify_audit_since(text)', 'EXECUTE'), 'revoked');
SELECT test.holds(has_schema_privilege('authenticated', 'community_core', 'USAGE'), 'its other functions need the schema');
