-- modules: spaces
-- A member's ban from a space expires after a microsecond. The owner then makes the member a
-- moderator.
SET search_path = spaces, public;
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
SELECT test.be(2), join_space(test.id(10)), test.be(1);
SELECT sanction(test.id(2), 'space_ban', 'Rude', test.id(10), expires_at => now() + '1 microsecond');
SELECT test.holds(set_member_role(test.id(10), test.id(2), 'moderator'));
