-- modules: linkup
-- slow
-- The application audits linkup's tables. Users 1 to 4 are erased, each in another way, and user 6 stays.
\ir ../../../support/consequences/linkup.sql
SELECT community_core.audit_tables('{users, profiles, linkups, stripe_events, conversation_sessions}', schema => 'linkup');
UPDATE users SET last_name = 'Secret' || right(id::text, 1);
UPDATE linkups SET venue = '{"name": "Secret1"}';
INSERT INTO profiles (user_id, preferences) SELECT id, jsonb_build_object('note', last_name) FROM users;
CREATE VIEW test.logged AS
SELECT array_agg(n ORDER BY n) AS people FROM generate_series(1, 6) n
WHERE EXISTS (SELECT FROM linkup_audit.audit_log l WHERE l::text ~ ('Secret' || n || '|1202555010' || n));
SELECT test.equal(people, '{1,2,3,4,5,6}') FROM test.logged;

SELECT test.be(1), delete_user(test.id(1));
SELECT test.be('service_role');
UPDATE users SET state = 'deleted' WHERE id = test.id(2);
SELECT test.be('none');
UPDATE auth.users SET deleted_at = now() - interval '1 year' WHERE id = test.id(3);
CALL community_core.delete_due_accounts('30 days');
SELECT test.equal(people, '{4,5,6}') FROM test.logged;

SELECT community_core.set_option('linkup_audit.audit_log', 'hold', 'Inquiry');
SELECT delete_user(test.id(4));
CALL community_core.maintain();
SELECT test.equal(people, '{4,5,6}', 'under the hold') FROM test.logged;
SELECT community_core.set_option('linkup_audit.audit_log', 'hold', NULL);
CALL community_core.maintain();
SELECT test.equal(people, '{5,6}', 'after the hold') FROM test.logged;
SELECT test.equal(count(*), 0, 'faults of the logs') FROM community_core.verify_audit();
