-- modules: forum,spaces
-- slow
-- The application's AFTER triggers update the row again. One name sorts before the module's triggers, and one after.
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO spaces.spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
CREATE FUNCTION test.render() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
    IF TG_TABLE_NAME = 'posts' THEN
        UPDATE spaces.posts SET content = jsonb_build_object('html', 'rendered' || NEW.body) WHERE id = NEW.id;
    ELSE
        UPDATE forum.community_posts SET title = 'rendered' || NEW.content WHERE id = NEW.id;
    END IF;
    RETURN NULL;
END
$$;
CREATE PROCEDURE test.check(word text) LANGUAGE sql SECURITY DEFINER AS $$
    SELECT test.equal((SELECT (v.content ->> 'html', v.metadata ->> 'body', v.created_by)::text
                       FROM spaces.post_versions v ORDER BY v.version_number DESC LIMIT 1),
                      ('rendered' || word, word, test.id(1))::text, 'the last version');
    SELECT test.equal(count(*), 2, 'texts with their rendered word')
    FROM (SELECT words FROM spaces_private.search_words UNION ALL SELECT words FROM forum_private.search_words) w
    WHERE w.words::text LIKE '%rendered' || word || '%';
$$;

DO $$
DECLARE
    name   text;
    writer text;
BEGIN
    FOR name, writer IN SELECT * FROM unnest('{A_render, z_render}'::text[]) n, unnest('{authenticated, service_role}'::text[]) w LOOP
        EXECUTE format('CREATE TRIGGER %1$I AFTER INSERT OR UPDATE OF body ON spaces.posts FOR EACH ROW EXECUTE FUNCTION test.render();
                        CREATE TRIGGER %1$I AFTER INSERT OR UPDATE OF content ON forum.community_posts FOR EACH ROW EXECUTE FUNCTION test.render()', name);
        PERFORM test.be(writer, CASE writer WHEN 'authenticated' THEN test.id(1) END);
        INSERT INTO spaces.posts (space_id, author_id, post_type, title, body) VALUES (test.id(10), test.id(1), 'question', 'Peas', 'oak');
        INSERT INTO forum.community_posts (author_id, content) VALUES (test.id(1), 'oak');
        -- A later edit by the server has no editor.
        IF (name, writer) <> ('z_render', 'service_role') THEN
            CALL test.check('oak');
        END IF;

        PERFORM test.be(1);
        UPDATE spaces.posts SET body = 'elm';
        UPDATE forum.community_posts SET content = 'elm';
        CALL test.check('elm');

        PERFORM test.be(1);
        INSERT INTO spaces.posts (id, space_id, title, body) SELECT id, space_id, title, 'fir' FROM spaces.posts
        ON CONFLICT (id) DO UPDATE SET body = excluded.body;
        UPDATE forum.community_posts SET content = 'fir';
        CALL test.check('fir');

        PERFORM test.be('none');
        DELETE FROM spaces.posts;
        DELETE FROM forum.community_posts;
        EXECUTE format('DROP TRIGGER %1$I ON spaces.posts; DROP TRIGGER %1$I ON forum.community_posts', name);
    END LOOP;
END
$$;
