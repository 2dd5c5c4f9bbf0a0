-- modules: none
-- slow
\ir ../leftovers.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE profiles (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE VIEW ways AS SELECT unnest('{moved,declared,dropped,renamed,reverted}'::text[]) AS way;
SELECT format('CREATE TABLE %s (id int PRIMARY KEY, user_id int CONSTRAINT link REFERENCES users ON DELETE CASCADE, body text)', way) FROM ways \gexec
CREATE TABLE files (id int PRIMARY KEY, moved_id int NOT NULL REFERENCES moved ON DELETE CASCADE, body text);
SELECT audit_tables();
SELECT declare_people('users');
SELECT declare_personal_data('declared', 'user_id');
INSERT INTO users VALUES (1), (2);
INSERT INTO profiles VALUES (1, 2), (2, 1);
SELECT format($$INSERT INTO %s VALUES (1, 1, 'Ann'), (2, 2, 'Bob'), (3, 1, 'Ann'), (4, 2, 'Bob')$$, way) FROM ways \gexec
INSERT INTO files TABLE moved;
INSERT INTO files VALUES (5, 3, 'Ann'), (6, 4, 'Bob');
SELECT format('DELETE FROM %s WHERE id < 3', way) FROM ways \gexec

CREATE PROCEDURE move_key(child text, parent text, new_value text) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('ALTER TABLE %1$s DROP CONSTRAINT link; UPDATE %1$s SET user_id = %3$s;
                    ALTER TABLE %1$s ADD CONSTRAINT link FOREIGN KEY (user_id) REFERENCES %2$s ON DELETE CASCADE', child, parent, new_value);
END $$;
CALL move_key('moved', 'profiles', '3 - user_id');
CALL move_key('declared', 'profiles', '3 - user_id');
CALL move_key('reverted', 'profiles', '3 - user_id');
CALL move_key('reverted', 'users', '3 - user_id');
CALL move_key('reverted', 'users', 'user_id');
ALTER TABLE dropped ADD profile_id int REFERENCES profiles ON DELETE CASCADE;
UPDATE dropped SET profile_id = 3 - user_id;
ALTER TABLE dropped DROP user_id;
ALTER TABLE dropped RENAME profile_id TO user_id;
ALTER TABLE renamed RENAME user_id TO former_id;
ALTER TABLE renamed ADD user_id int REFERENCES profiles ON DELETE CASCADE;
UPDATE renamed SET user_id = 3 - former_id;
SELECT declare_personal_data('declared', 'user_id', holds => 'parent'), declare_personal_data('renamed', 'user_id', holds => 'parent');
SELECT test.equal(test.leftovers(), '');

-- Except in profiles, Ann's rows have the odd keys.
CREATE VIEW misjudged AS
SELECT string_agg(concat_ws(' ', table_name, record_id, operation), ', ') AS entries FROM public_audit.audit_log
WHERE table_name <> 'profiles' AND (record_id::int % 2 = 1) = (coalesce(old_data, new_data) IS NULL);
CALL test.delete_unnoticed(2);
BEGIN;
SELECT settle_leftovers(way, 'erase_departed') FROM (TABLE ways UNION ALL VALUES ('files'), ('users')) AS tables;
SELECT test.equal(entries, NULL, 'settled') FROM misjudged;
ROLLBACK;
SELECT erase_person('users', '2');
SELECT test.equal(entries, NULL, 'erased') FROM misjudged;
SELECT test.equal(test.leftovers(), '');

-- The new parent is a table of people itself, and the former people are undeclared.
CREATE TABLE authors (id int PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id int CONSTRAINT link REFERENCES users ON DELETE CASCADE, body text);
SELECT audit_tables();
SELECT declare_people('authors');
INSERT INTO authors VALUES (1);
INSERT INTO posts VALUES (1, 1, 'older');
DELETE FROM posts;
CALL move_key('posts', 'authors', 'user_id');
INSERT INTO posts VALUES (2, 1, 'newer');
SELECT test.equal(test.leftovers(), '');
SELECT undeclare_people('users');
SELECT test.erase_at_commit();
DELETE FROM authors;
SELECT test.equal(test.bodies(), 'Ann older'), test.equal(test.leftovers(), 'posts 0/2');
