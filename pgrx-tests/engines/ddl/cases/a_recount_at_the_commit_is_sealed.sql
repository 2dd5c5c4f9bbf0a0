-- modules: none
-- The table post is audited and has a comment counter. A migration moves the comment to another
-- post, and the recount is delayed until the commit.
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
SELECT test.equal(array_agg(comments ORDER BY id), '{0, 1}', 'comments of the two posts') FROM post;
SELECT test.equal(count(*), 3, 'entries in the log') FROM history;
SELECT test.equal(count(*), 0, 'verification faults') FROM community_core.verify_audit('history');
