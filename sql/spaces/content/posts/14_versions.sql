-- Versions of posts. Each change of the content adds a version, with the next number. A version is
-- deleted with its post, or by the server.

CREATE TABLE post_versions (
    id             uuid        NOT NULL DEFAULT uuid_v7(),
    post_id        uuid        NOT NULL,
    version_number integer     NOT NULL,
    content        jsonb       NOT NULL,
    metadata       jsonb       NOT NULL,
    created_by     uuid,
    created_at     timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT post_versions_pkey PRIMARY KEY (id),
    CONSTRAINT post_versions_post_id_version_number_key UNIQUE (post_id, version_number),
    CONSTRAINT post_versions_post_id_fkey
        FOREIGN KEY (post_id) REFERENCES posts (id) ON DELETE CASCADE,
    CONSTRAINT post_versions_created_by_fkey
        FOREIGN KEY (created_by) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT post_versions_version_number_check CHECK (version_number > 0)
);
COMMENT ON TABLE post_versions IS
    'Every version of every post, including the present one. The post''s author and the moderators read them; a trigger writes them. The server can delete an earlier version.';
COMMENT ON COLUMN post_versions.version_number IS 'From 1. A version that the server has deleted leaves a gap.';
COMMENT ON COLUMN post_versions.content IS 'The value of posts.content in this version.';
COMMENT ON COLUMN post_versions.metadata IS
    'The other columns: {"title": …, "body": …, "template_id": …}.';
COMMENT ON COLUMN post_versions.created_by IS
    'The author of this version; NULL after the account is deleted, or if nobody was signed in.';
CREATE INDEX post_versions_created_by_idx ON post_versions (created_by);

-- An earlier version can contain what a moderator has edited out, or what automod held.
CREATE OR REPLACE FUNCTION @private@.may_read_versions(post_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.posts p WHERE p.id = post_id
                     AND ((p.author_id = auth.uid() AND p.state <> 'deleted') OR @schema@.may_moderate(p.space_id)));
END;
$$;
COMMENT ON FUNCTION @private@.may_read_versions(uuid) IS
    'Checks whether the caller wrote a post and has not deleted it, or moderates its space. Stable. For policies.';
GRANT EXECUTE ON FUNCTION @private@.may_read_versions(uuid) TO anon, authenticated;
-- Guests get no rows instead of an error, so that a request which embeds versions still works.
CREATE POLICY post_versions_select_reader ON post_versions
    FOR SELECT TO anon, authenticated
    USING (@private@.may_read_versions(post_id));

-- The UPDATE of the post locks its row until the commit, so concurrent changes cannot take the same
-- number.
--
-- An AFTER trigger of the application can update the post again before this one fires, for example to
-- render its body into content. That UPDATE has then stored the present version, and NEW is outdated.
CREATE OR REPLACE FUNCTION record_version() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    previous integer;
    editor   uuid := CASE TG_OP WHEN 'INSERT' THEN NEW.author_id END;
BEGIN
    IF TG_OP = 'UPDATE' THEN
        SELECT (SELECT max(v.version_number) FROM @schema@.post_versions v WHERE v.post_id = NEW.id) INTO previous
        FROM @schema@.posts p
        WHERE p.id = NEW.id AND (p.title, p.body, p.content) IS NOT DISTINCT FROM (NEW.title, NEW.body, NEW.content);
        IF NOT FOUND THEN
            RETURN NULL;
        ELSIF previous IS NULL AND pg_trigger_depth() > 1 THEN
            editor := NEW.author_id;
        END IF;
    END IF;
    IF editor IS DISTINCT FROM auth.uid() THEN
        editor := coalesce((SELECT p.id FROM @schema@.profiles p WHERE p.id = auth.uid()), editor);
    END IF;
    INSERT INTO @schema@.post_versions (id, post_id, version_number, content, metadata, created_by)
    VALUES (community_core.uuid_v7(), NEW.id, 1 + coalesce(previous, 0), NEW.content,
            jsonb_build_object('title', NEW.title, 'body', NEW.body, 'template_id', NEW.template_id), editor)
    ON CONFLICT (post_id, version_number) DO NOTHING;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION record_version() IS
    'Trigger: stores the post''s new content as its next version.';
CREATE OR REPLACE TRIGGER posts_record_first_version
    AFTER INSERT ON posts FOR EACH ROW EXECUTE FUNCTION record_version();
CREATE OR REPLACE TRIGGER posts_record_version
    AFTER UPDATE OF title, body, content ON posts FOR EACH ROW
    WHEN ((OLD.title, OLD.body, OLD.content) IS DISTINCT FROM (NEW.title, NEW.body, NEW.content)
          AND NOT @private@.is_erasing())
    EXECUTE FUNCTION record_version();

-- A version is deleted with its post. If its author's account is deleted, the version loses the
-- author and the author's personal data. Nothing else changes it. Both are done by triggers with
-- the owner's rights, which a client's triggers lack.
--
-- The server can also delete an earlier version, such as one with an address that a moderator has
-- edited out. The present version stays, so that no number is used twice.
CREATE OR REPLACE FUNCTION refuse_change_of_version() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF pg_trigger_depth() > 1
       AND pg_has_role(current_user, (SELECT c.relowner FROM pg_class c WHERE c.oid = TG_RELID), 'USAGE') THEN
        IF TG_OP = 'DELETE' THEN
            IF NOT EXISTS (SELECT FROM @schema@.posts p WHERE p.id = OLD.post_id) THEN
                RETURN OLD;
            END IF;
        ELSIF (NEW.id, NEW.post_id, NEW.version_number, NEW.created_at) = (OLD.id, OLD.post_id, OLD.version_number, OLD.created_at)
              AND (@private@.is_erasing() OR (NEW.created_by IS NULL AND (NEW.content, NEW.metadata) = (OLD.content, OLD.metadata))) THEN
            RETURN NEW;
        END IF;
    END IF;
    IF TG_OP = 'DELETE' AND community_core.is_service() THEN
        PERFORM FROM @schema@.post_versions v WHERE v.post_id = OLD.post_id AND v.version_number > OLD.version_number;
        IF FOUND THEN
            RETURN OLD;
        END IF;
        RAISE EXCEPTION 'version % of post % is the present one, and cannot be deleted', OLD.version_number, OLD.post_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Edit the post first: that makes a new version.';
    END IF;
    RAISE EXCEPTION 'version % of post % cannot be changed', OLD.version_number, OLD.post_id
        USING ERRCODE = 'insufficient_privilege', HINT = 'Edit the post: that makes a new version.';
END;
$$;
COMMENT ON FUNCTION refuse_change_of_version() IS
    'Trigger: a version is never changed. It is deleted with its post, or by the server if a later one exists.';
CREATE OR REPLACE TRIGGER post_versions_refuse_change
    BEFORE UPDATE OR DELETE ON post_versions FOR EACH ROW
    EXECUTE FUNCTION refuse_change_of_version();
