-- modules: none
-- slow
SELECT current_database() || '_group' AS "group", current_database() || '_member' AS member, current_database() || '_backup' AS backup \gset
CREATE ROLE :"backup" BYPASSRLS;
CREATE ROLE :"group" BYPASSRLS;
CREATE ROLE :"member" IN ROLE :"group";
\ir ../warnings.sql
CREATE TABLE invoices (id int PRIMARY KEY, tenant int);
SELECT audit_tables();
GRANT SELECT ON public_audit.audit_log TO authenticated, :"backup";
ALTER TABLE invoices ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON invoices USING (tenant = 1);
SELECT set_option('public_audit.audit_log', 'accepted', :'owner');
SELECT test.equal(test.warned(), NULL, 'no role may use the schema');
GRANT USAGE ON SCHEMA public_audit TO PUBLIC;
CREATE VIEW readers AS SELECT array_agg(split_part(object, ' ', 2) ORDER BY object) AS roles FROM test.warnings;
SELECT hint FROM test.warnings \gexec
SELECT test.equal(test.warned(), 'warn audit_reader public_audit.audit_log authenticated');

CREATE POLICY everything ON invoices FOR SELECT TO authenticated USING (true);
SELECT test.equal(roles, NULL, 'the role reads all rows anyway') FROM readers;
CREATE POLICY narrow ON invoices AS RESTRICTIVE USING (tenant = 1);
GRANT SELECT (new_data) ON public_audit.audit_log TO :"group";
SELECT test.holds(roles @> ARRAY['authenticated', :'group'] AND cardinality(roles) = 2, 'a member does not inherit BYPASSRLS') FROM readers;
SELECT test.offered(hint, 'accepted') FROM test.warnings \gexec
SELECT test.equal(roles, NULL) FROM readers;

GRANT SELECT ON public_audit.audit_log TO PUBLIC;
SELECT test.equal(roles, '{public}') FROM readers;
BEGIN;
SELECT test.offered(hint, 'accepted') FROM test.warnings \gexec
SELECT test.equal(roles, NULL) FROM readers;
ROLLBACK;
CREATE POLICY nothing ON public_audit.audit_log USING (false);
SELECT test.equal(roles, '{public}', 'a policy alone limits no role') FROM readers;
SELECT test.offered(hint, 'ENABLE') FROM test.warnings \gexec
SELECT test.equal(roles, NULL) FROM readers;
