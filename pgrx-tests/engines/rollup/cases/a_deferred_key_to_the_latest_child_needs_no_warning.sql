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
