-- The view test.late_locks lists the strong locks that this transaction took after it began to migrate the first module.
CREATE VIEW test.strong_locks AS
SELECT relation, max(array_position('{ShareUpdateExclusiveLock, ShareLock, ShareRowExclusiveLock, ExclusiveLock, AccessExclusiveLock}', mode)) AS strength
FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'relation' AND mode !~ '^(AccessShare|Row)' GROUP BY relation;
CREATE TABLE test.first_locks (relation oid, strength int);
CREATE TABLE test.relations AS
SELECT oid FROM pg_class WHERE relkind IN ('r', 'p', 'v') AND relnamespace::regnamespace::text !~ '^(pg_|test$|community_)';
CREATE FUNCTION test.note_locks() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
    INSERT INTO test.first_locks SELECT * FROM (TABLE test.strong_locks UNION ALL VALUES (0::oid, 0)) l WHERE NOT EXISTS (TABLE test.first_locks);
    RETURN NULL;
END
$$;
CREATE TRIGGER note_locks AFTER UPDATE ON community_state.module FOR EACH ROW EXECUTE FUNCTION test.note_locks();
CREATE VIEW test.late_locks AS
SELECT string_agg(l.relation::regclass || ' ' || l.strength, ', ') AS names
FROM test.strong_locks l JOIN test.relations r ON r.oid = l.relation LEFT JOIN test.first_locks f USING (relation)
WHERE l.strength > coalesce(f.strength, 0);
