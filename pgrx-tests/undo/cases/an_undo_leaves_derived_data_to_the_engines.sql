-- modules: none
-- Threads have a rollup of their latest post, and matches from a mutual choice. All tables are
-- audited. A new post is undone, and then the deletion of the whole thread.
SET search_path = public, community_core;
CREATE TABLE threads (id int PRIMARY KEY, last_post int);
CREATE TABLE posts (id int PRIMARY KEY, thread int REFERENCES threads ON DELETE CASCADE);
ALTER TABLE threads ADD FOREIGN KEY (last_post) REFERENCES posts ON DELETE SET NULL;
CREATE INDEX ON posts (thread, id);
CREATE TABLE choices (thread int REFERENCES threads ON DELETE CASCADE, chooser int, target int, yes boolean NOT NULL,
                      PRIMARY KEY (thread, chooser, target));
CREATE TABLE matches (id serial PRIMARY KEY, thread int NOT NULL REFERENCES threads ON DELETE CASCADE, a int, b int, UNIQUE (thread, a, b));
SELECT create_rollup('threads', 'last_post', 'max(id)', 'posts', '{thread}'), create_canonical_pair('matches', 'a', 'b');
SELECT create_mutual_choice('choices', '{thread}', 'chooser', 'target', 'yes', 'matches');
SELECT audit_changes(target) FROM unnest('{threads, posts, choices, matches}'::regclass[]) target;
CREATE FUNCTION undo_latest() RETURNS bigint LANGUAGE sql RETURN (
    SELECT count(*) FROM (SELECT * FROM audit_log ORDER BY id DESC LIMIT 1) l, undo_transaction(l.table_name, l.id::text));
INSERT INTO threads VALUES (1);
INSERT INTO posts VALUES (1, 1);
INSERT INTO posts VALUES (2, 1);
SELECT test.equal(undo_latest(), 1, 'only the post is written');
SELECT test.equal(last_post, 1, 'the rollup finds the post before it') FROM threads;

INSERT INTO choices VALUES (1, 4, 9, true), (1, 9, 4, true);
UPDATE choices SET yes = false;
SELECT matches::text AS match FROM matches \gset
DELETE FROM threads;
SELECT undo_latest();
SELECT test.equal(array_agg(matches::text), ARRAY[:'match'], 'a match returns once, with its key') FROM matches;
SELECT test.equal(last_post, 1, 'a restored row has its rollup') FROM threads;
