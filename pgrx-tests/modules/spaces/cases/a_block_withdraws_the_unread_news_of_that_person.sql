-- modules: spaces
-- Persons 2 and 3 have each commented on person 1's post and sent a message. Person 1 blocks 2,
-- with the notifications unread or read, or 2 blocks 1.
\ir ../../../support/consequences/table.sql
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO posts (id, space_id, author_id, title) VALUES (test.id(20), test.id(10), test.id(1), 'Kites');
INSERT INTO comments (post_id, author_id, body) SELECT test.id(20), test.id(n), 'Hello' FROM generate_series(2, 3) AS n;
SELECT test.be(n), send_message(test.id(1), 'Hello'), test.be('none') FROM generate_series(2, 3) AS n;
\set block 'INSERT INTO blocks VALUES (test.id(1), test.id(2))'

INSERT INTO test.things VALUES
    ('messages', $$SELECT count(*) FROM notifications WHERE type = 'message.received'$$),
    ('comments', $$SELECT test.number((payload ->> 'author_id')::uuid) FROM notifications WHERE type = 'post.comment'$$);
INSERT INTO test.causes VALUES
    ('SELECT test.be(1); ' || :'block', '3 | 3 3 3'),
    ('SELECT test.be(1), mark_all_read(); ' || :'block', '4 | 2 3 3 3'),
    ('INSERT INTO blocks VALUES (test.id(2), test.id(1))', '6 | 2 2 2 3 3 3');
CALL test.check_causes();
