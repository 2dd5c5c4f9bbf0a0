-- modules: spaces:content
-- slow
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO spaces.spaces (id, slug, name, created_by) VALUES (test.id(1), 'blog', 'Blog', test.id(1));
INSERT INTO spaces.posts (id, space_id, author_id, title) VALUES (test.id(1), test.id(1), test.id(1), 'Hello');
SELECT setseed(0.86);
DO $$
BEGIN
    FOR n IN 1..40 LOOP
        INSERT INTO spaces.comments (id, post_id, author_id, body, created_at, parent_id)
        VALUES (md5(n::text)::uuid, test.id(1), test.id(1), 'Yes', date '2025-01-01' + (5 * random())::integer,
                (SELECT id FROM spaces.comments WHERE n > 6 AND length(path) < 128 ORDER BY random() LIMIT 1));
    END LOOP;
END $$;
CREATE FUNCTION test.below(parent uuid) RETURNS SETOF uuid LANGUAGE plpgsql AS $$
DECLARE
    child uuid;
BEGIN
    FOR child IN SELECT id FROM spaces.comments WHERE parent_id IS NOT DISTINCT FROM parent ORDER BY created_at, id LOOP
        RETURN NEXT child;
        RETURN QUERY SELECT test.below(child);
    END LOOP;
END $$;
SELECT ARRAY(SELECT test.below(NULL)) AS expected \gset
UPDATE spaces.comments SET state = 'deleted' WHERE id IN (SELECT parent_id FROM spaces.comments) AND random() < 0.5;
SELECT test.be('anon');
SELECT test.equal(array_agg(id), :'expected'), test.holds(count(body) < 40, 'tombstones keep their place') FROM spaces.comment_thread(test.id(1));
