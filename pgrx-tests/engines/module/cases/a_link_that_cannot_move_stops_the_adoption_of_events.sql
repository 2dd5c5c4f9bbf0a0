-- modules: spaces
-- slow
-- The application's events must have a link, so it cannot move to event_access. Guests would read it.
SET client_min_messages = error;
SET search_path = spaces;
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(1), 'bakers', 'Bakers', test.id(1));
CREATE TABLE test.events AS TABLE events;
SELECT community_core.remove_module('spaces', true, part => 'commerce');
CREATE TABLE events (LIKE test.events, PRIMARY KEY (id));
INSERT INTO events (id, space_id, title, start_at, end_at, status, meeting_link)
VALUES (test.id(2), test.id(1), 'Fair', now(), now() + '1 day', 'draft', 'https://example.org/4711');
SELECT format('ALTER TABLE events DROP %I', attname) FROM pg_attribute
WHERE attrelid = 'events'::regclass AND attnum > 0 AND (SELECT to_jsonb(e) ->> attname FROM events e) IS NULL \gexec
ALTER TABLE events ADD CONSTRAINT has_link CHECK (meeting_link IS NOT NULL);

SELECT test.fails($$SELECT community_core.install_module('spaces', part => 'commerce')$$, '23514', 'cannot adopt table events');
ALTER TABLE events DROP CONSTRAINT has_link;
SELECT community_core.install_module('spaces', part => 'commerce');
SELECT test.equal(count(meeting_link), 0, 'links in events') FROM events;
