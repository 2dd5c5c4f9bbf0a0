-- modules: none
-- slow
CREATE SCHEMA forum;
CREATE TABLE forum.profiles (id uuid NOT NULL);
CREATE UNIQUE INDEX profiles_pkey ON forum.profiles (id);
SELECT test.equal(string_agg(detail, '; '), 'index profiles_pkey has the name of the module''s constraint')
FROM community_core.plan_module('forum') WHERE effect = 'stop';
SELECT test.fails($$SELECT community_core.install_module('forum')$$, '42P07', 'cannot hold the module: index profiles_pkey');
ALTER TABLE forum.profiles ADD PRIMARY KEY USING INDEX profiles_pkey;
SELECT test.equal(count(*), 0) FROM community_core.plan_module('forum') WHERE effect = 'stop';
