-- The number of published posts of each tag. A counter reads only its child, so post_tags repeats the state of the post.

SELECT community_core.create_counter('post_tags', 'tag_id', 'tags', 'post_count', filter => 'is_published');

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
COMMENT ON FUNCTION @private@.copy_post_state(uuid[]) IS 'Internal. Sets post_tags.is_published for posts that the caller has locked. Volatile.';

CREATE OR REPLACE FUNCTION @private@.follow_post_state() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @private@.copy_post_state(ARRAY[NEW.id]);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_post_state() IS 'Internal. Trigger: the tags of a post count it while it is published.';
-- Names no column, because an automatic rule can hold a post whose UPDATE does not set the state.
CREATE OR REPLACE TRIGGER posts_follow_state
    AFTER UPDATE ON posts FOR EACH ROW WHEN ((OLD.state = 'published') <> (NEW.state = 'published'))
    EXECUTE FUNCTION @private@.follow_post_state();

CREATE TABLE @private@.tag_recount (
    next_post_id uuid NOT NULL,
    CONSTRAINT tag_recount_pkey PRIMARY KEY (next_post_id)
);
COMMENT ON TABLE @private@.tag_recount IS 'Has one row from the upgrade to 0.4.0 until recount_tags has read all posts of post_tags.';

CREATE OR REPLACE FUNCTION recount_tags() RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    first_id uuid;
    post_ids uuid[];
    next_id  uuid;
BEGIN
    DELETE FROM @private@.tag_recount r WHERE true RETURNING r.next_post_id INTO first_id;
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    post_ids := ARRAY(SELECT DISTINCT l.post_id FROM @schema@.post_tags l WHERE l.post_id >= first_id ORDER BY l.post_id LIMIT 1001);
    next_id := post_ids[1001];
    PERFORM @private@.copy_post_state(ARRAY(
        SELECT p.id FROM @schema@.posts p WHERE p.id = ANY (post_ids) AND p.state <> 'published' ORDER BY p.id FOR NO KEY UPDATE));
    INSERT INTO @private@.tag_recount (next_post_id) SELECT next_id WHERE next_id IS NOT NULL;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION recount_tags() IS
    'Internal. Takes posts that were hidden before the upgrade to 0.4.0 out of tags.post_count, 1,000 posts a call. Returns whether more are waiting. Volatile. For maintain().';
