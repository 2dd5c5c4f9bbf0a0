-- modules: none
-- Public notes name a user beside their author. A migration drops that key while the notes stay.
\ir ../removal.sql
CREATE TABLE notes (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL,
                    mentioned text REFERENCES users (name) ON DELETE SET NULL, ip inet);
SELECT audit_tables();
SELECT declare_rows('notes', 'user_id', 'shared'), declare_rows('notes', 'mentioned', 'shared');
INSERT INTO notes VALUES (1, NULL, 'ada'), (2, 2, 'ada'), (3, NULL, 'bob'), (4, 2, 'ghost');
ALTER TABLE notes DROP mentioned;
UPDATE notes SET ip = '192.0.2.7' WHERE id = 2;
UPDATE notes SET ip = NULL WHERE id = 2;
CREATE VIEW test.erased AS SELECT string_agg(key, ',' ORDER BY key) FROM audit_feed('notes') WHERE changes IS NULL;

-- Bob's later entries stay, although his note once named Ada.
DELETE FROM users WHERE id = 1;
SELECT test.equal(test.logged('mentioned'), 'bob, ghost'), test.equal((TABLE test.erased), '1,2');

-- They also stay when he deletes that note after her.
DELETE FROM notes WHERE id = 2;
SELECT repeat_erasures();
SELECT test.equal((TABLE test.erased), '1,2');

SELECT erase_person('users', '9');
SELECT test.equal(test.logged('mentioned'), 'bob'), test.equal((TABLE test.erased), '1,2,4');
