-- modules: none
-- audit_tables finds tables whose names suggest tokens or a cache. Then it audits a second schema,
-- whose table references the first but gets a separate log.
SET search_path = public, community_core;
CREATE TABLE agents (id int PRIMARY KEY);
CREATE TABLE cache_item (id int PRIMARY KEY);
CREATE TABLE cachets (id int PRIMARY KEY, agent int REFERENCES agents);
CREATE TABLE "EmailVerifications" (id int PRIMARY KEY);
SELECT test.equal(array_agg(table_name), ARRAY['public."EmailVerifications"', 'public.cache_item']) FROM audit_tables() WHERE NOT recorded AND note = 'looks secret';
SELECT test.equal(note, NULL) FROM audit_tables('{agents}');

CREATE SCHEMA sales CREATE TABLE quotas (id int PRIMARY KEY, agent int REFERENCES public.agents);
SELECT test.holds(note ~ 'public_audit.audit_log') FROM audit_tables(schema => 'sales');
SELECT test.holds(note ~ 'sales_audit.audit_log') FROM audit_tables('{agents}');
SELECT audit_changes('sales.quotas', 'public_audit.audit_log');
SELECT test.equal(note, NULL) FROM audit_tables(schema => 'sales');
