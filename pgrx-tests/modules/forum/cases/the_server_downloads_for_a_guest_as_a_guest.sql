-- modules: forum
-- The application's server calls download_resource for a guest, and for a member.
SET search_path = forum;
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO community_resources (id, title, description, category, type, format, access, file_url, published_at)
VALUES (test.id(1), 'Prices', 'A list', 'templates', 'template', 'PDF', 'member-only', 'https://example.org/a.pdf', now());
SELECT test.be(role), test.fails($$SELECT download_resource(test.id(1), 'grace@example.org')$$, '42501', 'for members')
FROM unnest('{service_role,none}'::text[]) AS role;
SELECT test.be('service_role', test.id(1));
SELECT test.equal(download_resource(test.id(1)), 'https://example.org/a.pdf');
