-- modules: forum,founders
-- slow
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 31) n;
INSERT INTO forum.community_posts (id, author_id, content, created_at)
SELECT test.id(n), test.id(n), 'quince', now() - n * interval '1 hour' FROM generate_series(1, 30) n;
INSERT INTO forum.community_post_replies (id, post_id, author_id, content, created_at)
SELECT test.id(n), test.id(n), test.id(n), 'medlar', now() - n * interval '1 hour' FROM generate_series(1, 30) n;
INSERT INTO forum.community_resources (id, title, description, type, category, format, file_url, published_at)
SELECT test.id(n), 'damson', 'x', 'tool', 'business', 'pdf', 'https://example.org/a', now() - n * interval '1 hour' FROM generate_series(1, 30) n;
INSERT INTO founders.community_profiles (user_id, display_name) SELECT test.id(n), 'Ada' FROM generate_series(1, 30) n;
INSERT INTO founders.consent_preferences (user_id, category, enabled) SELECT test.id(n), 'directory', true FROM generate_series(1, 30) n;

CREATE TABLE test.shown (kind text, id uuid);
GRANT ALL ON test.shown TO PUBLIC;
CREATE FUNCTION test.shown(text) RETURNS SETOF uuid LANGUAGE sql STABLE AS 'SELECT id FROM test.shown WHERE kind = $1 ORDER BY id';
CREATE POLICY own ON forum.community_posts AS RESTRICTIVE FOR SELECT USING (id IN (SELECT test.shown('post')));
CREATE POLICY own ON forum.community_post_replies AS RESTRICTIVE FOR SELECT USING (id IN (SELECT test.shown('reply')));
CREATE POLICY own ON forum.community_resources AS RESTRICTIVE FOR SELECT USING (id IN (SELECT test.shown('resource')));
CREATE POLICY own ON founders.directory_entries AS RESTRICTIVE FOR SELECT USING (user_id IN (SELECT test.shown('member')));

-- Each reader's order is that of the ids, so a page has the first three shown rows.
CREATE PROCEDURE test.read_random_rows() LANGUAGE plpgsql AS $$
DECLARE
    posts     uuid[];
    resources uuid[];
BEGIN
    FOR round IN 1..5 LOOP
        DELETE FROM test.shown;
        INSERT INTO test.shown
        SELECT kind, test.id(n) FROM unnest('{post,reply,resource,member}'::text[]) kind, generate_series(1, 30) n ORDER BY random() LIMIT 60;
        posts := ARRAY(SELECT test.shown('post'));
        resources := ARRAY(SELECT test.shown('resource'));
        PERFORM test.be(31);
        PERFORM test.equal(ARRAY(SELECT id FROM forum.feed(NULL, 3)), posts[:3], 'feed');
        PERFORM test.equal(ARRAY(SELECT id FROM forum.feed(posts[3], 3)), posts[4:6], 'the second page');
        PERFORM test.equal(ARRAY(SELECT id FROM forum.unread_posts(3)), posts[:3], 'unread_posts');
        PERFORM test.equal(ARRAY(SELECT id FROM forum.search_posts('quince', 3)), posts[:3], 'search_posts');
        PERFORM test.equal(ARRAY(SELECT target_id FROM forum.search_forum('quince', 3)), posts[:3], 'posts in search_forum');
        PERFORM test.equal(ARRAY(SELECT target_id FROM forum.search_forum('medlar', 3)),
                           ARRAY(SELECT id FROM test.shown('reply') id WHERE id = ANY (posts) LIMIT 3), 'replies in search_forum');
        PERFORM test.equal(ARRAY(SELECT user_id FROM founders.search_members('Ada', 3)), ARRAY(SELECT test.shown('member') LIMIT 3));
        PERFORM test.be('anon');
        PERFORM test.equal(ARRAY(SELECT id FROM forum.search_resources('damson', 3)), resources[:3], 'search_resources');
        PERFORM test.equal(ARRAY(SELECT target_id FROM forum.search_forum('damson or quince', 3)), resources[:3], 'a guest''s search');
        PERFORM test.equal(forum.download_resource(resources[1], round || '@example.org'), 'https://example.org/a');
        PERFORM test.fails(format('SELECT forum.download_resource(%L, ''a@example.org'')', test.id(n)), '23503')
        FROM generate_series(1, 30) n WHERE test.id(n) <> ALL (resources);
        PERFORM test.be('none');
    END LOOP;
END $$;
SELECT setseed(0.86);
CALL test.read_random_rows();
ALTER TABLE forum.community_posts ADD p integer DEFAULT 7, ADD ids text, ADD rank text;
ALTER TABLE forum.community_posts DROP ids;
CALL test.read_random_rows();

UPDATE forum.community_posts SET deleted_at = now() WHERE id = test.id(1);
CREATE POLICY own ON forum.resource_files AS RESTRICTIVE FOR SELECT USING (false);
SELECT test.be(31);
SELECT test.equal(sum(p), 21, 'a page follows a deleted post, and has the added column') FROM forum.feed(test.id(1), 3);
SELECT test.equal(count(file_url), 0) FROM forum.search_resources('damson');
SELECT test.fails($$SELECT forum.download_resource(id) FROM forum.resource_catalog$$, '42501', 'may not read the file');
