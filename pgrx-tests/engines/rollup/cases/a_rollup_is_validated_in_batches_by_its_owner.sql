-- modules: none
-- slow
-- An owner who is no superuser creates two rollups over 1,200 members without validation. A post is
-- deleted, and then validate_rollups runs.
GRANT CREATE ON SCHEMA public TO pg_database_owner;
SET ROLE pg_database_owner;
CREATE TABLE member (org int, name text, posts int NOT NULL DEFAULT 0 CHECK (posts >= 0), best int, UNIQUE (org, name));
CREATE TABLE post (org int, author text, score int, FOREIGN KEY (org, author) REFERENCES member (org, name));
CREATE INDEX ON post (org, author, score);
INSERT INTO member SELECT n % 2, n FROM generate_series(1, 1200) n;
INSERT INTO member VALUES (NULL, NULL, 5);
INSERT INTO post SELECT org, name, n FROM member, generate_series(1, 2) n;
SELECT community_core.create_rollup('member', 'posts', 'count(*)', 'post', validate => false);
SELECT community_core.create_rollup('member', 'best', 'max(score)', 'post', validate => false);

DELETE FROM post WHERE author = '7' AND score = 2;
SELECT test.equal((posts, best), (1, 1), 'a write recounts its parent') FROM member WHERE name = '7';
SELECT test.equal(count(*), 0, 'wrong values reported before validation') FROM community_core.verify_counters();
SELECT test.equal(count(*), 2, 'warnings about unvalidated rollups') FROM community_core.status() WHERE check_name = 'rollup_not_validated';

SET default_transaction_isolation = 'repeatable read';
CALL community_core.validate_rollups(NULL);
CALL community_core.validate_rollups('member');
SELECT test.equal(sum(posts), 2399, 'total of the post counts'),
       test.equal(sum(best), 2399, 'total of the best scores'),
       test.holds(count(DISTINCT xmin::text) > 2, 'several transactions wrote the rows')
FROM member;
SELECT test.equal(count(*), 2, 'validated rollups') FROM community_core.rollups('member') WHERE validated AND problem IS NULL;

-- A validation begins again if the rollup was off since its last batch.
SELECT community_core.create_rollup('member', 'posts', 'count(*)', 'post', validate => false);
SELECT next AS place FROM community_core.validate_rollups_step('member', NULL) \gset
SELECT community_core.drop_rollup('member', 'posts');
UPDATE member SET posts = 9;
SELECT community_core.create_rollup('member', 'posts', 'count(*)', 'post', validate => false);
SELECT test.equal(corrected, 1000, 'parents corrected by the restarted batch') FROM community_core.validate_rollups_step('member', :'place');
