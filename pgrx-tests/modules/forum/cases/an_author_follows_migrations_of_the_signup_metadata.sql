-- modules: forum
-- slow
INSERT INTO auth.users (id, raw_user_meta_data) VALUES (test.id(1), '{"name": "Ada"}');
INSERT INTO forum.community_posts (author_id, title, category, content) VALUES (test.id(1), 'Question', 'sales', 'How?');
-- The session keeps this function's plan.
CREATE FUNCTION test.author() RETURNS text LANGUAGE plpgsql SET role = authenticated AS $$
BEGIN
    RETURN (SELECT coalesce(a.display_name, 'no name') FROM forum.feed() p, forum.author(p) a);
END $$;
SELECT test.be(1);
RESET ROLE;
SELECT test.equal(test.author(), 'Ada');
ALTER TABLE auth.users ALTER raw_user_meta_data TYPE json;
SELECT test.equal(test.author(), 'Ada');
ALTER TABLE auth.users DROP raw_user_meta_data;
SELECT test.equal(test.author(), 'no name');
ALTER TABLE auth.users ADD raw_user_meta_data jsonb DEFAULT '{"name": "Ben"}', ADD account text, ADD metadata text;
SELECT test.equal(test.author(), 'Ben');
SELECT test.equal(count(*), 0) FROM community_core.verify_module('forum');
