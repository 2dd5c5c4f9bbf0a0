-- modules: none
-- slow
SET search_path = public, community_core;
\ir ../../ddl/session.sql
CREATE TABLE wallets (id int PRIMARY KEY, cents int);
SELECT audit_changes('wallets');
CREATE PROCEDURE overlap(connection text, isolation text, first int) LANGUAGE plpgsql AS $$
BEGIN
    FOR n IN first..first + 7 LOOP
        PERFORM test.dblink_connect(n::text, connection);
        PERFORM test.dblink_exec(n::text, format('BEGIN ISOLATION LEVEL %s; INSERT INTO wallets VALUES (%s, 0)', isolation, n));
    END LOOP;
    FOR n IN first..first + 7 LOOP
        PERFORM test.equal(test.dblink_exec(n::text, 'COMMIT'), 'COMMIT'), test.dblink_disconnect(n::text);
    END LOOP;
END $$;
CALL overlap(:'connection', 'SERIALIZABLE', 10);
CALL overlap(:'connection', 'REPEATABLE READ', 20);
SELECT set_option('audit_log', 'lanes', '4');
CALL overlap(:'connection', 'SERIALIZABLE', 30);
SELECT test.equal(entries, 24) FROM audit_logs();
SELECT test.equal(min(detail), NULL) FROM verify_audit();
