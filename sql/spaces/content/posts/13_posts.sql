-- Posts of a space.

CREATE TABLE posts (
    id            uuid        NOT NULL DEFAULT uuid_v7(),
    space_id      uuid        NOT NULL,
    author_id     uuid                 DEFAULT auth.uid(),
    post_type     text        NOT NULL DEFAULT 'post',
    template_id   uuid,
    title         text        NOT NULL,
    body          text        NOT NULL DEFAULT '',
    content       jsonb       NOT NULL DEFAULT '{}',
    state         text        NOT NULL DEFAULT 'published',
    hidden_until  timestamptz,
    deleted_at    timestamptz,
    pinned_at     timestamptz,
    locked_at     timestamptz,
    score         integer     NOT NULL DEFAULT 0,
    comment_count integer     NOT NULL DEFAULT 0,
    created_at    timestamptz NOT NULL DEFAULT now(),
    updated_at    timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT posts_pkey PRIMARY KEY (id),
    -- For foreign keys: rows of a post are in the post's space, and the post of a question has the
    -- type question.
    CONSTRAINT posts_id_space_id_key UNIQUE (id, space_id),
    CONSTRAINT posts_id_space_id_post_type_key UNIQUE (id, space_id, post_type),
    CONSTRAINT posts_space_id_fkey FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT posts_author_id_fkey
        FOREIGN KEY (author_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT posts_template_id_space_id_fkey FOREIGN KEY (template_id, space_id)
        REFERENCES post_templates (id, space_id) ON UPDATE CASCADE ON DELETE SET NULL (template_id),
    CONSTRAINT posts_post_type_check CHECK (post_type <> ''),
    CONSTRAINT posts_title_check CHECK (@private@.is_visible_text(title, 300)),
    -- Each vote updates the row and evaluates this check. octet_length comes first, because unlike
    -- char_length it does not have to read a long text.
    CONSTRAINT posts_body_check CHECK (octet_length(body) <= 100000 OR char_length(body) <= 100000),
    CONSTRAINT posts_state_check
        CHECK (state IN ('published', 'held', 'quarantined', 'removed', 'deleted'))
);
COMMENT ON TABLE posts IS
    'Posts of a space, questions included. People who read the space read them.';
COMMENT ON COLUMN posts.author_id IS 'The author; NULL after the account is deleted.';
COMMENT ON COLUMN posts.post_type IS
    'post, question, or a word of the application''s, such as article. Only a question takes answers.';
COMMENT ON COLUMN posts.template_id IS
    'The template that the post uses, or NULL. The column content must have the template''s required sections.';
COMMENT ON COLUMN posts.body IS 'The text, at most 100,000 characters.';
COMMENT ON COLUMN posts.content IS
    'Structured content for your editor, as any JSON. If the post uses a template, each section is a key.';
COMMENT ON COLUMN posts.state IS
    'One of published, held, quarantined, removed and deleted. Only the author and moderators see a held, quarantined or removed post, and only moderators see a deleted one. Changed by functions.';
COMMENT ON COLUMN posts.hidden_until IS
    'The time at which a quarantine or removal ends; NULL if it has no end. Maintained from the table sanctions.';
COMMENT ON COLUMN posts.deleted_at IS
    'The time at which the author deleted it. restore_content can undo that for a day.';
COMMENT ON COLUMN posts.pinned_at IS
    'The time at which it was pinned above the other posts of its space; see pin_post.';
COMMENT ON COLUMN posts.locked_at IS
    'The time from which only moderators can answer and comment; see lock_thread.';
COMMENT ON COLUMN posts.score IS 'Up-votes minus down-votes, maintained by a counter.';
COMMENT ON COLUMN posts.comment_count IS
    'Published comments on the post itself, maintained by a counter.';
SELECT community_core.create_value_rules('posts',
    '{"post_type": "name 60", "title": "text 300", "body": "text 100000", "content": "json 2000000"}',
    quota => 'posts',
    checks => '{"posts_post_type_check": "post_type must have a visible character",
                "posts_body_check": "body must have at most 100000 characters"}');
-- The feed of a space scans this index backwards. The id orders posts that have the same time.
CREATE INDEX posts_space_id_created_at_idx ON posts (space_id, created_at, id);
CREATE INDEX posts_space_id_state_idx ON posts (space_id, state) WHERE state <> 'published';
CREATE INDEX posts_author_id_idx ON posts (author_id, created_at);
CREATE INDEX posts_template_id_space_id_idx ON posts (template_id, space_id)
    WHERE template_id IS NOT NULL;

CREATE POLICY posts_select_anon ON posts
    FOR SELECT TO anon
    USING ((state = 'published' OR (state IN ('quarantined', 'removed') AND hidden_until <= now()))
           AND community_core.memoized('may_read_space(uuid)', space_id)
           AND (author_id = ANY (ARRAY(SELECT b.author_id FROM @private@.shadow_bans b))
                AND @private@.is_hidden(author_id, space_id)) IS NOT TRUE);
CREATE POLICY posts_select_authenticated ON posts
    FOR SELECT TO authenticated
    USING (((state = 'published' OR (state IN ('quarantined', 'removed') AND hidden_until <= now()))
            AND community_core.memoized('may_read_space(uuid)', space_id)
            AND (author_id = ANY (ARRAY(SELECT b.author_id FROM @private@.shadow_bans b))
                 AND @private@.is_hidden(author_id, space_id)) IS NOT TRUE
            AND (author_id = ANY (ARRAY(SELECT b.blocked_id FROM blocks b))) IS NOT TRUE)
           OR (author_id = (SELECT auth.uid()) AND state <> 'deleted')
           OR community_core.memoized('may_moderate(uuid)', space_id));
CREATE POLICY posts_insert_own ON posts
    FOR INSERT TO authenticated
    WITH CHECK (author_id = (SELECT auth.uid()) AND may_write_in(space_id));
CREATE POLICY posts_update_author_or_editor ON posts
    FOR UPDATE TO authenticated
    USING ((author_id = (SELECT auth.uid())
            AND (state IN ('published', 'held')
                 OR (state IN ('quarantined', 'removed') AND hidden_until <= now()))
            AND community_core.memoized('may_write_in(uuid)', space_id))
           OR (state = 'published' AND @private@.is_privileged(space_id, 'edit')))
    -- This does not repeat the conditions on state, because automod may change an edited post to
    -- held.
    WITH CHECK (may_read_space(space_id));
SELECT community_core.protect_columns('posts', maintained => '{score,comment_count,updated_at}',
    immutable => '{space_id,author_id,post_type}',
    server => '{state,hidden_until,deleted_at,pinned_at,locked_at,created_at}',
    functions => '{"state": "delete_post(post_id), or sanction_content as a moderator",
                   "pinned_at": "pin_post(post_id)", "locked_at": "lock_thread(post_id)"}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON posts FOR EACH ROW EXECUTE FUNCTION provide_profile_of_row('author_id');

CREATE OR REPLACE FUNCTION may_read_post(post_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.posts p WHERE p.id = may_read_post.post_id);
END;
$$;
COMMENT ON FUNCTION may_read_post(uuid) IS
$$Checks whether the policies of `posts` show a post to the caller.
Arguments:
- post_id: The post.
Errors: None.
Example:
-- As a guest:
SELECT may_read_post(:'question') AS published, may_read_post(:'post') AS quarantined;$$;
GRANT EXECUTE ON FUNCTION may_read_post(uuid) TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION require_writer_of_row() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_NARGS > 0 THEN
        PERFORM @schema@.require_writer(NEW.space_id, NEW.sponsor_id);
    ELSIF (NEW.author_id = auth.uid() AND @schema@.may_write_in(NEW.space_id)) IS NOT TRUE THEN
        PERFORM @schema@.require_writer(NEW.space_id, NEW.author_id);
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION require_writer_of_row() IS
    'Trigger: refuses (42501) a post by a caller who may not write in its space, and says why. Argument: sponsor_id for a bounty.';
CREATE OR REPLACE TRIGGER _require_writer
    BEFORE INSERT ON posts FOR EACH ROW EXECUTE FUNCTION require_writer_of_row();

CREATE OR REPLACE FUNCTION check_required_sections() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET standard_conforming_strings = on AS $$
DECLARE
    template @schema@.post_templates;
    section  text;
BEGIN
    -- A template of another space is refused by the foreign key, which says nothing about it.
    SELECT t.* INTO template FROM @schema@.post_templates t WHERE t.id = NEW.template_id AND t.space_id = NEW.space_id;
    IF template.content_type <> NEW.post_type THEN
        RAISE EXCEPTION 'template % is for a %, not for a %', NEW.template_id, template.content_type, NEW.post_type
            USING ERRCODE = 'check_violation', HINT = 'Choose a template of this kind of post, or none.';
    END IF;
    FOR section IN SELECT jsonb_array_elements_text(template.config -> 'required') LOOP
        IF NOT coalesce(CASE jsonb_typeof(NEW.content -> section)
                             WHEN 'string' THEN NEW.content ->> section ~ '@visible@'
                             WHEN 'array'  THEN NEW.content -> section <> '[]'
                             WHEN 'object' THEN NEW.content -> section <> '{}'
                             ELSE NEW.content -> section <> 'null' END, false) THEN
            RAISE EXCEPTION 'the section "%" that template % requires is empty', section, NEW.template_id
                USING ERRCODE = 'check_violation',
                      HINT = format('Fill it in: content has a key %s that is not blank.', section);
        END IF;
    END LOOP;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION check_required_sections() IS
    'Trigger: a post written by a template is of its content_type and fills in every section in config.required. An older post must meet new requirements at its next edit.';
CREATE OR REPLACE TRIGGER posts_check_required_sections
    BEFORE INSERT ON posts FOR EACH ROW
    WHEN (NEW.template_id IS NOT NULL) EXECUTE FUNCTION check_required_sections();
CREATE OR REPLACE TRIGGER posts_check_required_sections_again
    BEFORE UPDATE OF template_id, content ON posts FOR EACH ROW
    WHEN (NEW.template_id IS NOT NULL AND NOT @private@.is_erasing())
    EXECUTE FUNCTION check_required_sections();

-- Updates the membership at most every five minutes, so that a busy author does not rewrite it with
-- every post.
CREATE OR REPLACE FUNCTION record_activity() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.space_members m SET last_active_at = now()
    WHERE m.space_id = NEW.space_id AND m.profile_id = NEW.author_id
      AND (m.last_active_at IS NULL OR m.last_active_at < now() - interval '5 minutes');
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION record_activity() IS
    'Trigger: notes when a member was last active, to within five minutes.';
CREATE OR REPLACE TRIGGER posts_record_activity
    AFTER INSERT ON posts FOR EACH ROW EXECUTE FUNCTION record_activity();

CREATE OR REPLACE FUNCTION delete_post(post_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.posts p SET state = 'deleted', deleted_at = now()
    WHERE p.id = delete_post.post_id AND p.author_id = @schema@.require_signed_in() AND p.state <> 'deleted';
    RETURN FOUND;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION delete_post(uuid) IS
$$Hides one of the caller's posts, with its answers and comments, from everybody but moderators.

`restore_content` undoes the deletion for a day.
Arguments:
- post_id: The post.
Returns: False if the caller has no such post, or it was already deleted.
Errors:
- 42501: The caller is not signed in, or is banned from the site.
Example:
-- As Ada:
SELECT delete_post(:'question');$$;
GRANT EXECUTE ON FUNCTION delete_post(uuid) TO authenticated;
