-- release: 0.9.0
-- A DBA has reserved undo_transaction and the extension's schema for chosen roles. Without the grant to
-- pg_database_owner, they look like objects that the update has just created.
REVOKE EXECUTE ON FUNCTION community_core.undo_transaction FROM PUBLIC, anon, authenticated, service_role, pg_database_owner;
REVOKE USAGE ON SCHEMA community_core FROM PUBLIC, anon, pg_database_owner;
ALTER EXTENSION community_core UPDATE;
SELECT test.equal(has_function_privilege('anon', 'community_core.undo_transaction'::regproc, 'EXECUTE'), false, 'the function');
SELECT test.equal(has_schema_privilege('anon', 'community_core', 'USAGE'), false, 'the schema');
\set revoked `pg_dump --schema-only | grep -c '^REVOKE .* community_core.undo_transaction('`
SELECT test.equal(:revoked, 5, 'revocations in a dump');
