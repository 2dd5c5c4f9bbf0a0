-- modules: founders,forum
INSERT INTO auth.users (id, raw_user_meta_data) VALUES (test.id(1), '{"name": "Ada"}'), (test.id(2), '{}');
INSERT INTO founders.consent_preferences (user_id, category, enabled) VALUES (test.id(1), 'directory', true);
INSERT INTO founders.reputation_events (user_id, event_type, points) VALUES (test.id(1), 'help_given', 5);
INSERT INTO forum.community_resources (id, title, description, category, type, format, access, file_url, published_at)
VALUES (test.id(1), 'A price list', 'Prices for a day of work', 'templates', 'template', 'PDF', 'member-only', 'https://example.org/a.pdf', now());
PREPARE reads(bigint) AS SELECT test.equal(found, array_fill($1, ARRAY[cardinality(found)])) FROM (SELECT ARRAY[
    (SELECT count(*) FROM founders.directory_entries), (SELECT count(*) FROM founders.community_directory),
    (SELECT count(*) FROM founders.community_profiles), (SELECT count(*) FROM founders.search_members('Ada')),
    (SELECT count(*) FROM founders.directory_reputation()), (SELECT count(*) FROM founders.reputation_leaderboard),
    (SELECT count(founders.reputation_total(test.id(1)))),
    (SELECT count(*) FROM forum.resource_files), (SELECT count(file_url) FROM forum.resource_catalog),
    (SELECT count(file_url) FROM forum.search_resources('price'))]) AS counts (found);

SELECT test.be(2);
EXECUTE reads(1);
SELECT set_config('request.jwt.claims', (auth.jwt() || '{"is_anonymous": true}')::text, false);
EXECUTE reads(0);
SELECT test.fails('SELECT forum.download_resource(test.id(1))', '42501');
SELECT test.fails('SET community_core.allow_anonymous_sign_ins = on', '42501');

RESET ROLE;
SET community_core.allow_anonymous_sign_ins = on;
SET ROLE authenticated;
EXECUTE reads(1);
SELECT test.equal(forum.download_resource(test.id(1)), 'https://example.org/a.pdf');
