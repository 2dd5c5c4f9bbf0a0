-- modules: none
-- slow
-- A loop without a context deletes notes, pictures and diaries. Ada is deleted afterwards, while the log has erase_after.
-- She has written a diary and a picture, and has edited Bob's picture. The notes reference their pages without a constraint.
\ir ../../engines/person/delay.sql
CREATE TABLE notes (id int PRIMARY KEY, subject_type text, subject_id int, body text);
CREATE TABLE pictures (id int PRIMARY KEY, author_id int REFERENCES users, editor_id int REFERENCES users);
SELECT audit_changes('notes', erasable => true), audit_changes('pictures', erasable => true);
SELECT declare_rows('pictures', 'author_id', 'own'), declare_rows('pictures', 'editor_id', 'no');
SELECT test.join(1, 'ada'), test.join(2, 'bob');
INSERT INTO notes VALUES (1, 'Page', 1, 'on her page'), (2, 'Page', 2, 'on his page');
INSERT INTO pictures VALUES (1, 1, 1), (2, 2, 1);

DELETE FROM notes;
DELETE FROM pictures;
DELETE FROM diaries WHERE id = 1;
DELETE FROM diaries WHERE id = 2;
CREATE TABLE mistake AS SELECT array_agg(entry)::text FROM audit_feed('audit_log', page_size => NULL) WHERE operation = 'DELETE';
DELETE FROM users WHERE id = 1;

CREATE FUNCTION test.outcomes() RETURNS text LANGUAGE sql SET client_min_messages = error
RETURN (SELECT string_agg(concat_ws(' ', split_part(table_name, '.', 2), key, outcome), ', ' ORDER BY table_name, key, outcome)
        FROM revert_changes('audit_log', (TABLE mistake), confirm => '{partial, set null pictures.author_id, set null pictures.editor_id}'));
SELECT test.equal(test.outcomes(), 'diaries 1 erasure waiting, diaries 2 reverted, notes 1 stays with parent, notes 2 reverted, '
    'pages 1 erasure waiting, pages 2 reverted, pictures 1 erasure waiting, pictures 2 parent missing, pictures 2 partly reverted');
SELECT test.equal(array_agg(pictures::text), '{"(2,2,)"}') FROM pictures;

-- Once her deletion is reverted, a second call restores the rest.
SELECT count(*) FROM revert_changes('users', test.deletion(1));
SELECT test.outcomes();
SELECT test.equal(array_agg(pictures::text ORDER BY id), '{"(1,1,1)", "(2,2,1)"}') FROM pictures;
SELECT test.equal(count(*), 2, 'notes') FROM notes;
