-- release: 0.11.0
-- slow
-- A space was deleted before the update, and member 952 has answered in another. Account 953 never
-- used a module.
\set modules founders,forum,spaces
\ir ../../support/only_modules.sql
SET search_path = spaces;
INSERT INTO auth.users (id, raw_user_meta_data) SELECT test.id(n), '{"full_name": "Ben Marsh"}' FROM generate_series(951, 953) n;
INSERT INTO spaces (id, slug, name, created_by) SELECT test.id(n), 'space-' || n, 'Club', test.id(951) FROM generate_series(951, 952) n;
INSERT INTO posts (id, space_id, author_id, post_type, title) VALUES (test.id(951), test.id(951), test.id(951), 'question', 'Which flour?');
INSERT INTO answers (id, question_id, author_id, body) VALUES (test.id(951), test.id(951), test.id(952), 'Take rye');
DELETE FROM spaces WHERE id = test.id(952);
ALTER EXTENSION community_core UPDATE;
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;

SELECT test.be(951);
SELECT test.fails($$INSERT INTO spaces (id, slug, name) VALUES (test.id(952), 'again', 'Again')$$, '23505', 'deleted row');
SELECT jsonb_build_object('author_id', test.id(953)) AS made_up \gset
SELECT test.equal(count(*), 0, 'names in founders') FROM founders.author(jsonb_populate_record(NULL::founders.social_feed_posts, :'made_up'));
SELECT test.equal(count(*), 0, 'names in forum') FROM forum.author(jsonb_populate_record(NULL::forum.community_posts, :'made_up'));
UPDATE answers SET body = 'Take wheat' WHERE id = test.id(951);
SELECT test.equal(count(*), 1, 'entries with the old text') FROM audit_logs WHERE metadata #>> '{old,body}' = 'Take rye';
SELECT test.be('none');
DELETE FROM auth.users WHERE id = test.id(952);
SELECT test.equal(count(*), 0, 'entries after the erasure') FROM audit_logs WHERE metadata #>> '{old,body}' = 'Take rye';
