-- modules: none
-- slow
-- An audited project and its task pass from Tomas (user 2) to Ines (user 1), who has also entered a
-- patient. Ines is deleted first, and Tomas last.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE projects (id int PRIMARY KEY, owner_id int REFERENCES users ON DELETE SET NULL, body text);
CREATE TABLE tasks (id int PRIMARY KEY, project_id int REFERENCES projects ON DELETE CASCADE, body text);
CREATE TABLE patients (id int PRIMARY KEY, created_by int REFERENCES users ON DELETE SET NULL, body text);
\ir ../logged.sql
SELECT declare_rows('projects', 'owner_id', 'own');
SELECT declare_personal_data('tasks', 'project_id', holds => 'parent'), set_option('projects', 'record', 'changes');
SELECT test.holds(detail ~ 'patients.created_by references a person') FROM test.questions;
INSERT INTO users VALUES (1), (2);
INSERT INTO patients VALUES (1, 1, 'dose');
INSERT INTO projects VALUES (1, 2, 'tomas-plan');
INSERT INTO tasks VALUES (1, 1, 'tomas-task');
UPDATE projects SET owner_id = 1, body = 'ines-plan';
UPDATE tasks SET body = 'ines-task';

-- This trigger's entry comes before that of the INSERT.
CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN UPDATE projects SET body = 'ines-filled' WHERE id = NEW.id; RETURN NULL; END $$;
CREATE TRIGGER a_fill AFTER INSERT ON projects FOR EACH ROW EXECUTE FUNCTION fill();
INSERT INTO projects VALUES (2, 1);

DELETE FROM users WHERE id = 1;
SELECT test.equal(texts, 'dose tomas-plan tomas-task') FROM test.logged;
SELECT test.equal(test.remains('1'), 'patients.created_by log 2, projects.owner_id log 1, tasks.project_id log 1, tasks.project_id table 1');
DELETE FROM projects;
CALL maintain();
SELECT test.equal(texts, 'dose tomas-plan tomas-task', 'a later search decides alike') FROM test.logged;
DELETE FROM users;
SELECT test.equal(texts, 'dose', 'his entries go with him') FROM test.logged;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();
