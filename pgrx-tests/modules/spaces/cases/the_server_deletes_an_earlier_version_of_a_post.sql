-- modules: spaces
-- A moderator edits an address out of a post. The server deletes the version that still has it.
SET search_path = spaces, public;
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
SELECT test.be(1);
SELECT id AS space FROM create_space('street', 'Street') \gset
SELECT test.be(2), join_space(:'space');
INSERT INTO posts (id, space_id, title, body) VALUES (test.id(20), :'space', 'Noise on Elm Road', 'It is 4 Elm Road.');
SELECT test.be(1);
UPDATE posts SET title = 'Noise', body = 'It is a neighbour.';
SELECT test.fails('DELETE FROM post_versions WHERE version_number = 1', '42501');

SELECT test.be('service_role');
SELECT test.fails('DELETE FROM post_versions', '42501', 'present one');
DELETE FROM post_versions WHERE version_number = 1;
SELECT test.equal(array_agg((space_id, entity_id, action, metadata #> '{old,version_number}')::text),
                  ARRAY[(:'space'::uuid, test.id(20), 'delete', 1)::text])
FROM audit_logs WHERE entity_type = 'post_version';
SELECT test.equal(count(*), 0, 'entries with the address') FROM audit_logs l WHERE l::text ~ 'Elm Road';
UPDATE posts SET body = 'It has stopped.';
SELECT test.be(2);
SELECT test.equal(array_agg(version_number ORDER BY version_number), '{2,3}') FROM post_versions;

SELECT test.be('service_role');
DELETE FROM posts;
SELECT test.equal(count(*), 1, 'versions that go with their post are not logged') FROM audit_logs WHERE entity_type = 'post_version';
