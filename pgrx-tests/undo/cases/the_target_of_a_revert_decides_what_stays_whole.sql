-- modules: none
-- slow
-- Requests change a main table and others, and later changes block the main change.
\ir ../reverting.sql
CREATE TABLE authors (id int PRIMARY KEY);
CREATE TABLE tags (id int PRIMARY KEY);
CREATE TABLE questions (id int PRIMARY KEY, author_id int REFERENCES authors, code text UNIQUE, place int);
CREATE TABLE links (question_id int REFERENCES questions, tag_id int REFERENCES tags, PRIMARY KEY (question_id, tag_id));
CREATE TABLE boards (id int PRIMARY KEY, total int, last_id int REFERENCES questions);
CREATE TABLE jobs (id int PRIMARY KEY);
INSERT INTO questions VALUES (1, NULL, 'a', 1), (2, NULL, 'b', 2), (3, NULL, 'c', 3);
INSERT INTO boards VALUES (1, 3);
SELECT audit_tables(), declare_people('authors');

-- The first transaction stays whole, although its UPDATE of the target could be reverted.
CALL mistake('job', 'DELETE FROM questions WHERE id = 1; UPDATE questions SET place = 1 WHERE id = 2; UPDATE boards SET total = 2',
                    'DELETE FROM questions WHERE id = 3');
SELECT min(entry::int) AS entry FROM audit_feed('boards') \gset
CALL later('31', $$INSERT INTO questions VALUES (4, NULL, 'a')$$);
SELECT test.equal(preview('questions'), 'boards 1 {total} stays with transaction by 31; questions 1 value taken by 31; '
                                        'questions 2 {place} stays with transaction by 31; questions 3 reverted');
SELECT test.fails(format($$SELECT revert_changes('questions', %L, confirm => '{partial}')$$, :entry), '55000', 'other changes stay too .*later change is the reason');
SELECT test.equal(lines(format($$SELECT * FROM revert_changes('public_audit.audit_log', %L, dry_run => true)$$, :entry)),
                  'boards 1 {total} reverted; questions 1 value taken by 31; questions 2 {place} reverted');
SELECT test.fails(revert('tags'), '22023', 'it changed public.boards, public.questions');
SELECT test.fails(revert('questions', '{yes}', true), '22023'), test.fails(revert('questions', '{NULL}'), '22004'),
       test.fails(revert('questions', NULL), '22004'), test.fails(revert('questions', '{}', NULL), '22004'),
       test.fails($$SELECT revert_changes('questions')$$, '22023'), test.fails($$SELECT revert_changes('questions', '999')$$, '22023');

-- The rule also holds for the whole request.
CALL mistake('job', 'UPDATE boards SET total = 1', 'DELETE FROM questions WHERE id = 2');
CALL later('32', $$INSERT INTO questions VALUES (5, NULL, 'b')$$);
SELECT test.equal(preview('questions'), 'boards 1 {total} stays with transaction by 32; questions 2 value taken by 32');
SELECT test.fails(revert('questions', '{partial}'), '55000');
SELECT test.equal(total, 1, 'the total after the refusal') FROM boards;

-- Imported questions follow neither their author nor their tag, even if the tag and its links are newer.
CALL mistake('job', 'INSERT INTO authors VALUES (7)', 'INSERT INTO questions VALUES (10, 7), (11, 7)',
                    'INSERT INTO tags VALUES (1); INSERT INTO links VALUES (10, 1), (11, 1); INSERT INTO jobs VALUES (1)');
CALL later('33', 'INSERT INTO links VALUES (4, 1)');
CALL later('34', 'UPDATE questions SET place = 9 WHERE id = 11');
SELECT stop_audit_changes('jobs');
SELECT test.erase_at_commit();
SELECT test.equal(lines(revert('questions', '{partial}')), 'authors 7 person; jobs 1 not audited; links [10, 1] reverted; '
    'links [11, 1] stays with parent by 34; questions 10 reverted; questions 11 changed since by 34; tags 1 still referenced by 33');

-- The board pointed to each imported question in turn, and one of them was deleted since.
CALL mistake('job', 'INSERT INTO questions VALUES (20); UPDATE boards SET last_id = 20', 'INSERT INTO questions VALUES (21); UPDATE boards SET last_id = 21');
DELETE FROM questions WHERE id = 20;
SELECT test.equal(lines(revert('questions', '{inexact public.questions}')), 'boards 1 {last_id} reverted; boards 1 {last_id} reverted; questions 20 inexact; questions 21 reverted');
SELECT test.equal(last_id, NULL) FROM boards;

-- One erased person does not keep a bulk edit of the others.
ALTER TABLE authors ADD name text;
INSERT INTO authors VALUES (8), (9);
CALL mistake('job', $$UPDATE authors SET name = 'x' WHERE id > 7$$);
DELETE FROM authors WHERE id = 9;
SELECT test.equal(array_agg(action || ' ' || outcome), '{update erased, update reverted}')
FROM revert_changes('authors', context => currval('requests')::text, confirm => '{partial}');
