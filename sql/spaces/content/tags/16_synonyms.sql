-- Synonyms of tags. A synonym refers directly to its tag, never to another synonym. A tag that
-- becomes a synonym passes its posts on.

CREATE TABLE tag_synonyms (
    id             uuid        NOT NULL DEFAULT gen_random_uuid(),
    space_id       uuid        NOT NULL,
    tag_id         uuid        NOT NULL,
    synonym_tag_id uuid        NOT NULL,
    status         text        NOT NULL DEFAULT 'proposed',
    created_by     uuid                 DEFAULT auth.uid(),
    created_at     timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT tag_synonyms_pkey PRIMARY KEY (id),
    CONSTRAINT tag_synonyms_tag_id_synonym_tag_id_key UNIQUE (tag_id, synonym_tag_id),
    CONSTRAINT tag_synonyms_tag_id_space_id_fkey FOREIGN KEY (tag_id, space_id)
        REFERENCES tags (id, space_id) ON DELETE CASCADE,
    CONSTRAINT tag_synonyms_synonym_tag_id_space_id_fkey FOREIGN KEY (synonym_tag_id, space_id)
        REFERENCES tags (id, space_id) ON DELETE CASCADE,
    CONSTRAINT tag_synonyms_created_by_fkey
        FOREIGN KEY (created_by) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT tag_synonyms_status_check CHECK (status IN ('proposed', 'approved', 'rejected')),
    CONSTRAINT tag_synonyms_self_check CHECK (tag_id <> synonym_tag_id)
);
COMMENT ON TABLE tag_synonyms IS
    'Synonyms of tags. Members with the privilege suggest_synonym propose them. They take effect when a moderator approves them.';
COMMENT ON COLUMN tag_synonyms.tag_id IS 'The main tag, which posts get instead of the synonym.';
COMMENT ON COLUMN tag_synonyms.synonym_tag_id IS 'The tag that is a synonym of tag_id.';
SELECT community_core.create_value_rules('tag_synonyms',
    checks => '{"tag_synonyms_self_check": "synonym_tag_id must be another tag than tag_id"}');
CREATE UNIQUE INDEX tag_synonyms_approved_idx ON tag_synonyms (synonym_tag_id)
    WHERE status = 'approved';
CREATE INDEX tag_synonyms_tag_id_space_id_idx ON tag_synonyms (tag_id, space_id);
CREATE INDEX tag_synonyms_synonym_tag_id_space_id_idx ON tag_synonyms (synonym_tag_id, space_id);
CREATE INDEX tag_synonyms_space_id_idx ON tag_synonyms (space_id, status);
CREATE INDEX tag_synonyms_created_by_idx ON tag_synonyms (created_by);

CREATE POLICY tag_synonyms_select_reader ON tag_synonyms
    FOR SELECT TO anon, authenticated
    USING (community_core.memoized('may_read_space(uuid)', space_id));
CREATE POLICY tag_synonyms_insert_privileged ON tag_synonyms
    FOR INSERT TO authenticated
    WITH CHECK ((created_by = (SELECT auth.uid())
                 OR community_core.refuse_other_person(tableoid, 'created_by'))
                AND @private@.is_privileged(space_id, 'suggest_synonym'));
CREATE POLICY tag_synonyms_update_moderator ON tag_synonyms
    FOR UPDATE TO authenticated
    USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())))
    WITH CHECK (may_moderate(space_id));
