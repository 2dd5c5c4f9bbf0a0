-- modules: none
-- slow
-- The application's posts have only the module's columns, and only their authors read them.
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
CREATE SCHEMA board;
SET search_path = board;
CREATE TABLE community_posts (id uuid PRIMARY KEY, author_id uuid NOT NULL, content text NOT NULL);
INSERT INTO community_posts VALUES (test.id(1), test.id(1), 'Mine');
GRANT SELECT ON community_posts TO authenticated;
ALTER TABLE community_posts ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON community_posts FOR SELECT USING (author_id = auth.uid());
SELECT test.equal(count(*), 1, 'plan rows') FROM community_core.plan_module('forum', 'board')
WHERE effect = 'omit' AND name = 'community_posts_select_member';
\set said `psql -qXAt -c "SELECT community_core.install_module('forum', 'board')" 2>&1`
SELECT test.holds(:'said' ~ 'community_posts has row-level security of your own', :'said');
SELECT community_core.install_module('forum', 'board');

SELECT test.be(1);
SELECT test.equal(count(*), 1, 'posts of the author') FROM community_posts;
SELECT test.be(2), record_visit();
SELECT test.equal(count(*), 0, 'posts of a stranger') FROM community_posts;
SELECT test.equal(count(*), 1, 'the other tables are open') FROM last_visits;
SELECT test.fails($$SELECT search_forum('Mine')$$, '42501');

SELECT test.be('none');
SELECT substring(:'said' FROM 'SELECT community_core.set_option\(.*?\)') \gexec
SELECT test.be(2);
SELECT test.equal(count(*), 1, 'posts of an opened table') FROM community_posts;
