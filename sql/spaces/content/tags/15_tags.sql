-- Tags of a space, and the posts that have them.

CREATE TABLE tags (
    id          uuid        NOT NULL DEFAULT gen_random_uuid(),
    space_id    uuid        NOT NULL,
    name        text        NOT NULL,
    description text        NOT NULL DEFAULT '',
    post_count  integer     NOT NULL DEFAULT 0,
    created_at  timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT tags_pkey PRIMARY KEY (id),
    CONSTRAINT tags_id_space_id_key UNIQUE (id, space_id),
    CONSTRAINT tags_space_id_name_key UNIQUE (space_id, name),
    CONSTRAINT tags_space_id_fkey FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT tags_name_check
        CHECK (name = lower(name) AND name !~ '[\t-\r]' AND char_length(name) BETWEEN 1 AND 60),
    CONSTRAINT tags_description_check CHECK (char_length(description) <= 10000)
);
COMMENT ON TABLE tags IS 'The tags of a space. Read by those who read the space.';
COMMENT ON COLUMN tags.name IS 'One line of at most 60 characters, stored in lower case.';
COMMENT ON COLUMN tags.post_count IS
    'The number of published posts with this tag, maintained by the counter engine. Posts under a shadow ban count.';
SELECT community_core.create_value_rules('tags', '{"name": "tag", "description": "text 10000"}',
    quota => 'listings',
    checks => '{"tags_name_check": "name must be one line of text, such as raised beds"}');

CREATE POLICY tags_select_reader ON tags
    FOR SELECT TO anon, authenticated
    USING (community_core.memoized('may_read_space(uuid)', space_id));
CREATE POLICY tags_insert_privileged ON tags
    FOR INSERT TO authenticated WITH CHECK (@private@.is_privileged(space_id, 'create_tag'));
CREATE POLICY tags_update_moderator ON tags
    FOR UPDATE TO authenticated
    USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())))
    WITH CHECK (may_moderate(space_id));
CREATE POLICY tags_delete_moderator ON tags
    FOR DELETE TO authenticated USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())));
CREATE OR REPLACE TRIGGER _require_privilege
    BEFORE INSERT ON tags FOR EACH ROW EXECUTE FUNCTION require_privilege_for_row('create_tag');
SELECT community_core.protect_columns('tags', maintained => '{post_count}',
    immutable => '{space_id}', server => '{created_at}');

-- Runs with the caller's privileges, so that a row that the caller cannot read is treated as
-- missing.
CREATE OR REPLACE FUNCTION provide_space_of_tag() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.space_id := coalesce(NEW.space_id, (SELECT t.space_id FROM @schema@.tags t WHERE t.id = NEW.tag_id));
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION provide_space_of_tag() IS
    'Trigger: what belongs to a tag is in the space of the tag; a client can leave it out.';

CREATE TABLE post_tags (
    post_id      uuid    NOT NULL,
    tag_id       uuid    NOT NULL,
    space_id     uuid    NOT NULL,
    is_published boolean NOT NULL DEFAULT true,
    -- PostgREST recognizes a many-to-many relationship only if the primary key has all columns of
    -- both foreign keys, so it includes space_id.
    CONSTRAINT post_tags_pkey PRIMARY KEY (post_id, space_id, tag_id),
    CONSTRAINT post_tags_post_id_tag_id_key UNIQUE (post_id, tag_id),
    CONSTRAINT post_tags_post_id_space_id_fkey FOREIGN KEY (post_id, space_id)
        REFERENCES posts (id, space_id) ON DELETE CASCADE,
    CONSTRAINT post_tags_tag_id_space_id_fkey FOREIGN KEY (tag_id, space_id)
        REFERENCES tags (id, space_id) ON DELETE CASCADE
);
COMMENT ON TABLE post_tags IS
    'Tags of posts. Both belong to one space. People who see the post read them.';
COMMENT ON COLUMN post_tags.tag_id IS
    'The tag, never a synonym: a trigger replaces a synonym by its tag.';
COMMENT ON COLUMN post_tags.space_id IS
    'The space of the post and the tag. It defaults to the post''s space.';
COMMENT ON COLUMN post_tags.is_published IS
    'True while the post is published; maintained by triggers, for tags.post_count.';
CREATE INDEX post_tags_tag_id_space_id_idx ON post_tags (tag_id, space_id);

CREATE POLICY post_tags_select_reader ON post_tags
    FOR SELECT TO anon, authenticated
    USING (community_core.memoized('may_read_post(uuid)', post_id));
-- People who may edit a post may also tag it.
CREATE OR REPLACE FUNCTION editable_post(post_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN EXISTS (
        SELECT FROM @schema@.posts p
        WHERE p.id = editable_post.post_id
          AND ((p.author_id = auth.uid() AND p.state IN ('published', 'held')
                AND @schema@.may_write_in(p.space_id))
               OR (p.state = 'published' AND @private@.is_privileged(p.space_id, 'edit'))));
END;
$$;
COMMENT ON FUNCTION editable_post(uuid) IS
$$Checks whether the caller may edit a post, as its author or with the privilege `edit`.
Arguments:
- post_id: The post.
Errors: None.
Example:
-- As Ben:
SELECT editable_post(:'question');$$;
GRANT EXECUTE ON FUNCTION editable_post(uuid) TO authenticated, service_role;
CREATE POLICY post_tags_insert_editor ON post_tags
    FOR INSERT TO authenticated WITH CHECK (editable_post(post_id));
-- No column can be changed. This policy exists so that an upsert of an existing row succeeds.
CREATE POLICY post_tags_update_editor ON post_tags
    FOR UPDATE TO authenticated USING (editable_post(post_id)) WITH CHECK (editable_post(post_id));
CREATE POLICY post_tags_delete_editor ON post_tags
    FOR DELETE TO authenticated USING (editable_post(post_id));
SELECT community_core.protect_columns('post_tags', maintained => '{is_published}',
    immutable => '{post_id,tag_id,space_id}');
