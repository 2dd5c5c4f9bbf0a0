-- modules: spaces
-- With a quota of three listings, a member creates a workshop and tries to add three sessions.
-- Sessions count because each one notifies the enrolled people.
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org');
SET community_core.quota_listings = 3;
SELECT test.be(1);
SELECT id AS space FROM spaces.create_space('garden', 'Garden') \gset
INSERT INTO spaces.workshops (space_id, title) VALUES (:'space', 'Grafting');
\set add 'INSERT INTO spaces.workshop_sessions (workshop_id, start_at, end_at) SELECT id, now(), now() + interval ''1 hour'' FROM spaces.workshops'
:add;
:add;
SELECT test.fails(:'add', 'P0001', '3 listings');
