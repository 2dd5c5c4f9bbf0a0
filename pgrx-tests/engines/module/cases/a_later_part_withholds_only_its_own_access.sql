-- modules: spaces:spaces
-- slow
-- Members already use the first part of spaces. A later part adopts a table with a row and an own column.
SET client_min_messages = error;
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
SELECT test.be(1);
SELECT id AS space FROM spaces.create_space('garden', 'Garden') \gset
SELECT test.be('none');
CREATE TABLE spaces.privilege_thresholds (space_id uuid, action text, required_points integer, is_disabled boolean);
INSERT INTO spaces.privilege_thresholds VALUES (:'space', 'close', 0, true);
CREATE VIEW test.access AS
SELECT policyname AS name FROM pg_policies WHERE 'authenticated' = ANY (roles)
UNION ALL
SELECT proname FROM pg_proc WHERE prosecdef AND has_function_privilege('authenticated', oid, 'EXECUTE');
CREATE TABLE test.before AS TABLE test.access;

SELECT community_core.install_module('spaces', part => test.short_or_long('content', 'commerce'));
\ir ../authorizing.sql
-- The log loses its policy, as for any closed table whose own columns it copies.
SELECT test.equal(string_agg(name, ', '), 'audit_logs_select_moderators', 'revoked') FROM (TABLE test.before EXCEPT TABLE test.access) t;
SELECT test.equal(string_agg(name, ', '), NULL, 'granted')
FROM (TABLE test.access EXCEPT TABLE test.before EXCEPT SELECT name FROM test.write_helpers) t;

-- The later part replaces some functions of the first. The remaining policies need no withheld function.
\ir ../reach.sql
SELECT test.equal(string_agg(DISTINCT name, ', '), NULL) FROM test.reached
WHERE start = 'policy' AND kind = 'function' AND NOT is_used_by_owner AND NOT is_granted;
SELECT test.be(2);
SELECT spaces.join_space(:'space');
SELECT test.equal(count(*), 2, 'members') FROM spaces.space_members;
