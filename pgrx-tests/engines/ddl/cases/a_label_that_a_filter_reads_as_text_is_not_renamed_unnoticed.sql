-- modules: none
-- A counter's filter compares task.state with strings. The column becomes an enum, whose labels a
-- migration then tries to rename.
\ir ../session.sql
CREATE TABLE team (id int PRIMARY KEY, tasks int NOT NULL DEFAULT 0);
CREATE TABLE task (team_id int, state varchar(20));
INSERT INTO team VALUES (1);
INSERT INTO task VALUES (1, 'open'), (1, 'in work'), (1, 'done');
SELECT community_core.create_counter('task', 'team_id', 'team', 'tasks',
    filter => $$state IN ('open', 'late') OR state::text = ANY ('{"in work"}')$$);
CREATE TYPE state AS ENUM ('open', 'in work', 'done');
ALTER TABLE task ALTER state TYPE state USING state::state;

SELECT test.is_refused($$ALTER TYPE state RENAME VALUE 'open' TO 'new'$$, 'compares the label as text');
SELECT test.is_refused($$ALTER TYPE state RENAME VALUE 'in work' TO 'busy'$$, 'compares the label as text');
ALTER TYPE state RENAME VALUE 'done' TO 'late';
SELECT test.equal(tasks, 3, 'tasks counted after the rename') FROM team;
