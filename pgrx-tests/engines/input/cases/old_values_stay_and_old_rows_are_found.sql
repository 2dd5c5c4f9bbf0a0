-- release: 0.2.0
-- slow
\set modules founders,forum,spaces
\ir ../../../support/only_modules.sql
INSERT INTO auth.users (id, email) VALUES (test.id(901), 'old@example.org');
SELECT test.be(901);
INSERT INTO founders.community_profiles (display_name, avatar_url, stage) VALUES (E'Zoe\u0308lle ', 'javascript:x', repeat('a', 900));
INSERT INTO founders.consent_preferences (category, enabled) VALUES ('directory', true);
INSERT INTO forum.community_posts (content) VALUES ('Crème 种番茄');
SELECT id AS space FROM spaces.create_space('old-values', 'Old') \gset
INSERT INTO spaces.posts (space_id, title) VALUES (:'space', 'Crème 种番茄');
SELECT test.be('none');
ALTER EXTENSION community_core UPDATE;

SELECT test.be(901);
SET enable_seqscan = off;
SELECT test.equal(count(*), 1) FROM founders.search_members('zoel');
SELECT test.equal(count(*), 1) FROM forum.search_forum('creme 番茄');
SELECT test.equal(count(*), 1) FROM spaces.search('creme 番茄');
RESET enable_seqscan;

UPDATE founders.community_profiles SET bio = 'New', stage = repeat('a', 900) WHERE user_id = auth.uid();
INSERT INTO founders.community_profiles (display_name, avatar_url, stage) VALUES (E'Zoe\u0308lle ', 'javascript:x', repeat('a', 900))
ON CONFLICT (user_id) DO UPDATE SET display_name = excluded.display_name, avatar_url = excluded.avatar_url, stage = excluded.stage
RETURNING test.equal(display_name || avatar_url || bio, E'Zoe\u0308lle javascript:xNew');
SELECT test.fails($$UPDATE founders.community_profiles SET avatar_url = 'javascript:y'$$, '23514');
SELECT test.fails($$INSERT INTO founders.community_profiles (avatar_url) VALUES ('javascript:y')
                    ON CONFLICT (user_id) DO UPDATE SET avatar_url = excluded.avatar_url$$, '23514');

-- The settings of a dump let the owner restore old values, and no member.
SET check_function_bodies = off;
SET row_security = off;
SELECT test.fails($$SELECT forum.change_name('A', 'javascript:x')$$, '23514');
SELECT test.be('none');
INSERT INTO forum.profiles (id, avatar_url) VALUES (test.id(901), 'javascript:x');
