-- modules: all
-- slow
-- A member writes her name into a space, an event and a workshop. Deleting her account redacts
-- these rows, which adds entries to spaces.audit_logs.
INSERT INTO auth.users (id, email, raw_user_meta_data) VALUES (test.id(1), 'chiara.rossi@example.org', '{"full_name": "Chiara Rossi"}');
SELECT test.be(1);
SELECT id AS space FROM spaces.create_space('z', 'By Chiara Rossi', 'public', 'Chiara Rossi', 'Ask chiara.rossi@example.org') \gset
INSERT INTO spaces.events (space_id, title, venue, accessibility_notes, start_at, end_at)
VALUES (:'space', 'Tea with Chiara Rossi', 'At Chiara Rossi', 'Ask chiara.rossi@example.org', now(), now() + '1h');
INSERT INTO spaces.workshops (space_id, title) VALUES (:'space', 'Learn with Chiara Rossi');
RESET ROLE;
RESET request.jwt.claims;
CREATE TEMP TABLE earlier AS SELECT id FROM spaces.audit_logs;
DELETE FROM auth.users;
SELECT test.equal(count(*) FILTER (WHERE metadata::text ~* 'rossi'), 0, 'new entries that contain the name'),
       test.equal(count(*) FILTER (WHERE metadata = '{"old": {"title": null}, "new": {"title": null}}'), 2, 'title changes logged without values')
FROM spaces.audit_logs WHERE id NOT IN (TABLE earlier);
SELECT test.equal(count(*), 0, 'verification faults') FROM community_core.verify_audit('spaces.audit_logs');

-- The mark of an erasure hides no direct change.
SET request.jwt.claims = '{"erasure": true}';
UPDATE spaces.spaces SET name = 'Z';
SELECT test.equal(count(*), 1, 'entries with the values of the direct change')
FROM spaces.audit_logs WHERE metadata @> '{"old": {"name": "By …"}, "new": {"name": "Z"}}';
