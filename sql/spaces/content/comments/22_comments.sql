-- Comments on posts and answers, in threads.

-- The comments in an adopted table lack path and thread_root_id, which must be filled before they
-- can be made NOT NULL.
CREATE OR REPLACE FUNCTION backfill_comment_paths() RETURNS bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    placed bigint;
    left_over uuid;
BEGIN
    -- The adoption of the table reports other missing or different columns.
    IF 2 > (SELECT pg_catalog.count(*) FROM pg_catalog.pg_attribute a
            WHERE a.attrelid = pg_catalog.to_regclass('@schema@.comments') AND a.attname IN ('id', 'post_id')
              AND a.atttypid = 'uuid'::pg_catalog.regtype)
       OR EXISTS (SELECT FROM pg_catalog.pg_attribute a
                  WHERE a.attrelid = pg_catalog.to_regclass('@schema@.comments') AND a.attname = 'path' AND a.attnotnull) THEN
        RETURN 0;
    END IF;
    ALTER TABLE @schema@.comments
        ADD COLUMN IF NOT EXISTS space_id uuid, ADD COLUMN IF NOT EXISTS parent_id uuid,
        ADD COLUMN IF NOT EXISTS thread_root_id uuid, ADD COLUMN IF NOT EXISTS path text COLLATE "C";
    WITH RECURSIVE thread AS (
        SELECT c.id, c.id AS root, replace(c.id::text, '-', '') AS path FROM @schema@.comments c WHERE c.parent_id IS NULL
        UNION ALL
        SELECT c.id, t.root, t.path || replace(c.id::text, '-', '') FROM thread t JOIN @schema@.comments c ON c.parent_id = t.id)
    UPDATE @schema@.comments c
    SET path = t.path, thread_root_id = t.root,
        space_id = coalesce(c.space_id, (SELECT p.space_id FROM @schema@.posts p WHERE p.id = c.post_id))
    FROM thread t WHERE t.id = c.id;
    GET DIAGNOSTICS placed = ROW_COUNT;
    SELECT c.id INTO left_over FROM @schema@.comments c WHERE c.path IS NULL ORDER BY c.id LIMIT 1;
    IF FOUND THEN
        RAISE EXCEPTION 'comment % does not lead to the beginning of a thread', left_over
            USING ERRCODE = 'foreign_key_violation', HINT = 'Give the parent_id of an existing comment that is not below this one, or NULL.';
    END IF;
    RETURN placed;
END;
$$;
COMMENT ON FUNCTION backfill_comment_paths() IS
    'Sets path, thread_root_id and space_id of the comments of a table that was there before the module, from parent_id where it has one; the installation calls it. Returns how many; 0 where they have their places. Volatile. Errors: 23503 a parent that is not there, or a circle. Example: SELECT backfill_comment_paths()';
SELECT backfill_comment_paths();

-- A function, because PostgreSQL parses the text of a constraint for each statement.
CREATE OR REPLACE FUNCTION @private@.is_comment_path(path text, root_id uuid, parent_id uuid,
                                                     comment_id uuid) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN length(path) % 32 = 0 AND right(path, 32) = replace(comment_id::text, '-', '')
       AND left(path, 32) = replace(root_id::text, '-', '')
       AND coalesce(replace(parent_id::text, '-', ''), '') = right(left(path, -32), 32);
END;
$$;
COMMENT ON FUNCTION @private@.is_comment_path(text, uuid, uuid, uuid) IS
    'Internal. Checks whether a path has the ids from the root to the comment, with 32 hexadecimal digits each. Immutable.';
GRANT EXECUTE ON FUNCTION @private@.is_comment_path(text, uuid, uuid, uuid) TO PUBLIC;

