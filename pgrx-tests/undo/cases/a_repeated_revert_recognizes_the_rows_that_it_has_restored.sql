-- modules: none
-- A folder is restored without its grant and its owner, who are missing, and is edited before the revert is repeated.
\ir ../reverting.sql
CREATE TABLE groups (id int PRIMARY KEY);
CREATE TABLE folders (id int PRIMARY KEY, name text, size int, owner_id int REFERENCES groups ON DELETE SET NULL);
CREATE TABLE grants (id int PRIMARY KEY, folder_id int NOT NULL REFERENCES folders ON DELETE CASCADE, group_id int NOT NULL REFERENCES groups);
INSERT INTO groups VALUES (1), (2);
INSERT INTO folders VALUES (1, 'Plans', 1, NULL), (2, 'Ideas', 1, 1), (3, 'Notes', 1, 1), (4, 'Drafts', 1, NULL);
INSERT INTO grants VALUES (1, 1, 1), (4, 4, 1);
SELECT audit_tables();

CALL mistake('job', 'UPDATE folders SET size = 2 WHERE id = 1', 'DELETE FROM folders');
CALL later('31', $$DELETE FROM groups WHERE id = 1; INSERT INTO folders VALUES (4, 'Another folder')$$);
SELECT lines(revert('folders', '{partial}'));
ALTER TABLE folders ADD color text DEFAULT 'grey';
CALL later('32', $$UPDATE folders SET name = 'Renamed', color = 'red'; UPDATE folders SET owner_id = 2 WHERE id = 3; INSERT INTO groups VALUES (1)$$);
SELECT test.equal(lines(revert('folders', '{partial}')),
    'folders 1 already reverted; folders 1 {size} already reverted; folders 2 already reverted; folders 2 {owner_id} reverted; '
    'folders 3 already reverted; folders 4 value taken by 31; grants 1 reverted; grants 4 stays with parent by 31');
SELECT test.equal(string_agg(concat_ws(' ', name, size, owner_id), ', ' ORDER BY id), 'Renamed 1, Renamed 1 1, Renamed 1 2, Renamed') FROM folders;
