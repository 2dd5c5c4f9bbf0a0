-- Following a space, a tag or a post, and counting what is unread there.

CREATE TABLE follows (
    id         uuid        NOT NULL DEFAULT gen_random_uuid(),
    profile_id uuid        NOT NULL DEFAULT auth.uid(),
    space_id   uuid        NOT NULL,
    tag_id     uuid,
    post_id    uuid,
    seen_at    timestamptz NOT NULL DEFAULT now(),
    created_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT follows_pkey PRIMARY KEY (id),
    CONSTRAINT follows_target_key UNIQUE NULLS NOT DISTINCT (profile_id, space_id, tag_id, post_id),
    CONSTRAINT follows_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE CASCADE,
    CONSTRAINT follows_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT follows_tag_id_space_id_fkey FOREIGN KEY (tag_id, space_id)
        REFERENCES tags (id, space_id) ON UPDATE CASCADE ON DELETE CASCADE,
    CONSTRAINT follows_post_id_space_id_fkey FOREIGN KEY (post_id, space_id)
        REFERENCES posts (id, space_id) ON UPDATE CASCADE ON DELETE CASCADE,
    CONSTRAINT follows_target_check CHECK (num_nonnulls(tag_id, post_id) <= 1)
);
COMMENT ON TABLE follows IS
    'Spaces, tags and posts that people follow. Notifications of new content obey the preferences. Read and written by the person.';
SELECT community_core.create_value_rules('follows', '{"seen_at": "finite"}');
COMMENT ON COLUMN follows.space_id IS
    'The followed space, or the space of the followed tag or post. For a tag or a post, the database sets it.';
COMMENT ON COLUMN follows.post_id IS
    'The followed post, whose new answers and comments are then reported; NULL if a space or a tag is followed.';
COMMENT ON COLUMN follows.seen_at IS 'The last visit. Newer texts are unread. See mark_seen.';
CREATE INDEX follows_space_id_idx ON follows (space_id);
-- The followers of one post, tag or space, in the order in which batches take them.
CREATE INDEX follows_audience_idx
    ON follows (coalesce(post_id, tag_id, space_id), num_nonnulls(post_id, tag_id), profile_id);
CREATE INDEX follows_tag_id_space_id_idx ON follows (tag_id, space_id) WHERE tag_id IS NOT NULL;
CREATE INDEX follows_post_id_space_id_idx ON follows (post_id, space_id) WHERE post_id IS NOT NULL;

CREATE POLICY follows_select_own ON follows
    FOR SELECT TO authenticated USING (profile_id = (SELECT auth.uid()));
CREATE POLICY follows_insert_own ON follows
    FOR INSERT TO authenticated
    WITH CHECK ((profile_id = (SELECT auth.uid())
                 OR community_core.refuse_other_person(tableoid, 'profile_id'))
                AND may_read_space(space_id));
CREATE POLICY follows_update_own ON follows
    FOR UPDATE TO authenticated USING (profile_id = (SELECT auth.uid()))
    WITH CHECK (profile_id = (SELECT auth.uid()));
CREATE POLICY follows_delete_own ON follows
    FOR DELETE TO authenticated USING (profile_id = (SELECT auth.uid()));