SELECT community_core.protect_columns('tag_synonyms',
    immutable => '{space_id,tag_id,synonym_tag_id,created_by}',
    server => '{created_at}', initial => '{status}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON tag_synonyms FOR EACH ROW
    EXECUTE FUNCTION provide_profile_of_row('created_by');
CREATE OR REPLACE TRIGGER _provide_space
    BEFORE INSERT ON tag_synonyms FOR EACH ROW EXECUTE FUNCTION provide_space_of_tag();
CREATE OR REPLACE TRIGGER _require_privilege
    BEFORE INSERT ON tag_synonyms FOR EACH ROW
    EXECUTE FUNCTION require_privilege_for_row('suggest_synonym');

-- Runs with the caller's rights, so that it reveals no synonym of a private space.
CREATE OR REPLACE FUNCTION resolve_tag(tag_id uuid) RETURNS uuid
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN coalesce((SELECT s.tag_id FROM @schema@.tag_synonyms s
                     WHERE s.synonym_tag_id = resolve_tag.tag_id AND s.status = 'approved'), resolve_tag.tag_id);
END;
$$;
COMMENT ON FUNCTION resolve_tag(uuid) IS
$$Returns the tag of which a tag is an approved synonym, or else the tag itself.
Arguments:
- tag_id: The tag.
Errors: None.
Example:
-- As Ada:
SELECT merge_tags(:'bugs', :'pests');
SELECT name FROM tags WHERE id = resolve_tag(:'bugs');$$;
GRANT EXECUTE ON FUNCTION resolve_tag(uuid) TO anon, authenticated, service_role;

-- Locks both tags in the order of their ids, which also waits for posts that are being tagged. If
-- two concurrent approvals would form a chain or a cycle of synonyms, the second sees the first.
CREATE OR REPLACE FUNCTION keep_synonyms_flat() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM @schema@.tags t
    WHERE t.id IN (NEW.tag_id, NEW.synonym_tag_id) AND t.space_id = NEW.space_id ORDER BY t.id FOR UPDATE;
    -- The foreign keys refuse tags of another space, which say nothing about them.
    IF 2 > (SELECT count(*) FROM @schema@.tags t
            WHERE t.id IN (NEW.tag_id, NEW.synonym_tag_id) AND t.space_id = NEW.space_id) THEN
        RETURN NEW;
    END IF;
    IF @schema@.resolve_tag(NEW.tag_id) <> NEW.tag_id THEN
        RAISE EXCEPTION 'tag % is itself a synonym of tag %', NEW.tag_id, @schema@.resolve_tag(NEW.tag_id)
            USING ERRCODE = 'check_violation', HINT = 'Make it a synonym of that tag.';
    ELSIF EXISTS (SELECT FROM @schema@.tag_synonyms s WHERE s.tag_id = NEW.synonym_tag_id AND s.status = 'approved') THEN
        RAISE EXCEPTION 'tag % has synonyms of its own', NEW.synonym_tag_id
            USING ERRCODE = 'check_violation', HINT = 'merge_tags takes its synonyms along.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_synonyms_flat() IS 'Trigger: refuses synonyms of synonyms.';
CREATE OR REPLACE TRIGGER tag_synonyms_keep_flat
    BEFORE INSERT OR UPDATE OF tag_id, synonym_tag_id, status ON tag_synonyms FOR EACH ROW
    WHEN (NEW.status = 'approved') EXECUTE FUNCTION keep_synonyms_flat();

CREATE OR REPLACE FUNCTION move_tagged_posts() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.post_tags t SET tag_id = NEW.tag_id
    WHERE t.tag_id = NEW.synonym_tag_id
      AND NOT EXISTS (SELECT FROM @schema@.post_tags o WHERE o.post_id = t.post_id AND o.tag_id = NEW.tag_id);
    DELETE FROM @schema@.post_tags t WHERE t.tag_id = NEW.synonym_tag_id;
    UPDATE @schema@.topic_pages p SET tag_id = NEW.tag_id
    WHERE p.tag_id = NEW.synonym_tag_id AND NOT EXISTS (SELECT FROM @schema@.topic_pages o WHERE o.tag_id = NEW.tag_id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION move_tagged_posts() IS
    'Trigger: moves the posts of a synonym to its tag, each once. The topic page moves too, unless the tag has one.';
CREATE OR REPLACE TRIGGER tag_synonyms_move_posts
    AFTER INSERT OR UPDATE OF tag_id, synonym_tag_id, status ON tag_synonyms FOR EACH ROW
    WHEN (NEW.status = 'approved') EXECUTE FUNCTION move_tagged_posts();

-- The lock keeps the tag from becoming a synonym before this row is committed.
CREATE OR REPLACE FUNCTION resolve_post_tag() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    meant uuid;
BEGIN
    NEW.space_id := (SELECT p.space_id FROM @schema@.posts p WHERE p.id = NEW.post_id);
    IF NOT @schema@.editable_post(NEW.post_id) AND NOT community_core.is_service() THEN
        RAISE EXCEPTION 'there is no post % that you may tag', NEW.post_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Its author tags a post, and members with the privilege edit.';
    END IF;
    -- The lock waits for a transaction that hides or publishes the post.
    NEW.is_published := (SELECT p.state FROM @schema@.posts p WHERE p.id = NEW.post_id FOR NO KEY UPDATE) IS NOT DISTINCT FROM 'published';
    LOOP
        PERFORM FROM @schema@.tags t WHERE t.id = NEW.tag_id FOR KEY SHARE;
        meant := @schema@.resolve_tag(NEW.tag_id);
        -- No tag means none, which the column refuses.
        EXIT WHEN meant IS NOT DISTINCT FROM NEW.tag_id;
        NEW.tag_id := meant;
    END LOOP;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION resolve_post_tag() IS
    'Trigger: replaces a synonym by its tag, and sets is_published. Refuses (42501) a caller who may not edit the post.';
CREATE OR REPLACE TRIGGER post_tags_resolve
    BEFORE INSERT ON post_tags FOR EACH ROW EXECUTE FUNCTION resolve_post_tag();

CREATE OR REPLACE FUNCTION merge_tags(from_tag_id uuid, into_tag_id uuid) RETURNS integer
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    space uuid;
    moved integer;
BEGIN
    -- To who does not moderate it, a tag that is there is as one that is not.
    SELECT t.space_id INTO space FROM @schema@.tags t
    WHERE t.id = into_tag_id AND @schema@.may_moderate(t.space_id);
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no tag % that you may merge into', into_tag_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'A moderator of its space merges tags.';
    END IF;
    PERFORM FROM @schema@.tags t
    WHERE t.id IN (from_tag_id, into_tag_id)
       OR t.id IN (SELECT s.synonym_tag_id FROM @schema@.tag_synonyms s WHERE s.tag_id = from_tag_id AND s.status = 'approved')
    ORDER BY t.id FOR UPDATE;
    SELECT count(*) INTO moved FROM @schema@.post_tags t WHERE t.tag_id = from_tag_id;
    DELETE FROM @schema@.tag_synonyms s
    WHERE s.tag_id = from_tag_id AND s.status = 'approved'
      AND EXISTS (SELECT FROM @schema@.tag_synonyms o WHERE o.tag_id = into_tag_id AND o.synonym_tag_id = s.synonym_tag_id);
    UPDATE @schema@.tag_synonyms s SET tag_id = into_tag_id WHERE s.tag_id = from_tag_id AND s.status = 'approved';
    INSERT INTO @schema@.tag_synonyms AS s (space_id, tag_id, synonym_tag_id, status, created_by)
    VALUES (space, into_tag_id, from_tag_id, 'approved', (SELECT p.id FROM @schema@.profiles p WHERE p.id = auth.uid()))
    ON CONFLICT (tag_id, synonym_tag_id) DO UPDATE SET status = 'approved';
    RETURN moved;
END;
$$;
COMMENT ON FUNCTION merge_tags(uuid, uuid) IS
$$Merges one tag into another, and returns the number of posts that had the first.

Its posts and synonyms move to the other tag. Its topic page moves too, unless the other tag has one. A second call moves nothing.
Arguments:
- from_tag_id: The tag that becomes a synonym.
- into_tag_id: The tag that remains.
Errors:
- 23503: The tags belong to different spaces, or the first does not exist.
- 23514: The tags are the same, or `into_tag_id` is itself a synonym.
- 42501: `into_tag_id` does not exist, or the caller does not moderate its space.
Example:
-- As Ada:
SELECT merge_tags(:'bugs', :'pests');$$;
GRANT EXECUTE ON FUNCTION merge_tags(uuid, uuid) TO authenticated, service_role;
