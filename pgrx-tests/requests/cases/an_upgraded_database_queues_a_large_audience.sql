-- release: 0.2.0
\set modules spaces,forum
\ir ../../support/only_modules.sql
ALTER EXTENSION community_core UPDATE;
SET search_path = spaces;
SET community_core.spaces_notify_at_once = 2;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(9000, 9005) AS n;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(9000), 'late-garden', 'Garden', test.id(9000));
INSERT INTO follows (profile_id, space_id) SELECT test.id(n), test.id(9000) FROM generate_series(9001, 9005) AS n;
CREATE VIEW test.told AS SELECT count(*) FROM notifications WHERE space_id = test.id(9000) AND channel = 'in_app';

INSERT INTO posts (space_id, author_id, title) VALUES (test.id(9000), test.id(9000), 'Frost');
SELECT test.equal((TABLE test.told), 0, 'queued');
SELECT send_announcements();
SELECT test.equal((TABLE test.told), 5, 'sent');

SELECT test.be(9001);
SELECT test.holds(count(*) > 0, 'authors are embedded after the update') FROM forum.feed() p, forum.author(p);
