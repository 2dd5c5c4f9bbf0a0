-- modules: none
-- slow
-- Ada (1) is listed in the directory and has posted. The application's policies show each person only their own
-- profile. In the schema club, the profiles only have a column of the application.
SET client_min_messages = error;
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
CREATE SCHEMA peers CREATE TABLE community_profiles (id uuid PRIMARY KEY, user_id uuid NOT NULL, display_name text NOT NULL);
CREATE SCHEMA club CREATE TABLE community_profiles (LIKE peers.community_profiles INCLUDING ALL, phone text);
CREATE SCHEMA board CREATE TABLE profiles (id uuid PRIMARY KEY, display_name text);
ALTER TABLE peers.community_profiles ENABLE ROW LEVEL SECURITY;
ALTER TABLE board.profiles ENABLE ROW LEVEL SECURITY;
INSERT INTO peers.community_profiles VALUES (test.id(1), test.id(1), 'Ada');
INSERT INTO board.profiles VALUES (test.id(1), 'Ada');
SELECT test.equal(count(*), 1, 'warnings') FROM community_core.plan_module('founders', 'peers')
WHERE effect = 'warn' AND detail ~ 'cannot call author, member.*cannot read directory_entries; the module';
SELECT community_core.install_module('founders', 'peers'), community_core.install_module('founders', 'club'),
       community_core.install_module('forum', 'board');
INSERT INTO club.community_profiles (id, user_id, display_name) VALUES (test.id(1), test.id(1), 'Ada');

SELECT test.be(1);
INSERT INTO peers.consent_preferences (user_id, category, enabled) VALUES (test.id(1), 'directory', true);
INSERT INTO club.consent_preferences (user_id, category, enabled) VALUES (test.id(1), 'directory', true);
INSERT INTO peers.social_feed_posts (post_type, title, content) VALUES ('update', 'Hello', 'Hello');
INSERT INTO board.community_posts (title, content) VALUES ('Hello', 'Hello');
\set readers 'unnest(ARRAY[''peers.community_directory n'', ''peers.directory_entries n'', ''peers.search_members($$ada$$) n'', ''peers.social_feed_posts p, peers.author(p) n'', ''board.community_posts p, board.author(p) n'']) AS reader'
SELECT test.be(2);
SELECT test.fails('SELECT n.display_name FROM ' || reader, '42501') FROM :readers;
SELECT test.equal(max(display_name), 'Ada') FROM club.community_directory;

SELECT test.be('none');
SELECT community_core.set_option(name::regclass, 'module_access', 'on') FROM unnest('{peers.community_profiles, board.profiles}'::text[]) AS name;
SELECT test.be(2);
SELECT 'SELECT test.equal(max(n.display_name), ''Ada'') FROM ' || reader FROM :readers \gexec

SELECT test.be('none');
SELECT community_core.set_option(name::regclass, 'module_access', 'off') FROM unnest('{peers.community_profiles, board.profiles}'::text[]) AS name;
SELECT test.equal(count(*), 0, 'differences') FROM community_core.verify_module();
SELECT test.be(2);
SELECT test.fails('SELECT n.display_name FROM ' || reader, '42501') FROM :readers;
