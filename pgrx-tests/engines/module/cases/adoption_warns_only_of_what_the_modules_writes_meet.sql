-- modules: none
-- slow
SET client_min_messages = error;
CREATE TABLE profiles (id uuid PRIMARY KEY);
CREATE TABLE courses (id uuid PRIMARY KEY, title text NOT NULL);
CREATE TABLE goal_metrics (id uuid PRIMARY KEY, source text NOT NULL);
CREATE TABLE timeline (person uuid);
CREATE FUNCTION write_timeline() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO timeline VALUES (NEW.id); RETURN NULL; END';
CREATE TRIGGER write_timeline AFTER UPDATE ON profiles FOR EACH ROW EXECUTE FUNCTION write_timeline();
CREATE TRIGGER write_timeline AFTER UPDATE ON courses FOR EACH ROW EXECUTE FUNCTION write_timeline();
CREATE TABLE test.plan AS SELECT * FROM community_core.plan_module('forum', 'public') WHERE effect = 'warn';
SELECT test.equal(string_agg(relation, ' '), 'profiles') FROM test.plan WHERE name = 'write_timeline';
SELECT test.equal(string_agg(relation, ' '), 'goal_metrics') FROM test.plan WHERE detail ~ 'cannot insert rows';

-- Engines insert into these tables.
CREATE SCHEMA app;
CREATE TABLE app.audit_logs (id uuid PRIMARY KEY, source text NOT NULL);
CREATE TABLE app.contact_exchanges (id uuid PRIMARY KEY, source text NOT NULL);
SELECT test.equal(string_agg(relation, ' ' ORDER BY relation), 'audit_logs contact_exchanges')
FROM unnest('{tenancy,linkup}'::text[]) AS module, community_core.plan_module(module, 'app') WHERE detail ~ 'cannot insert rows';

SELECT community_core.install_module('forum', 'public');
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO profiles (id) VALUES (test.id(1));
INSERT INTO track_goals (id) VALUES (test.id(9));
SELECT hint FROM community_core.status() WHERE check_name = 'trigger_path' \gexec
SELECT test.equal(count(*), 0) FROM community_core.status() WHERE check_name = 'trigger_path';
SELECT test.be(1);
SELECT start_goal(test.id(9));
RESET ROLE;
SELECT test.equal(count(*), 1) FROM timeline;
