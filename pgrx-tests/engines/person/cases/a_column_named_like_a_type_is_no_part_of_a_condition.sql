-- modules: none
-- The stored condition of a polymorphic key has a cast to `text`, which is also the name of a column that a removal overwrites.
\ir ../removal.sql
CREATE TABLE notes (id int PRIMARY KEY, author_type varchar(30), author_id int, text text);
SELECT audit_tables();
SELECT declare_rows('notes', 'author_id', 'shared');
INSERT INTO notes VALUES (1, 'User', 1, 'Quince Lane'), (2, 'Team', 1, 'Medlar Road'), (3, 'Team', 1, 'Pear Street');
UPDATE notes SET author_type = 'User' WHERE id = 3;

UPDATE notes SET text = '[deleted]' \; DELETE FROM users WHERE id = 1;
SELECT test.equal(test.logged('text'), 'Medlar Road, Pear Street, [deleted]');
