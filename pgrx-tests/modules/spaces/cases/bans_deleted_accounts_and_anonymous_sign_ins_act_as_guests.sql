-- modules: spaces
-- slow
-- Ben moderates a private space and belongs to a public one. He is then banned from the site,
-- soft-deleted, or an anonymous sign-in, while his token stays valid.
\ir ../staff_site.sql
INSERT INTO spaces (id, slug, name, visibility, created_by) VALUES (test.id(11), 'inner', 'Inner', 'private', test.id(1));
INSERT INTO space_members (space_id, profile_id, role) VALUES (test.id(11), test.id(2), 'moderator');
INSERT INTO posts (id, space_id, author_id, title) VALUES (test.id(25), test.id(11), test.id(1), 'Secret flour'), (test.id(26), test.id(10), test.id(1), 'Open');
CREATE TABLE test.writes AS SELECT unnest(ARRAY[
    $$INSERT INTO posts (space_id, title) VALUES (test.id(10), 'Hello')$$,
    $$INSERT INTO comments (post_id, body) VALUES (test.id(26), 'Hello')$$,
    $$INSERT INTO answers (question_id, body) VALUES (test.id(20), 'Hello')$$,
    $$INSERT INTO votes (post_id, value) VALUES (test.id(26), 1)$$,
    $$INSERT INTO reports (target_type, target_id, reason) VALUES ('post', test.id(26), 'Spam')$$,
    $$INSERT INTO spaces (slug, name) VALUES ('mine', 'Mine')$$,
    $$INSERT INTO donations (target_type, target_id, amount, currency) VALUES ('space', test.id(10), 5, 'EUR')$$,
    $$INSERT INTO workshop_enrollments (workshop_id) VALUES (test.id(40))$$,
    $$SELECT create_space('other', 'Other')$$,
    $$SELECT send_message(test.id(3), 'Hello')$$,
    $$SELECT book_ticket(test.id(30))$$,
    $$SELECT pin_post(test.id(25))$$]) AS statement;
GRANT SELECT ON test.writes TO authenticated;
CREATE FUNCTION test.is_shut_out() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.equal(count(*), 0, 'private posts') FROM posts WHERE space_id = test.id(11);
    PERFORM test.equal(count(*), 0, 'private spaces') FROM spaces WHERE id = test.id(11);
    PERFORM test.equal(count(*), 0, 'private matches') FROM search('secret');
    PERFORM test.equal(count(*), 0, 'log entries') FROM audit_logs;
    PERFORM test.equal(count(*), 2, 'public posts') FROM front_page('newest');
    PERFORM test.fails(statement, '42501') FROM test.writes;
    UPDATE posts SET body = 'Edited' WHERE id = test.id(20);
    PERFORM test.holds(NOT FOUND, 'the own post is not edited');
END $$;

BEGIN;
SELECT test.be(2), test.equal((SELECT count(*) FROM search('secret')), 1, 'private matches of a member');
SELECT statement FROM test.writes \gexec
ROLLBACK;

BEGIN;
SELECT id AS ban FROM sanction(test.id(2), 'site_ban', 'Stalking') \gset
SELECT test.be(2), test.is_shut_out();
SELECT appeal_sanction(:'ban', 'It was not me');
SELECT test.be('none'), reverse_sanction(:'ban'), test.be(2);
SELECT test.equal(count(*), 1, 'private posts after the ban') FROM posts WHERE space_id = test.id(11);
ROLLBACK;

BEGIN;
SELECT test.be(2);
SELECT send_message(test.id(3), 'Hello') AS message \gset
SELECT test.be('none');
UPDATE auth.users SET deleted_at = now() WHERE id = test.id(2);
SELECT test.be(2), test.is_shut_out();
SELECT test.equal(count(*), 0, 'messages and threads') FROM (SELECT FROM direct_message_messages UNION ALL SELECT FROM inbox()) AS shown;
SELECT test.holds(NOT delete_message(:'message'), 'the own message is not deleted');
SELECT test.equal(array_agg(id ORDER BY id), ARRAY[test.id(1), test.id(2)], 'only the profiles of authors') FROM profiles;
SELECT test.fails($$UPDATE profiles SET display_name = 'Buy pills'$$, '42501', 'is deleted');
SELECT set_config('request.jwt.claims', json_build_object('sub', test.id(2), 'app_metadata', '{"staff": ["spaces"]}'::json)::text, true);
SELECT test.holds(NOT is_staff(), 'a deleted account is no staff');
ROLLBACK;

SELECT test.be(2), set_config('request.jwt.claims', json_build_object('sub', test.id(2), 'is_anonymous', true)::text, false);
SELECT test.is_shut_out();
SELECT test.fails($$INSERT INTO follows (space_id) VALUES (test.id(10))$$, '42501', 'anonymous');
SELECT test.equal(array_agg(id ORDER BY id), ARRAY[test.id(1), test.id(2)], 'only the profiles of authors') FROM profiles;
SELECT test.equal(count(*), 0, 'other members') FROM space_members WHERE profile_id <> test.id(2);
RESET ROLE;
SET community_core.allow_anonymous_sign_ins = on;
SET ROLE authenticated;
SELECT test.equal(count(*), 3, 'all profiles') FROM profiles;
SELECT statement FROM test.writes \gexec
