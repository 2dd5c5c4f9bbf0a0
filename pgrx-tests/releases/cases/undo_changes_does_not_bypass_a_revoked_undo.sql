-- release: 0.7.0
REVOKE EXECUTE ON FUNCTION community_core.undo_transaction FROM PUBLIC, anon;
ALTER EXTENSION community_core UPDATE;
SELECT test.equal(array_agg(role), '{authenticated,pg_database_owner}')
FROM unnest('{public,anon,authenticated,pg_database_owner}'::text[]) AS role
WHERE has_function_privilege(role, 'community_core.undo_changes'::regproc, 'EXECUTE');
\set revoked `pg_dump --schema-only | grep -c '^REVOKE .* community_core.undo_changes('`
SELECT test.equal(:revoked, 2, 'a dump carries the revocation');
