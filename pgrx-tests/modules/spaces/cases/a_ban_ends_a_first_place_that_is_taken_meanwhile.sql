-- modules: spaces
-- slow
\ir ../../../support/consequences/table.sql
\ir ../../../support/race.sql
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO space_members (space_id, profile_id) SELECT test.id(10), test.id(n) FROM generate_series(2, 4) AS n;
INSERT INTO events (id, space_id, title, start_at, end_at, status) VALUES (test.id(21), test.id(10), 'Fair', now() + '8 hours', now() + '9 hours', 'published');
INSERT INTO workshops (id, space_id, title, status) VALUES (test.id(30), test.id(10), 'Course', 'published');
CREATE VIEW test.places AS SELECT string_agg(test.number(profile_id) || status, ' ' ORDER BY profile_id) FROM event_tickets;

CALL test.race('SELECT test.be(2), book_ticket(test.id(21))', $$SELECT spaces.sanction(test.id(2), 'space_ban', 'Spam', test.id(10))$$);
SELECT test.equal((TABLE test.places), '2cancelled', 'the booking came first');
CALL test.race($$SELECT sanction(test.id(3), 'site_ban', 'Spam')$$,
               $$SELECT concat(test.be(3), spaces.book_ticket(test.id(21)), test.be('none'))$$);
SELECT test.equal((TABLE test.places), '2cancelled', 'the ban came first');
CALL test.race('SELECT test.be(4); INSERT INTO workshop_enrollments (workshop_id) VALUES (test.id(30))',
               $$INSERT INTO spaces.sanctions (profile_id, type, reason) VALUES (test.id(4), 'site_ban', 'Spam') RETURNING type$$);
SELECT test.equal(min(status), 'dropped') FROM workshop_enrollments;
CALL test.race('SELECT test.be(5), book_ticket(test.id(21))', $$UPDATE spaces.spaces SET visibility = 'private' RETURNING slug$$);
SELECT test.equal((TABLE test.places), '2cancelled 5cancelled', 'the space became private');
INSERT INTO space_members (space_id, profile_id) VALUES (test.id(10), test.id(6));
CALL test.race('SELECT test.be(6), book_ticket(test.id(21))', 'SELECT spaces.remove_member(test.id(10), test.id(6))');
SELECT test.equal((TABLE test.places), '2cancelled 5cancelled 6cancelled', 'the member was removed');

SELECT test.fails($$SELECT set_member_role(test.id(10), test.id(2), 'moderator')$$, '23514', 'is banned .* Lift the ban');
SELECT test.fails($$UPDATE space_members SET role = 'owner' WHERE status = 'banned'$$, '23514', 'must be member while');
