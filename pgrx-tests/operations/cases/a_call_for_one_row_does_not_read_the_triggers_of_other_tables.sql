-- modules: none
-- slow
-- An undo, an export and an erasure each concern one person. Once a connection has read the schema,
-- they read no more rows of pg_trigger beside 60 unrelated audited tables than without.
SET search_path = public, community_core;
CREATE TABLE members (id int PRIMARY KEY, name text);
CREATE TABLE orders (id int PRIMARY KEY, member_id int NOT NULL REFERENCES members ON DELETE CASCADE, cents int);
SELECT audit_tables();
SELECT count(*) FROM declare_people('members');
SELECT set_option('members', 'is_actor', 'off');
INSERT INTO members VALUES (1, 'Ada');
INSERT INTO orders VALUES (1, 1, 100);
SET community_core.audit_context = 'mistake';
UPDATE orders SET cents = 0;
RESET community_core.audit_context;

-- Takes the least of several runs, because the DDL of another session can discard the caches.
CREATE FUNCTION triggers_read(statement text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    count_rows CONSTANT text := $sql$
        SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relname ^@ 'pg_trigger'$sql$;
    before bigint;
    after bigint;
    fewest bigint;
BEGIN
    FOR run IN 1..5 LOOP
        EXECUTE count_rows INTO before;
        BEGIN
            EXECUTE statement;
            SET CONSTRAINTS ALL IMMEDIATE;
            RAISE SQLSTATE 'ROLLB';
        EXCEPTION WHEN SQLSTATE 'ROLLB' THEN
        END;
        EXECUTE count_rows INTO after;
        fewest := least(fewest, after - before);
    END LOOP;
    RETURN fewest;
END $$;
CREATE TABLE calls (statement text, alone bigint);
INSERT INTO calls SELECT statement, triggers_read(statement) FROM (VALUES
    ($$SELECT count(*) FROM revert_changes('orders', context => 'mistake')$$),
    ($$SELECT count(*) FROM export_person_of('members', '1')$$),
    ($$SELECT count(*) FROM erase_person('members', '1')$$)) AS listed (statement);

SELECT format('CREATE TABLE unrelated_%s (id int PRIMARY KEY)', n) FROM generate_series(1, 60) n \gexec
SELECT audit_tables();
SELECT test.holds(beside < alone + 60, format('%s reads %s rows instead of %s', statement, beside, alone))
FROM calls, triggers_read(statement) AS beside;

-- The next call sees a migration, and then its rollback.
BEGIN;
CREATE TABLE addresses (id int PRIMARY KEY, member_id int NOT NULL REFERENCES members ON DELETE CASCADE);
SELECT declare_rows('addresses', 'member_id', 'own');
INSERT INTO addresses VALUES (1, 1);
SELECT test.equal(count(*), 3, 'exported rows with the new table') FROM export_person_of('members', '1');
ROLLBACK;
SELECT test.equal(count(*), 2, 'exported rows after the rollback') FROM export_person_of('members', '1');