SELECT community_core.protect_columns('follows',
    immutable => '{profile_id,space_id,tag_id,post_id}', server => '{created_at}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON follows FOR EACH ROW EXECUTE FUNCTION provide_profile_of_row('profile_id');

-- Runs with the caller's privileges, so that a tag or post that the caller cannot read is treated
-- as missing.
CREATE OR REPLACE FUNCTION complete_follow() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.tag_id IS NOT NULL THEN
        NEW.tag_id := @schema@.resolve_tag(NEW.tag_id);
        SELECT t.space_id INTO NEW.space_id FROM @schema@.tags t WHERE t.id = NEW.tag_id;
    ELSIF NEW.post_id IS NOT NULL THEN
        SELECT p.space_id INTO NEW.space_id FROM @schema@.posts p WHERE p.id = NEW.post_id;
    ELSE
        PERFORM WHERE @schema@.may_read_space(NEW.space_id);
    END IF;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no % % that you can read',
                        CASE WHEN NEW.tag_id IS NOT NULL THEN 'tag' WHEN NEW.post_id IS NOT NULL THEN 'post' ELSE 'space' END,
                        coalesce(NEW.tag_id, NEW.post_id, NEW.space_id)
            USING ERRCODE = 'foreign_key_violation', HINT = 'Members read a space that is not public: call join_space first.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION complete_follow() IS
    'Trigger: sets the space of a followed tag or post. Refuses objects that the caller cannot read (23503).';
CREATE OR REPLACE TRIGGER follows_complete
    BEFORE INSERT ON follows FOR EACH ROW EXECUTE FUNCTION complete_follow();

CREATE OR REPLACE FUNCTION move_follows() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.follows f SET tag_id = NEW.tag_id
    WHERE f.tag_id = NEW.synonym_tag_id
      AND NOT EXISTS (SELECT FROM @schema@.follows o WHERE o.profile_id = f.profile_id AND o.tag_id = NEW.tag_id);
    DELETE FROM @schema@.follows f WHERE f.tag_id = NEW.synonym_tag_id;
    RETURN NULL;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION move_follows() IS 'Trigger: followers of a synonym follow its tag.';
CREATE OR REPLACE TRIGGER tag_synonyms_move_follows
    AFTER INSERT OR UPDATE OF tag_id, synonym_tag_id, status ON tag_synonyms FOR EACH ROW
    WHEN (NEW.status = 'approved') EXECUTE FUNCTION move_follows();

CREATE OR REPLACE FUNCTION tell_followers_of_post() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    post @schema@.posts;
    tags uuid[];
    tag  uuid;
BEGIN
    IF TG_ARGV[0] = 'space.post' THEN
        PERFORM @private@.tell_followers('space.post', jsonb_build_object('post_id', NEW.id, 'author_id', NEW.author_id), NEW.space_id, '{}');
        IF TG_OP = 'INSERT' THEN
            RETURN NULL;
        END IF;
        -- An approved post got its tags while it was held.
        post := NEW;
        tags := ARRAY(SELECT t.tag_id FROM @schema@.post_tags t WHERE t.post_id = NEW.id ORDER BY t.tag_id);
    ELSE
        SELECT p.* INTO post FROM @schema@.posts p WHERE p.id = NEW.post_id AND p.state = 'published';
        tags := CASE WHEN FOUND THEN ARRAY[NEW.tag_id] ELSE '{}' END;
        -- Waits for a running batch about this post, whose recipients must not be told twice.
        PERFORM FROM @private@.announcements a
        WHERE a.space_id = post.space_id AND a.payload ->> 'post_id' = post.id::text ORDER BY a.id FOR SHARE;
    END IF;
    FOREACH tag IN ARRAY tags LOOP
        PERFORM @private@.tell_followers('tag.post', jsonb_build_object('post_id', post.id, 'author_id', post.author_id, 'tag_id', tag),
                                         post.space_id, '{}');
    END LOOP;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION tell_followers_of_post() IS
    'Trigger: notifies the followers of a space of a published post, or those of a tag of a post that gets it, each person once. Argument: space.post or tag.post.';
CREATE OR REPLACE TRIGGER posts_tell_followers
    AFTER INSERT ON posts FOR EACH ROW WHEN (NEW.state = 'published')
    EXECUTE FUNCTION tell_followers_of_post('space.post');
CREATE OR REPLACE TRIGGER posts_tell_followers_approved
    AFTER UPDATE OF state ON posts FOR EACH ROW
    WHEN (OLD.state = 'held' AND NEW.state = 'published')
    EXECUTE FUNCTION tell_followers_of_post('space.post');
CREATE OR REPLACE TRIGGER post_tags_tell_followers
    AFTER INSERT ON post_tags FOR EACH ROW EXECUTE FUNCTION tell_followers_of_post('tag.post');

CREATE OR REPLACE VIEW unread WITH (security_invoker = true) AS
SELECT f.id AS follow_id, f.space_id, f.tag_id, f.post_id, f.seen_at, new.items, new.last_at
FROM follows f
CROSS JOIN LATERAL (
    SELECT count(*) AS items, max(i.created_at) AS last_at FROM (
        (SELECT p.created_at FROM posts p
         WHERE f.post_id IS NULL AND p.space_id = f.space_id AND p.created_at > f.seen_at
           AND p.state = 'published'
           AND (f.tag_id IS NULL
                OR EXISTS (SELECT FROM post_tags t WHERE t.post_id = p.id AND t.tag_id = f.tag_id))
           AND p.author_id IS DISTINCT FROM f.profile_id
         ORDER BY p.created_at DESC LIMIT 100)
        UNION ALL
        (SELECT a.created_at FROM answers a
         WHERE a.question_id = f.post_id AND a.created_at > f.seen_at AND a.state = 'published'
           AND a.author_id IS DISTINCT FROM f.profile_id LIMIT 100)
        UNION ALL
        (SELECT c.created_at FROM comments c
         WHERE c.post_id = f.post_id AND c.created_at > f.seen_at AND c.state = 'published'
           AND c.author_id IS DISTINCT FROM f.profile_id LIMIT 100)) AS i
) AS new;
COMMENT ON VIEW unread IS
    'Spaces, tags and posts that the caller follows, with the number of texts by others since the last visit and the time of the last. Counts up to 100 posts, answers and comments each.';
GRANT SELECT ON unread TO authenticated, service_role;

CREATE OR REPLACE FUNCTION mark_seen(follow_id uuid DEFAULT NULL) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    result bigint;
BEGIN
    WITH marked AS (
        UPDATE @schema@.follows f SET seen_at = now()
        WHERE f.profile_id = auth.uid() AND (mark_seen.follow_id IS NULL OR f.id = mark_seen.follow_id)
        RETURNING 1)
    SELECT count(*) FROM marked INTO result;
    RETURN result;
END;
$$;
COMMENT ON FUNCTION mark_seen(uuid) IS
$$Marks what the caller follows as read, and returns the number of marked follows.
Arguments:
- follow_id: One row of `follows`. NULL means all that the caller follows.
Errors: None.
Example:
-- As Ada:
SELECT mark_seen();$$;
GRANT EXECUTE ON FUNCTION mark_seen(uuid) TO authenticated;
