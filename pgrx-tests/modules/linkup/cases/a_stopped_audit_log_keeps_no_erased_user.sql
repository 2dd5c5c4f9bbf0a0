-- modules: linkup
-- slow
-- The application has audited users in one log, and then in another. Users 1 to 3 are erased after each stop.
\ir ../../../support/consequences/linkup.sql
SELECT community_core.audit_tables('{users, profiles}', schema => 'linkup');
UPDATE users SET last_name = 'Secret' || right(id::text, 1);
INSERT INTO profiles (user_id, preferences) SELECT id, jsonb_build_object('note', last_name) FROM users;
SELECT community_core.stop_audit_changes('users'), community_core.stop_audit_changes('profiles');
SELECT community_core.audit_changes('users');
UPDATE users SET first_name = last_name;
CREATE FUNCTION test.logged(log regclass, OUT people int[]) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format($q$SELECT array_agg(n ORDER BY n) FROM generate_series(1, 4) n
                      WHERE EXISTS (SELECT FROM %s l WHERE l::text ~ ('Secret' || n))$q$, log) INTO people;
END
$$;
CREATE VIEW test.logged AS SELECT test.logged('linkup_audit.audit_log')::text || ' ' || test.logged('linkup.audit_log')::text AS people;
SELECT test.equal(people, '{1,2,3,4} {1,2,3,4}') FROM test.logged;

SELECT test.be(1), delete_user(test.id(1)), test.be('none');
SELECT community_core.stop_audit_changes('users');
DELETE FROM auth.users WHERE id = test.id(2);
SELECT test.equal(people, '{3,4} {3,4}') FROM test.logged;

SELECT community_core.set_option('linkup_audit.audit_log', 'hold', 'Inquiry');
UPDATE users SET state = 'deleted' WHERE id = test.id(3);
SELECT test.equal(people, '{3,4} {4}', 'under the hold of one log') FROM test.logged;
SELECT community_core.set_option('linkup_audit.audit_log', 'hold', NULL);
CALL community_core.maintain();
SELECT test.equal(people, '{4} {4}', 'after the hold') FROM test.logged;
SELECT test.equal(count(*), 0, 'faults of the logs') FROM community_core.verify_audit();
