-- modules: none
-- slow
-- Spaces without visibility would all become public. Profiles without organization_id make nobody a member.
SET client_min_messages = error;
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org');
CREATE SCHEMA spaces CREATE TABLE spaces (id uuid PRIMARY KEY, slug text, name text);
INSERT INTO spaces.spaces VALUES (test.id(1), 'board', 'Board');
SELECT community_core.install_module('spaces', part => 'spaces');
SELECT test.be('anon');
SELECT test.fails('TABLE spaces.spaces', '42501');
SELECT test.be('none');
SELECT test.holds(bool_or(detail ~ $$visibility = 'public'.*withholds its policies$$)) FROM community_core.status();

CREATE SCHEMA tenancy CREATE TABLE profiles (id uuid PRIMARY KEY, phone text);
INSERT INTO tenancy.profiles VALUES (test.id(1));
SELECT test.equal(string_agg(detail, '; '), NULL) FROM community_core.plan_module('tenancy') WHERE detail ~ 'you confirm';
