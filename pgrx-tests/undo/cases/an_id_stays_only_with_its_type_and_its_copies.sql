-- modules: none
-- A mistake changes all columns of some notes, and one column of each is then changed again.
\ir ../reverting.sql
SET client_min_messages = error;
CREATE TABLE django_content_type (id int PRIMARY KEY, app_label text, model text);
INSERT INTO django_content_type VALUES (1, 'app', 'post'), (2, 'app', 'post2');
CREATE TABLE app_post (id int PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY, thread_id int, thread_order int, author_id int, author_name int, owner_id int, owner_type int,
                    content_type_id int REFERENCES django_content_type, object_id int, object_pk int);
CREATE TABLE tags (id int PRIMARY KEY, content_type_id int REFERENCES django_content_type, item_id int, weight int);
INSERT INTO notes SELECT generate_series(1, 5), 1, 1, 1, 1, 1, 1, 1, 1, 1;
INSERT INTO tags VALUES (1, 1, 1, 1);
SELECT audit_tables();

CALL mistake('0', 'UPDATE notes SET (thread_id, thread_order, author_id, author_name, owner_id, owner_type, content_type_id, object_id, object_pk)
                                  = (2, 2, 2, 2, 2, 2, 2, 2, 2); UPDATE tags SET content_type_id = 2, item_id = 2, weight = 2');
SELECT format('UPDATE notes SET %I = 3 WHERE id = %s', name, id)
FROM unnest('{thread_order, author_name, owner_type, object_id, object_pk}'::text[]) WITH ORDINALITY later (name, id) \gexec
UPDATE tags SET item_id = 3;
SELECT test.equal(lines(revert('notes', '{partial}') || $$ WHERE outcome = 'changed since'$$),
    'notes 1 {thread_order} changed since; notes 2 {author_id,author_name} changed since; notes 3 {owner_id,owner_type} changed since; '
    'notes 4 {content_type_id,object_id,object_pk} changed since; notes 5 {content_type_id,object_id,object_pk} changed since; '
    'tags 1 {content_type_id,item_id} changed since');
SELECT test.equal(array_agg(thread_id), '{1, 1, 1, 1, 1}'), test.equal((SELECT tags::text FROM tags), '(1,2,3,1)') FROM notes;

-- The mistake changes only the content type.
CALL mistake('0', 'UPDATE notes SET content_type_id = 2, thread_id = 2 WHERE id = 1');
UPDATE notes SET object_id = 9 WHERE id = 1;
SELECT test.equal(preview('notes'), 'notes 1 {content_type_id} changed since; notes 1 {thread_id} partly reverted');

-- A type column can have other names, also if the table that it selects is not audited.
CREATE TABLE actions (id int PRIMARY KEY, target_ct_id int REFERENCES django_content_type, target_id int, assigned_object_type_id int,
                      assigned_object_id int, source_kind int, source_id int, ct_id int, object_id int, kind int);
INSERT INTO actions VALUES (1, 2, 1, 1, 1, 1, 1, 1, 1, 1);
DROP TABLE app_post;
SELECT audit_tables();
CALL mistake('0', 'UPDATE actions SET (target_ct_id, assigned_object_type_id, source_kind, ct_id, kind) = (1, 2, 2, 2, 2)');
UPDATE actions SET (target_id, assigned_object_id, source_id, object_id) = (3, 3, 3, 3);
SELECT lines(revert('actions', '{partial}'));
SELECT test.equal(actions::text, '(1,1,3,2,3,2,3,2,3,1)') FROM actions;
