-- modules: none
-- slow
-- Members read the application's audit_logs, into which tenancy would copy customers.credit_limit.
SET client_min_messages = error;
SELECT community_core.install_module('forum');
CREATE TABLE customers (id uuid PRIMARY KEY, credit_limit int);
CREATE TABLE audit_logs (id uuid PRIMARY KEY);
GRANT INSERT, SELECT ON audit_logs TO authenticated;
CREATE VIEW test.obstacles AS SELECT detail FROM community_core.plan_module('tenancy', 'public') WHERE effect = 'stop';
SELECT test.fails($$SELECT community_core.install_module('tenancy', 'public')$$, '55000', 'credit_limit of table customers into audit_logs');

BEGIN;
ALTER TABLE audit_logs ENABLE ROW LEVEL SECURITY;
CREATE POLICY writes ON audit_logs FOR INSERT WITH CHECK (true);
SELECT test.equal(count(*), 0, 'obstacles if no policy shows an entry') FROM test.obstacles;
CREATE POLICY reads ON audit_logs FOR SELECT USING (true);
SELECT test.equal(count(*), 1, 'obstacles if a policy shows entries') FROM test.obstacles;
ROLLBACK;

SELECT substring(detail FROM 'REVOKE .* FROM authenticated') FROM test.obstacles \gexec
SELECT community_core.install_module('tenancy', 'public');
SELECT test.holds(NOT has_any_column_privilege('authenticated', 'audit_logs', 'SELECT')
                  OR NOT EXISTS (SELECT FROM pg_policies WHERE tablename = 'audit_logs' AND cmd IN ('ALL', 'SELECT')
                                                           AND roles && '{authenticated,public}'), 'members read no entry');
