-- release: 0.14.0
-- slow
-- The application has added a trigger to a module's table, which puts the former count back.
CREATE FUNCTION public.guard() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.likes_count := OLD.likes_count; RETURN NEW; END';
SET community_core.follow_ddl = off;
CREATE TRIGGER guard BEFORE UPDATE ON forum.community_posts FOR EACH ROW EXECUTE FUNCTION public.guard();
RESET community_core.follow_ddl;

SET client_min_messages = error;
ALTER EXTENSION community_core UPDATE;
SELECT test.equal(string_agg(name, ' '), NULL, 'differences after the update') FROM community_core.verify_module();
SELECT community_core.install_module(module, schema) FROM community_state.module WHERE module <> 'identity';
SELECT test.equal(string_agg(name, ' '), NULL, 'differences after a repair') FROM community_core.verify_module();
SELECT test.equal(string_agg(problem, '; '), NULL, 'problems') FROM community_core.rollups();
SELECT test.equal(string_agg(tgrelid::regclass::text, ' '), 'forum.community_posts', 'tables of modules with a first trigger')
FROM pg_trigger WHERE tgname = '!protect_rollups' AND split_part(tgrelid::regclass::text, '.', 1) IN (SELECT schema FROM community_state.module);

SELECT test.holds(sum(likes_count) > 0, 'there are likes') FROM forum.community_posts;
DELETE FROM forum.community_post_likes;
SELECT test.equal(sum(likes_count), 0, 'likes') FROM forum.community_posts;
