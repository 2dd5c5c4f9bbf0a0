-- The number of published posts of each tag. A counter reads only its child, so post_tags repeats
-- the state of the post.

SELECT community_core.create_rollup('tags', 'post_count', 'count(*)', 'post_tags',
    child_key => '{tag_id}', parent_key => '{id}', filter => 'is_published');

CREATE OR REPLACE FUNCTION @private@.copy_post_state(post_ids uuid[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    -- Locks the tags before their rows of post_tags, as merge_tags does.
    PERFORM FROM @schema@.tags t WHERE t.id IN (SELECT l.tag_id FROM @schema@.post_tags l WHERE l.post_id = ANY (post_ids))
    ORDER BY t.id FOR NO KEY UPDATE;
    IF FOUND THEN
        UPDATE @schema@.post_tags l SET is_published = p.state = 'published' FROM @schema@.posts p
        WHERE p.id = ANY (post_ids) AND l.post_id = p.id AND l.is_published <> (p.state = 'published');
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.copy_post_state(uuid[]) IS
    'Internal. Sets post_tags.is_published for posts that the caller has locked. Volatile.';

CREATE OR REPLACE FUNCTION @private@.follow_post_state() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.copy_post_state(ARRAY[NEW.id]);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_post_state() IS
    'Internal. Trigger: the tags of a post count it while it is published.';
-- The trigger is not limited to UPDATE OF state, because automod can hold a post during an UPDATE
-- that does not set that column.
CREATE OR REPLACE TRIGGER posts_follow_state
    AFTER UPDATE ON posts FOR EACH ROW WHEN (OLD.state <> NEW.state)
    EXECUTE FUNCTION @private@.follow_post_state();
