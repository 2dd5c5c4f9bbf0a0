-- modules: none
-- Notes name a user. Ada is renamed, Bob takes her former name, and a migration then drops that key.
\ir ../removal.sql
CREATE TABLE notes (id int PRIMARY KEY, mentioned text REFERENCES users (name) ON UPDATE CASCADE ON DELETE SET NULL);
SELECT audit_tables();
SELECT declare_rows('notes', 'mentioned', 'shared');
INSERT INTO notes VALUES (1, 'ada'), (2, 'ada'), (3, 'bob'), (4, 'ghost');
DELETE FROM notes WHERE id = 2;
UPDATE users SET name = 'countess' WHERE id = 1;
UPDATE users SET name = 'ada' WHERE id = 2;
INSERT INTO notes VALUES (5, 'ada'), (6, 'ada');
DELETE FROM notes WHERE id = 6;
ALTER TABLE notes DROP mentioned;
CREATE VIEW test.erased AS SELECT string_agg(DISTINCT key, ',' ORDER BY key) FROM audit_feed('notes') WHERE changes IS NULL;

-- Ada takes a name that was user 9's while the key existed, and is then anonymized.
UPDATE users SET name = 'spirit' WHERE id = 9;
UPDATE users SET name = 'ghost' WHERE id = 1;
UPDATE users SET name = 'gone-1' WHERE id = 1;
SELECT erase_person('users', '1');
SELECT test.equal((TABLE test.erased), '1,2'), test.equal(test.logged('mentioned'), 'ada, bob, ghost');

-- A deletion finds former names too.
DELETE FROM users WHERE id = 2;
SELECT test.equal((TABLE test.erased), '1,2,3,5,6'), test.equal(test.logged('mentioned'), 'ghost');
