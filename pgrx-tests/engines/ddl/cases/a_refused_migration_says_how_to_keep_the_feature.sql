-- modules: none
-- An audited table gets a new owner, who cannot use the schema of its log.
\ir ../session.sql
CREATE TABLE parcels (id int PRIMARY KEY, town text, sent date);
SELECT count(*) FROM community_core.audit_tables('{parcels}');
\set handover 'ALTER TABLE parcels OWNER TO anon; ALTER TABLE public_audit.audit_log OWNER TO anon;'
SELECT test.is_refused('ALTER TABLE parcels OWNER TO anon', 'Give both tables the same owner.*stop_audit_changes');
SELECT test.is_refused(:'handover',
    'lacks USAGE on schema public_audit Run GRANT USAGE ON SCHEMA public_audit TO anon\..*stop_audit_changes');
SELECT test.commits(:'handover' || 'GRANT USAGE ON SCHEMA public_audit TO anon');
SET ROLE anon;
INSERT INTO parcels VALUES (1);
SELECT test.equal(count(*), 1, 'entries') FROM public_audit.audit_log;
RESET ROLE;

-- The hint for a misspelled argument does not apply to a dropped column.
CREATE TABLE friends (a int, b int);
SELECT community_core.create_canonical_pair('friends', 'a', 'b');
SELECT test.is_refused('ALTER TABLE friends DROP a', 'does not exist Run this before the migration');
