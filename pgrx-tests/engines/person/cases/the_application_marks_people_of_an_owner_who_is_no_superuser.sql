-- modules: none
-- slow
-- The database's owner sets the options. A web role, which can neither read the log nor see all rows, removes the accounts.
SELECT current_database() || '_web' AS web \gset
CREATE ROLE :"DBNAME";
CREATE ROLE :web;
ALTER DATABASE :"DBNAME" OWNER TO :"DBNAME";
GRANT CREATE ON SCHEMA test TO :"DBNAME";
SET ROLE :"DBNAME";
\ir ../removal.sql
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL'), set_option('users', 'is_actor', 'on');
SELECT declare_rows('comments', 'signature', 'personal');
GRANT SELECT, UPDATE, DELETE ON users, comments TO :web;
ALTER TABLE comments ENABLE ROW LEVEL SECURITY;
CREATE POLICY with_address ON comments USING (ip IS NOT NULL) WITH CHECK (true);

SELECT test.act_as(1);
SET ROLE :web;
SELECT test.fails($$SELECT community_core.set_option('users', 'deleted_if', NULL)$$, '42501');
UPDATE users SET deleted_at = now();
UPDATE users SET deleted_at = NULL WHERE id > 1;
RESET request.jwt.claims;
UPDATE comments SET ip = NULL \; DELETE FROM users WHERE id = 2;

RESET ROLE;
SELECT test.equal(test.logged('ip'), '192.0.2.1'), test.equal(ids, '1') FROM test.waits;
UPDATE community_state.waiting_erasure SET due_at = now();
SET ROLE :"DBNAME";
CALL maintain();
SELECT test.equal(test.logged('name'), 'ghost'), test.equal(test.logged('ip'), NULL), test.equal(test.actors(), NULL);
SELECT test.equal(count(*), 0, 'problems') FROM status() WHERE level <> 'ok' AND check_name ~ '^(erasure|personal_data)';

RESET ROLE;
REASSIGN OWNED BY :"DBNAME" TO CURRENT_USER;
DROP OWNED BY :"DBNAME", :web;
DROP ROLE :"DBNAME", :web;
