-- modules: none
-- Cards are moved to the wrong project. One is dragged to another column there, and another is saved by a member of that project.
\ir ../reverting.sql
SET client_min_messages = error;
CREATE TABLE projects (id int PRIMARY KEY);
CREATE TABLE users (id int PRIMARY KEY, project_id int REFERENCES projects);
CREATE TABLE lanes (id int PRIMARY KEY, project_id int REFERENCES projects);
CREATE TABLE cards (id int PRIMARY KEY, project_id int REFERENCES projects, lane_id int REFERENCES lanes, updated_by_id int REFERENCES users,
                    number int, UNIQUE (project_id, number));
INSERT INTO projects VALUES (1), (2);
INSERT INTO users VALUES (1, 1), (2, 2), (3, 2);
INSERT INTO lanes VALUES (10, 1), (20, 2), (21, 2);
INSERT INTO cards SELECT id, 1, 10, 1, id FROM generate_series(1, 3) AS id;
SELECT audit_tables();

CALL mistake('0', 'UPDATE cards SET project_id = 2, lane_id = 20, updated_by_id = 2');
UPDATE cards SET lane_id = 21 WHERE id = 1;
UPDATE cards SET updated_by_id = 3 WHERE id = 2;
-- A new card takes the number of the third, whose project therefore stays.
INSERT INTO cards VALUES (4, 1, 10, 1, 3);
SELECT lines(revert('cards', '{partial}'));
SELECT test.equal(string_agg(cards::text, ' ' ORDER BY id), '(1,2,21,1,1) (2,1,10,3,2) (3,2,20,1,3) (4,1,10,1,3)') FROM cards;
