-- modules: none
-- Migrations replace both columns of the canonical pair in friends, and later swap their names.
\ir ../session.sql
CREATE TABLE friends (a int, b int);
SELECT community_core.create_canonical_pair('friends', 'a', 'b');
INSERT INTO friends VALUES (1, 2);

-- The people get new ids, which sort the other way.
BEGIN;
ALTER TABLE friends ADD new_a text, ADD new_b text;
UPDATE friends SET new_a = 'zoe', new_b = 'ada';
ALTER TABLE friends DROP a, DROP b;
ALTER TABLE friends RENAME new_a TO a;
ALTER TABLE friends RENAME new_b TO b;
ALTER TABLE friends ADD UNIQUE (a, b);
COMMIT;
INSERT INTO friends (a, b) VALUES ('zoe', 'ada') ON CONFLICT DO NOTHING;
SELECT test.equal(string_agg(a || ' ' || b, ', '), 'ada zoe') FROM friends;
SELECT test.fails($$INSERT INTO friends (a, b) VALUES ('ada', 'ada')$$, '23514');
SELECT test.fails($$INSERT INTO friends (a, b) VALUES ('ada', NULL)$$, '23502');

SELECT test.is_refused('ALTER TABLE friends DROP b; ALTER TABLE friends ADD b text', 'drop_canonical_pair');

-- The two columns exchange their names.
SELECT test.commits('ALTER TABLE friends RENAME a TO c; ALTER TABLE friends RENAME b TO a; ALTER TABLE friends RENAME c TO b');
INSERT INTO friends (a, b) VALUES ('eve', 'bob');
SELECT test.equal(string_agg(a || ' ' || b, ', ' ORDER BY a), 'ada zoe, bob eve') FROM friends;
