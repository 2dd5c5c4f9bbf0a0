-- Creates space 10 with its owner 1, and rows of member 2 and member 3 for staff to change.
SET search_path = spaces;
INSERT INTO auth.users (id, email, raw_user_meta_data)
SELECT test.id(n), n || '@example.org', jsonb_build_object('full_name', name)
FROM unnest('{Ada Quill, Ben Marsh, Cleo Fenn, Dan Voss}'::text[]) WITH ORDINALITY AS p (name, n);
SELECT test.be(1);
INSERT INTO spaces (id, slug, name) VALUES (test.id(10), 'club', 'Club');
SELECT test.be(n), join_space(test.id(10)) FROM generate_series(2, 3) n;
SELECT test.be(2);
INSERT INTO posts (id, space_id, post_type, title) VALUES (test.id(20), test.id(10), 'question', 'Which flour?');
INSERT INTO answers (id, question_id, body) VALUES (test.id(21), test.id(20), 'Take rye, says Ben Marsh');
INSERT INTO comments (id, post_id, body) VALUES (test.id(22), test.id(20), 'First'), (test.id(23), test.id(20), 'Second');
SELECT test.be(1);
INSERT INTO events (id, space_id, title, start_at, end_at, price, currency, meeting_link)
VALUES (test.id(30), test.id(10), 'Fair', now() + '8 hours', now() + '9 hours', 15, 'EUR', 'https://secret.example/fair');
INSERT INTO workshops (id, space_id, title) VALUES (test.id(40), test.id(10), 'Baking');
SELECT publish_event(test.id(30));
UPDATE workshops SET status = 'published';
SELECT test.be('none');
