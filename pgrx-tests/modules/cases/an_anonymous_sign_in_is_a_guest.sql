-- modules: founders,forum,tenancy
-- slow
-- Account 1 uses the modules while anonymous sign-ins are allowed. Then the setting is turned off.
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 2) n;
INSERT INTO founders.consent_preferences (user_id, category, enabled) VALUES (test.id(2), 'messaging', true);
INSERT INTO forum.track_goals (id) VALUES (test.id(1));
INSERT INTO forum.community_resources (id, title, description, category, type, format, file_url, published_at)
VALUES (test.id(1), 'Prices', 'A list', 'templates', 'template', 'PDF', 'https://example.org/a.pdf', now());
CREATE TABLE test.writes AS SELECT unnest(ARRAY[
    $$INSERT INTO founders.social_feed_posts (content) VALUES ('Hello')$$,
    $$INSERT INTO founders.consent_preferences (category, enabled) VALUES ('directory', true)$$,
    $$INSERT INTO founders.founder_messages (recipient_id, content) VALUES (test.id(2), 'Hello')$$,
    $$INSERT INTO founders.expert_listings (expertise_type, title, description) VALUES ('legal', 'Law', 'Help')$$,
    'SELECT founders.request_connection(test.id(2))', 'SELECT founders.block_member(test.id(2))', 'SELECT founders.record_checkin()',
    $$INSERT INTO forum.community_posts (id, content) VALUES (test.id(1), 'Hello')$$,
    'INSERT INTO forum.community_post_likes (post_id) VALUES (test.id(1))',
    $$INSERT INTO forum.community_post_replies (post_id, content) VALUES (test.id(1), 'Hello')$$,
    $$INSERT INTO forum.resource_ratings (resource_id, rating) VALUES (test.id(1), 5)$$,
    'SELECT forum.start_goal(test.id(1))', 'SELECT forum.record_visit()', $$SELECT forum.change_name('Heron')$$,
    'SELECT forum.delete_post(test.id(1))', $$SELECT forum.restore_content('post', test.id(1))$$,
    $$SELECT tenancy.create_organization('Acme', 'acme')$$, $$SELECT tenancy.invite_member('2@example.org')$$,
    $$INSERT INTO tenancy.customers (name, status) VALUES ('Wilma', 'active')$$,
    'INSERT INTO tenancy.user_preferences DEFAULT VALUES']) AS statement;
GRANT SELECT ON test.writes TO PUBLIC;
CREATE VIEW test.readable WITH (security_invoker) AS
SELECT string_agg(name, ' ' ORDER BY name)
FROM (SELECT c.oid::regclass::text AS name FROM pg_class c
      WHERE c.relnamespace = ANY ('{founders,forum,tenancy}'::regnamespace[]) AND c.relkind IN ('r', 'v')
        AND has_table_privilege(c.oid, 'SELECT') OFFSET 0) AS granted
WHERE query_to_xml('SELECT FROM ' || name, false, true, '')::text <> '';
GRANT SELECT ON test.readable TO PUBLIC;

SET community_core.allow_anonymous_sign_ins = on;
SELECT test.be(1), set_config('request.jwt.claims', (auth.jwt() || '{"is_anonymous": true}')::text, false);
TABLE test.writes \gexec
SELECT test.holds((TABLE test.readable) ~ 'forum.community_posts.*founders.social_feed_posts.*tenancy.customers');

RESET ROLE;
RESET community_core.allow_anonymous_sign_ins;
SET ROLE authenticated;
SELECT test.equal((TABLE test.readable), 'forum.community_resources forum.resource_catalog');
SELECT test.fails(statement, '42501') FROM test.writes;
SELECT test.fails($$INSERT INTO forum.community_posts (content) VALUES ('Hello')$$, '42501', 'Sign in first');
SELECT test.equal(count(*), 0, 'names') FROM (
    SELECT FROM forum.author(jsonb_populate_record(NULL::forum.community_posts, jsonb_build_object('author_id', test.id(1))))
    UNION ALL SELECT FROM founders.member(jsonb_populate_record(NULL::founders.expert_listings, jsonb_build_object('user_id', test.id(1))))
    UNION ALL SELECT FROM tenancy.colleagues() UNION ALL SELECT FROM forum.search_forum('Hello')) AS found;
SELECT test.fails('SELECT forum.download_resource(test.id(1))', '22023', 'email address');
SELECT test.equal(forum.download_resource(test.id(1), 'grace@example.org'), 'https://example.org/a.pdf');

SELECT test.equal(string_agg(policyname, ' '), NULL, 'policies that take an anonymous sign-in for a member') FROM pg_policies
WHERE schemaname IN ('founders', 'forum', 'tenancy') AND concat(qual, with_check) ~ 'auth\.uid(?!\(\) AS uid\)\) AND \(NOT \( SELECT community_core.is_anonymous_guest)';

-- The application lets everybody read the posts.
RESET ROLE;
CREATE POLICY public_posts ON forum.community_posts FOR SELECT TO authenticated USING (true);
SET ROLE authenticated;
SELECT test.fails(statement, '42501') FROM test.writes WHERE statement ~ 'community_post_(likes|replies)';
