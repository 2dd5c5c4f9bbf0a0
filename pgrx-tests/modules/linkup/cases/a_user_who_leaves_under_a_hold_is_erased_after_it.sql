-- modules: linkup
-- The admins' log has entries about users 801 and 802. Both leave, the first one under a legal hold.
\ir ../meetings.sql
SELECT log_admin_action('note', 'users', test.id(n), 'secret ' || n) FROM generate_series(801, 802) n;
CREATE VIEW test.reasons AS SELECT string_agg(reason, ', ' ORDER BY reason) AS texts FROM admin_audit_log WHERE reason ~ 'secret';

SELECT community_core.set_option('admin_audit_log', 'hold', 'Inquiry');
SELECT test.holds(delete_user(test.id(801)));
CALL community_core.maintain();
SELECT test.equal(texts, 'secret 801, secret 802') FROM test.reasons;

SELECT community_core.set_option('admin_audit_log', 'hold', NULL);
CALL community_core.maintain();
SELECT test.equal(texts, 'secret 802') FROM test.reasons;

SELECT test.holds(delete_user(test.id(802)));
SELECT test.equal(texts, NULL) FROM test.reasons;
SELECT test.equal(count(*), 0, 'verification faults') FROM community_core.verify_audit();
