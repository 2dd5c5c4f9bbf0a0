-- Adds to a site of :size people: post 2 gets half as many comments, and space 3 twice as many followers. Space 4 has none.
SET session_replication_role = replica;
INSERT INTO spaces.comments (id, space_id, post_id, thread_root_id, path, author_id, body)
SELECT md5(n::text)::uuid, test.id(2), test.id(2), md5(n::text)::uuid, md5(n::text), test.id(n), 'In winter.' FROM generate_series(2, :size / 2) AS n;
INSERT INTO auth.users (id) SELECT test.id(:size + n) FROM generate_series(1, :size) AS n;
INSERT INTO spaces.profiles (id) SELECT id FROM auth.users ON CONFLICT DO NOTHING;
INSERT INTO spaces.follows (profile_id, space_id) SELECT id, test.id(3) FROM auth.users ON CONFLICT DO NOTHING;
DELETE FROM spaces.follows WHERE space_id = test.id(4);
INSERT INTO spaces.space_members (space_id, profile_id) SELECT test.id(s), test.id(n) FROM generate_series(3, 4) AS s, generate_series(21, :size) AS n;
RESET session_replication_role;
