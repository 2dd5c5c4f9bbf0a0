-- modules: all
-- Two accounts have email addresses in the name fields of their sign-up metadata, and one also has
-- the user name DJ@Home. Four modules derive display names from them.
INSERT INTO auth.users (id, email, raw_user_meta_data) VALUES
    (test.id(1), 'ada@example.org', '{"display_name": "ada@example.org", "full_name": "Ada <ada@example.org>", "name": "ada@example.org"}'),
    (test.id(2), 'ben@example.org', '{"name": "ben@example.org", "user_name": "DJ@Home"}');
SELECT spaces.provide_profile(test.id(n)), tenancy.ensure_profile(test.id(n)) FROM generate_series(1, 2) n;
INSERT INTO founders.social_feed_posts (author_id, content) SELECT id, 'Hello' FROM auth.users;
SELECT test.equal(array_agg(display_name ORDER BY id), '{NULL,DJ@Home}') FROM spaces.profiles;
SELECT test.equal(array_agg(full_name ORDER BY id), '{NULL,DJ@Home}') FROM tenancy.profiles;
SELECT test.equal(array_agg(display_name ORDER BY user_id), '{NULL,DJ@Home}') FROM forum.member_names;
SELECT test.equal(array_agg(nullif(display_name, '') ORDER BY user_id), '{NULL,DJ@Home}') FROM founders.member_names;

INSERT INTO tenancy.organizations (id, name, slug) VALUES (test.id(10), 'Acme', 'acme');
INSERT INTO tenancy.organization_invitations (organization_id, email, invited_by) VALUES (test.id(10), 'ben@example.org', test.id(1));
SELECT test.be(2);
SELECT test.equal(array_agg(invited_by), '{NULL}') FROM tenancy.my_invitations();
