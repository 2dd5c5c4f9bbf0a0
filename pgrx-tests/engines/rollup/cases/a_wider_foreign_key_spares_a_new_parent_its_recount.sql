-- modules: none
-- A counter joins votes to posts by post_id, while the foreign key also includes space. Posts are
-- inserted before and after votes.space becomes nullable.
CREATE TABLE posts (id int PRIMARY KEY, space int, votes int NOT NULL DEFAULT 0, UNIQUE (id, space));
CREATE TABLE votes (post_id int, space int NOT NULL, FOREIGN KEY (post_id, space) REFERENCES posts (id, space));
CREATE INDEX ON votes (post_id);
SELECT community_core.create_counter('votes', 'post_id', 'posts', 'votes');
CREATE VIEW scans AS SELECT seq_scan + idx_scan AS scans FROM pg_stat_xact_user_tables WHERE relid = 'votes'::regclass;
BEGIN;
TABLE scans \gset
INSERT INTO posts VALUES (1, 1);
SELECT test.equal((TABLE scans), :scans);
COMMIT;

INSERT INTO votes VALUES (1, 1);
WITH gone AS (DELETE FROM posts RETURNING id), moved AS (UPDATE votes SET space = 2) INSERT INTO posts SELECT id, 2 FROM gone;
SELECT test.equal(votes, 1, 'a parent takes over the key in another space') FROM posts;

ALTER TABLE votes ALTER space DROP NOT NULL;
INSERT INTO votes VALUES (2, NULL);
INSERT INTO posts VALUES (2, 1);
SELECT test.equal(votes, 1, 'a NULL lets the child come first') FROM posts WHERE id = 2;
