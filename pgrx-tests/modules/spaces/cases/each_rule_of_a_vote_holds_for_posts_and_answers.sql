-- modules: spaces
-- A question and its answer get votes from their author, from a blocked member, in another person's
-- name and while the thread is locked. Then two people without a profile name vote.
SET search_path = spaces;
INSERT INTO auth.users (id, raw_user_meta_data) SELECT test.id(n), jsonb_build_object('full_name', 'Person ' || n) FROM generate_series(1, 5) n;
SELECT test.be(1);
INSERT INTO spaces (id, slug, name) VALUES (test.id(10), 'garden', 'Garden');
INSERT INTO posts (id, space_id, post_type, title, body) VALUES (test.id(20), test.id(10), 'question', 'Pruning', 'When?');
INSERT INTO answers (id, question_id, body) VALUES (test.id(30), test.id(20), 'In winter.');
-- Person 4 gets a profile without a name, as the target of a block.
INSERT INTO blocks (blocked_id) VALUES (test.id(2)), (test.id(4));
DELETE FROM blocks WHERE blocked_id = test.id(4);
RESET ROLE;
SELECT set_config('request.jwt.claims', '', false);
INSERT INTO space_members (space_id, profile_id) VALUES (test.id(10), test.id(2)), (test.id(10), test.id(3));
ALTER TABLE space_members DISABLE TRIGGER _provide_profile;
INSERT INTO space_members (space_id, profile_id) VALUES (test.id(10), test.id(4));
ALTER TABLE space_members ENABLE TRIGGER _provide_profile;

CREATE PROCEDURE test.both_fail(caller integer, voter integer, state text, words text) LANGUAGE sql AS $$
    SELECT test.be(caller);
    SELECT test.fails(format('INSERT INTO votes (%I, profile_id, value) VALUES (%L, %L, 1)', target, test.id(n), test.id(voter)), state, words)
    FROM (VALUES ('post_id', 20), ('answer_id', 30)) AS targets (target, n);
    RESET ROLE;
    SELECT set_config('request.jwt.claims', '', false);
$$;
CALL test.both_fail(1, 1, '23514', 'of their own');
CALL test.both_fail(2, 2, '42501', 'does not accept');
CALL test.both_fail(3, 4, '42501', 'as yourself');
UPDATE posts SET locked_at = now();
CALL test.both_fail(3, 3, '42501', 'is locked');
UPDATE posts SET locked_at = NULL;

-- A vote gives its voter a name, or a profile if the server sends it.
SELECT test.equal((SELECT count(display_name) FROM profiles WHERE id >= test.id(4)), 0, 'voters with a name before they vote');
INSERT INTO votes (post_id, profile_id, value) VALUES (test.id(20), test.id(5), 1);
SELECT test.be(4);
INSERT INTO votes (answer_id, value) VALUES (test.id(30), 1);
RESET ROLE;
SELECT test.equal((SELECT string_agg(display_name, ', ' ORDER BY id) FROM profiles WHERE id >= test.id(4)), 'Person 4, Person 5');
SELECT test.equal((SELECT sum(points) FROM votes), 20, 'points of both votes');
