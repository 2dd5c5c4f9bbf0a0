-- Finds where a page of front_page ended, even if its last post has been hidden or deleted since.

CREATE TABLE @private@.deleted_positions (
    id         uuid        NOT NULL,
    space_id   uuid        NOT NULL,
    score      integer     NOT NULL,
    created_at timestamptz NOT NULL,
    deleted_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT deleted_positions_pkey PRIMARY KEY (id)
);
COMMENT ON TABLE @private@.deleted_positions IS
    'The sort keys of posts whose rows the server has deleted. They are kept for at least a day.';
CREATE INDEX deleted_positions_deleted_at_idx ON @private@.deleted_positions (deleted_at);

CREATE OR REPLACE FUNCTION @private@.keep_position() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM @private@.deleted_positions gone WHERE gone.id = ANY (ARRAY(
        SELECT d.id FROM @private@.deleted_positions d WHERE d.deleted_at < now() - interval '1 day'
        ORDER BY d.deleted_at LIMIT 10 FOR UPDATE SKIP LOCKED));
    INSERT INTO @private@.deleted_positions (id, space_id, score, created_at)
    SELECT OLD.id, s.id, OLD.score, OLD.created_at FROM @schema@.spaces s WHERE s.id = OLD.space_id
    ON CONFLICT (id) DO UPDATE
        SET space_id = OLD.space_id, score = OLD.score, created_at = OLD.created_at, deleted_at = now();
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.keep_position() IS
    'Trigger: stores the sort keys of a deleted post, and deletes some that are older than a day.';
CREATE OR REPLACE TRIGGER posts_keep_position
    AFTER DELETE ON posts FOR EACH ROW EXECUTE FUNCTION @private@.keep_position();

CREATE OR REPLACE FUNCTION @private@.post_position(after_id uuid, OUT after_time timestamptz,
                                                   OUT after_score integer)
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    SELECT p.created_at, p.score INTO after_time, after_score FROM @schema@.posts p
    WHERE p.id = after_id AND (p.author_id = auth.uid() OR @schema@.may_read_space(p.space_id));
    IF NOT FOUND THEN
        SELECT d.created_at, d.score INTO after_time, after_score FROM @private@.deleted_positions d
        WHERE d.id = after_id AND @schema@.may_read_space(d.space_id);
    END IF;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no post % in a space that you can read', after_id
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Pass the id of another post of the previous page as after_id.';
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.post_position(uuid) IS
    'Internal. Returns the sort keys of a post in a space that the caller reads, or raises 22023. NULL gives NULLs. Stable.';
GRANT EXECUTE ON FUNCTION @private@.post_position(uuid) TO anon, authenticated, service_role;
