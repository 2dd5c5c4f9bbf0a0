-- modules: none
-- Django declares its foreign keys like that of last_post_id: deferred, and without an ON DELETE action.
CREATE TABLE topics (id int PRIMARY KEY, last_post_id int, first_post_id int);
CREATE TABLE posts (id int PRIMARY KEY, topic_id int REFERENCES topics DEFERRABLE INITIALLY DEFERRED);
CREATE INDEX ON posts (topic_id, id);
ALTER TABLE topics ADD FOREIGN KEY (last_post_id) REFERENCES posts DEFERRABLE INITIALLY DEFERRED,
                   ADD FOREIGN KEY (first_post_id) REFERENCES posts ON DELETE RESTRICT DEFERRABLE INITIALLY DEFERRED;
INSERT INTO topics VALUES (1);
INSERT INTO posts VALUES (1, 1), (2, 1);

\set said `psql -XAtqc "SELECT community_core.create_rollup('topics', 'last_post_id', 'max(id)', 'posts')" 2>&1`
SELECT test.holds(:'said' !~ 'WARNING|ERROR', :'said');
DELETE FROM posts WHERE id = 2;
SELECT test.equal(last_post_id, 1) FROM topics;

-- RESTRICT is never deferred.
\set said `psql -XAtqc "SELECT community_core.create_rollup('topics', 'first_post_id', 'min(id)', 'posts')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +foreign key topics_first_post_id_fkey', :'said');

-- With at_commit, PostgreSQL checks the key before the rollup has replaced the id.
INSERT INTO posts VALUES (2, 1);
\set said `psql -XAtqc "SELECT community_core.create_rollup('topics', 'last_post_id', 'max(id)', 'posts', at_commit => true)" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +foreign key topics_last_post_id_fkey', :'said');
\set said `psql -XAtqc "DELETE FROM posts WHERE id = 2" 2>&1`
SELECT test.holds(:'said' ~ 'violates foreign key constraint "topics_last_post_id_fkey"', :'said');

-- A forum takes its latest post from its topics, and a topic takes its last author from its posts.
-- Each value comes from a column with a foreign key of its own, which is checked at the commit too.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE forums (id int PRIMARY KEY, last_post_id int REFERENCES posts DEFERRABLE INITIALLY DEFERRED);
ALTER TABLE topics ADD forum_id int REFERENCES forums DEFERRABLE INITIALLY DEFERRED,
                   ADD last_author_id int REFERENCES users DEFERRABLE INITIALLY DEFERRED,
                   ADD last_editor_id int REFERENCES users DEFERRABLE INITIALLY DEFERRED;
ALTER TABLE posts ADD author_id int REFERENCES users DEFERRABLE INITIALLY DEFERRED, ADD editor_id int;
CREATE INDEX ON topics (forum_id, last_post_id);
INSERT INTO users VALUES (7), (8), (9);
INSERT INTO forums VALUES (1);
UPDATE topics SET forum_id = 1;
UPDATE posts SET author_id = 6 + id, editor_id = 9;
SELECT community_core.drop_rollup('topics', 'first_post_id');
SELECT community_core.create_rollup('topics', 'last_post_id', 'max(id)', 'posts');

\set said `psql -XAtqc "SELECT community_core.create_rollup('forums', 'last_post_id', 'max(last_post_id)', 'topics')" 2>&1`
SELECT test.holds(:'said' !~ 'WARNING|ERROR', :'said');
\set said `psql -XAtqc "SELECT community_core.create_rollup('topics', 'last_author_id', 'last(author_id ORDER BY id)', 'posts')" 2>&1`
SELECT test.holds(:'said' !~ 'WARNING|ERROR', :'said');
BEGIN;
DELETE FROM users WHERE id = 8;
DELETE FROM posts WHERE author_id = 8;
COMMIT;
SELECT test.equal((f.last_post_id, t.last_author_id), (1, 7)) FROM forums f, topics t;

-- Nothing makes the application clear editor_id, so the topic's key refuses the editor's deletion.
\set said `psql -XAtqc "SELECT community_core.create_rollup('topics', 'last_editor_id', 'last(editor_id ORDER BY id)', 'posts')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +foreign key topics_last_editor_id_fkey', :'said');
\set said `psql -XAtqc "DELETE FROM users WHERE id = 9" 2>&1`
SELECT test.holds(:'said' ~ 'violates foreign key constraint "topics_last_editor_id_fkey"', :'said');
