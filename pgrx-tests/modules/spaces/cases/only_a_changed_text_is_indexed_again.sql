-- modules: spaces
-- A post and a comment are in the search index. After a vote, an UPDATE that changes nothing, or an
-- edit, the ctids show which index rows were rewritten.
\ir ../../../support/consequences/table.sql
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO posts (id, space_id, author_id, title) VALUES (test.id(20), test.id(10), test.id(1), 'Kites');
INSERT INTO comments (post_id, body) VALUES (test.id(20), 'Bamboo');
CREATE TABLE test.earlier AS SELECT ctid AS place FROM spaces_private.search_words;

INSERT INTO test.things VALUES ('indexed', 'SELECT kind FROM spaces_private.search_words WHERE ctid NOT IN (TABLE test.earlier)');
INSERT INTO test.causes VALUES
    ('INSERT INTO votes (post_id, profile_id, value) VALUES (test.id(20), test.id(2), 1)', '-'),
    ('UPDATE posts SET title = title, body = body, content = content; UPDATE comments SET body = body', '-'),
    ($$UPDATE posts SET title = 'Lines'$$, 'post'),
    ($$UPDATE posts SET content = '{"a": "Lines"}'$$, 'post'),
    ($$UPDATE posts SET body = 'Lines'; UPDATE comments SET body = 'Lines'$$, 'comment post');
CALL test.check_causes();