CREATE TABLE comments (
    id             uuid        NOT NULL DEFAULT uuid_v7(),
    space_id       uuid        NOT NULL,
    post_id        uuid        NOT NULL,
    answer_id      uuid,
    parent_id      uuid,
    thread_root_id uuid        NOT NULL,
    path           text        NOT NULL COLLATE "C",
    author_id      uuid                 DEFAULT auth.uid(),
    body           text        NOT NULL,
    mentions       uuid[]      NOT NULL DEFAULT '{}',
    state          text        NOT NULL DEFAULT 'published',
    hidden_until   timestamptz,
    deleted_at     timestamptz,
    created_at     timestamptz NOT NULL DEFAULT now(),
    updated_at     timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT comments_pkey PRIMARY KEY (id),
    CONSTRAINT comments_id_post_id_key UNIQUE (id, post_id),
    CONSTRAINT comments_post_id_space_id_fkey FOREIGN KEY (post_id, space_id)
        REFERENCES posts (id, space_id) ON UPDATE CASCADE ON DELETE CASCADE,
    CONSTRAINT comments_answer_id_post_id_fkey FOREIGN KEY (answer_id, post_id)
        REFERENCES answers (id, question_id) ON DELETE CASCADE,
    -- A reply belongs to the same post as its parent, and a comment with replies cannot be deleted.
    CONSTRAINT comments_parent_id_post_id_fkey
        FOREIGN KEY (parent_id, post_id) REFERENCES comments (id, post_id),
    CONSTRAINT comments_author_id_fkey
        FOREIGN KEY (author_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT comments_body_check CHECK (@private@.is_visible_text(body, 10000)),
    CONSTRAINT comments_mentions_check CHECK (cardinality(mentions) <= 50),
    CONSTRAINT comments_state_check
        CHECK (state IN ('published', 'held', 'quarantined', 'removed', 'deleted')),
    CONSTRAINT comments_path_check
        CHECK (@private@.is_comment_path(path, thread_root_id, parent_id, id))
);
COMMENT ON TABLE comments IS
    'Comments on posts and answers, and replies to comments. People who can read the space read them.';
COMMENT ON COLUMN comments.answer_id IS
    'The answer that is commented on; NULL for a comment on the post itself. A reply inherits the value from its parent.';
COMMENT ON COLUMN comments.parent_id IS
    'The comment to which this one replies; NULL for a top-level comment.';
COMMENT ON COLUMN comments.thread_root_id IS
    'The comment that began the thread; set by the database.';
COMMENT ON COLUMN comments.path IS
    'The ids of the comment''s ancestors, followed by its own. Sorting by it puts each reply below its parent, and siblings in the order of their ids. Use comment_thread to order them by time. Set by the database.';
COMMENT ON COLUMN comments.author_id IS 'The author; NULL after the account is deleted.';
COMMENT ON COLUMN comments.body IS 'Not blank, at most 10,000 characters; <@id> mentions a person.';
COMMENT ON COLUMN comments.mentions IS
    'The people that body mentions and that may read the space, at most 50; set by the database.';
COMMENT ON COLUMN comments.state IS
    'One of published, held, quarantined, removed and deleted. Only the author and moderators see a held, quarantined or removed comment, and only moderators see a deleted one. comment_thread shows a placeholder for a hidden comment with visible replies. Changed by functions.';
COMMENT ON COLUMN comments.hidden_until IS
    'The time at which a quarantine or removal ends; NULL if it has no end. Maintained from the table sanctions.';
COMMENT ON COLUMN comments.deleted_at IS
    'The time at which the author deleted it. restore_content can undo that for a day.';
SELECT community_core.create_value_rules('comments',
    '{"body": "text 10000", "mentions": "list 1000"}', quota => 'replies',
    checks => '{"comments_mentions_check": "mentions must name at most 50 people"}');
CREATE INDEX comments_post_id_path_idx ON comments (post_id, path);
CREATE INDEX comments_post_id_space_id_idx ON comments (post_id, space_id);
CREATE INDEX comments_answer_id_post_id_idx ON comments (answer_id, post_id)
    WHERE answer_id IS NOT NULL;
CREATE INDEX comments_parent_id_post_id_idx ON comments (parent_id, post_id)
    WHERE parent_id IS NOT NULL;
CREATE INDEX comments_space_id_idx ON comments (space_id, created_at);
CREATE INDEX comments_author_id_idx ON comments (author_id, created_at);

CREATE OR REPLACE FUNCTION @private@.is_own_post(post_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE COST 10 SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.posts p WHERE p.id = post_id AND p.author_id = auth.uid());
END;
$$;
COMMENT ON FUNCTION @private@.is_own_post(uuid) IS
    'Checks whether the caller wrote the post and can read it. Stable. For policies.';
GRANT EXECUTE ON FUNCTION @private@.is_own_post(uuid) TO authenticated;

CREATE POLICY comments_select_anon ON comments
    FOR SELECT TO anon
    USING ((state = 'published' OR (state IN ('quarantined', 'removed') AND hidden_until <= now()))
           AND community_core.memoized('may_read_space(uuid)', space_id)
           AND (author_id = ANY (ARRAY(SELECT b.author_id FROM @private@.shadow_bans b))
                AND @private@.is_hidden(author_id, space_id)) IS NOT TRUE
           AND CASE WHEN answer_id IS NULL
                    THEN community_core.memoized('may_read_post(uuid)', post_id)
                    ELSE community_core.memoized('may_read_answer(uuid)', answer_id) END);
CREATE POLICY comments_select_authenticated ON comments
    FOR SELECT TO authenticated
    USING (((state = 'published' OR (state IN ('quarantined', 'removed') AND hidden_until <= now()))
            AND community_core.memoized('may_read_space(uuid)', space_id)
            AND (author_id = ANY (ARRAY(SELECT b.author_id FROM @private@.shadow_bans b))
                 AND @private@.is_hidden(author_id, space_id)) IS NOT TRUE
            AND (author_id = ANY (ARRAY(SELECT b.blocked_id FROM blocks b))
                 -- A blocked person's comments on the caller's own post stay visible, so that the
                 -- caller can delete them.
                 AND NOT @private@.is_own_post(post_id)) IS NOT TRUE
            AND CASE WHEN answer_id IS NULL
                     THEN community_core.memoized('may_read_post(uuid)', post_id)
                     ELSE community_core.memoized('may_read_answer(uuid)', answer_id) END)
           OR (author_id = (SELECT auth.uid()) AND state <> 'deleted')
           OR community_core.memoized('may_moderate(uuid)', space_id));
CREATE POLICY comments_insert_own ON comments
    FOR INSERT TO authenticated
    WITH CHECK (author_id = (SELECT auth.uid())
                AND @private@.may_respond(space_id, post_id, answer_id)
                -- admit_comment cannot check the answer of a reply, which inherits answer_id only
                -- after that trigger has run.
                AND (parent_id IS NULL OR answer_id IS NULL OR may_read_answer(answer_id)));
CREATE POLICY comments_update_own ON comments
    FOR UPDATE TO authenticated
    USING (author_id = (SELECT auth.uid())
           AND (state IN ('published', 'held')
                OR (state IN ('quarantined', 'removed') AND hidden_until <= now()))
           AND community_core.memoized('may_write_in(uuid)', space_id))
    WITH CHECK (author_id = (SELECT auth.uid()));
SELECT community_core.protect_columns('comments',
    maintained => '{thread_root_id,path,mentions,updated_at}',
    immutable => '{space_id,post_id,answer_id,parent_id,author_id}',
    server => '{state,hidden_until,deleted_at,created_at}',
    functions => '{"state": "delete_comment(comment_id), or sanction_content as a moderator"}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON comments FOR EACH ROW EXECUTE FUNCTION provide_profile_of_row('author_id');

SELECT community_core.create_rollup('posts', 'comment_count', 'count(*)', 'comments',
    child_key => '{post_id}', parent_key => '{id}', filter => $$state = 'published' AND answer_id IS NULL$$);
SELECT community_core.create_rollup('answers', 'comment_count', 'count(*)', 'comments',
    child_key => '{answer_id}', parent_key => '{id}', filter => $$state = 'published'$$);

CREATE OR REPLACE FUNCTION people_mentioned(body text, space_id uuid) RETURNS uuid[]
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN (
        SELECT coalesce(pg_catalog.array_agg(p.id ORDER BY p.id), '{}')
        FROM @schema@.profiles p
        WHERE p.id IN (SELECT (m[1])::uuid FROM pg_catalog.regexp_matches(
                           people_mentioned.body, '<@([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})>', 'gi') AS m)
          AND (EXISTS (SELECT FROM @schema@.spaces s WHERE s.id = people_mentioned.space_id AND s.visibility = 'public')
               OR EXISTS (SELECT FROM @schema@.space_members m
                          WHERE m.space_id = people_mentioned.space_id AND m.profile_id = p.id
                            AND (m.status = 'active' OR m.banned_until <= pg_catalog.now()))));
END;
$$;
COMMENT ON FUNCTION people_mentioned(text, uuid) IS
    'Returns the people whom a text mentions by <@id> and who may read the space, each once; for other functions. Stable. Example: SELECT people_mentioned(''Ask <@0199a7c2-0000-7000-8000-000000000002>'', ''0199a7c2-0000-7000-8000-000000000001'')';

CREATE OR REPLACE FUNCTION note_mentions() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    before CONSTANT uuid[] := CASE TG_OP WHEN 'UPDATE' THEN OLD.mentions ELSE '{}' END;
BEGIN
    IF strpos(NEW.body, '<@') = 0 THEN
        NEW.mentions := '{}';
        RETURN NEW;
    END IF;
    NEW.mentions := @schema@.people_mentioned(NEW.body, NEW.space_id);
    -- Refused, not left out: readers would see who is missing.
    IF EXISTS (SELECT FROM @schema@.blocks b
               WHERE b.blocked_id = auth.uid() AND b.blocker_id = ANY (NEW.mentions) AND b.blocker_id <> ALL (before)) THEN
        RAISE EXCEPTION 'a person whom the comment mentions does not accept mentions from you'
            USING ERRCODE = 'insufficient_privilege', HINT = 'Leave the mention out.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION note_mentions() IS
    'Trigger: mentions are the people that body mentions. Refuses (42501) a new mention of a person who has blocked the caller.';
CREATE OR REPLACE TRIGGER comments_note_mentions
    BEFORE INSERT OR UPDATE OF body, mentions ON comments FOR EACH ROW
    EXECUTE FUNCTION note_mentions();
CREATE OR REPLACE TRIGGER comments_record_activity
    AFTER INSERT ON comments FOR EACH ROW EXECUTE FUNCTION record_activity();

CREATE OR REPLACE FUNCTION delete_comment(comment_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person CONSTANT uuid := @schema@.require_signed_in();
BEGIN
    -- The post's key before the comment, as in move_comment.
    PERFORM FROM @schema@.posts p WHERE p.id = (SELECT c.post_id FROM @schema@.comments c WHERE c.id = comment_id) FOR KEY SHARE;
    UPDATE @schema@.comments c SET state = 'deleted', deleted_at = CASE c.author_id WHEN person THEN now() END
    WHERE c.id = delete_comment.comment_id AND c.state <> 'deleted'
      AND (c.author_id = person
           OR (@schema@.has_blocked(person, c.author_id)
               AND EXISTS (SELECT FROM @schema@.posts p WHERE p.id = c.post_id AND p.author_id = person)));
    RETURN FOUND;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION delete_comment(uuid) IS
$$Hides a comment from everybody but moderators.

The comment must be the caller's, or that of a blocked person on the caller's post. A tombstone stays above its replies. `restore_content`
undoes an author's own deletion for a day.
Arguments:
- comment_id: The comment.
Returns: False if there is no such comment, or it was already deleted.
Errors:
- 42501: The caller is not signed in, or is banned from the site.
Example:
-- As Ben:
SELECT delete_comment(:'comment');$$;
GRANT EXECUTE ON FUNCTION delete_comment(uuid) TO authenticated;

-- Guests see the profiles of authors whose texts they can read, and no others.
CREATE POLICY profiles_select_guest ON profiles FOR SELECT TO anon
    USING (@private@.has_readable_text(id));
