-- release: 0.2.0
\set modules spaces,tenancy
\ir ../../support/only_modules.sql
INSERT INTO auth.users (id, email) VALUES (test.id(91), 'a@example.net'), (test.id(92), 'b@example.net');
INSERT INTO spaces.spaces (id, slug, name, created_by) VALUES (test.id(93), 'old-votes', 'Old', test.id(91));
INSERT INTO spaces.posts (id, space_id, author_id, title) VALUES (test.id(94), test.id(93), test.id(91), 'Old');
INSERT INTO spaces.votes (post_id, profile_id, value, created_at) VALUES (test.id(94), test.id(92), 1, now() - interval '1 year');
SELECT test.be(91), tenancy.create_organization('Old', 'old-votes');
SELECT test.be('none');
ALTER EXTENSION community_core UPDATE;

SELECT test.be('service_role');
DELETE FROM spaces.votes WHERE post_id = test.id(94);
SELECT test.equal(round(spaces.reputation(test.id(91), test.id(93))::numeric, 2), 0);
SELECT test.equal(spaces.invite_member(test.id(93), test.id(92)), 'pending');
SELECT tenancy.invite_member('b@example.net', organization_id => id) FROM tenancy.organizations WHERE slug = 'old-votes';
SELECT test.be(92);
SELECT test.equal(count(*), 1) FROM tenancy.my_invitations();
