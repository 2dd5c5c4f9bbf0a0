-- modules: none
\ir ../blog.sql
CREATE TABLE history (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, new_data jsonb);
SELECT community_core.create_audit_log('history');
SELECT community_core.audit_changes('post', 'history');
CREATE TABLE friends (a int, b int);
SELECT community_core.create_canonical_pair('friends', 'a', 'b');
BEGIN;
INSERT INTO post VALUES (2);
-- The broken pair delays the recount.
ALTER TABLE friends DROP a;
ALTER TABLE comment ALTER post_id TYPE bigint USING post_id + 1;
SELECT community_core.drop_canonical_pair('friends');
COMMIT;
SELECT test.equal(array_agg(comments ORDER BY id), '{0, 1}') FROM post;
SELECT test.equal(count(*), 3) FROM history;
SELECT test.equal(count(*), 0) FROM community_core.verify_audit('history');
