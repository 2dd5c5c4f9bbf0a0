-- Votes on posts and answers, one per person. A score is the sum of the votes.

CREATE TABLE votes (
    id         uuid        NOT NULL DEFAULT uuid_v7(),
    space_id   uuid        NOT NULL,
    post_id    uuid,
    answer_id  uuid,
    profile_id uuid                 DEFAULT auth.uid(),
    value      smallint    NOT NULL,
    points     integer,
    created_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT votes_pkey PRIMARY KEY (id),
    CONSTRAINT votes_post_id_space_id_fkey FOREIGN KEY (post_id, space_id)
        REFERENCES posts (id, space_id) ON UPDATE CASCADE ON DELETE CASCADE,
    CONSTRAINT votes_answer_id_space_id_fkey FOREIGN KEY (answer_id, space_id)
        REFERENCES answers (id, space_id) ON UPDATE CASCADE ON DELETE CASCADE,
    CONSTRAINT votes_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT votes_post_id_profile_id_key UNIQUE (post_id, profile_id),
    CONSTRAINT votes_answer_id_profile_id_key UNIQUE (answer_id, profile_id),
    CONSTRAINT votes_target_check CHECK (num_nonnulls(post_id, answer_id) = 1),
    CONSTRAINT votes_value_check CHECK (value IN (-1, 1))
);
COMMENT ON TABLE votes IS
    'Up-votes and down-votes of posts and answers, one per person; read and changed by the voter.';
COMMENT ON COLUMN votes.space_id IS
    'The space of the post or answer. The database sets it if it is omitted.';
COMMENT ON COLUMN votes.profile_id IS
    'The voter; NULL for votes that were imported without their voters, and after the account is deleted.';
COMMENT ON COLUMN votes.points IS
    'The reputation points that the vote gave the author, stored so that they can be reversed if it is withdrawn. NULL if none have been awarded yet.';
SELECT community_core.create_value_rules('votes',
    checks => '{"votes_value_check": "value must be 1 or -1"}');
CREATE INDEX votes_post_id_space_id_idx ON votes (post_id, space_id) WHERE post_id IS NOT NULL;
CREATE INDEX votes_answer_id_space_id_idx ON votes (answer_id, space_id)
    WHERE answer_id IS NOT NULL;
CREATE INDEX votes_profile_id_idx ON votes (profile_id);
CREATE INDEX votes_not_credited_idx ON votes (id) WHERE points IS NULL;

CREATE POLICY votes_select_own ON votes
    FOR SELECT TO authenticated USING (profile_id = (SELECT auth.uid()));
CREATE POLICY votes_insert_own ON votes
    FOR INSERT TO authenticated
    WITH CHECK (profile_id = (SELECT auth.uid())
                AND @private@.may_respond(space_id, post_id, answer_id)
                AND (value = 1 OR @private@.is_privileged(space_id, 'vote_down')));
CREATE POLICY votes_delete_own ON votes
    FOR DELETE TO authenticated
    USING (profile_id = (SELECT auth.uid())
           AND community_core.memoized('may_write_in(uuid)', space_id));
CREATE POLICY votes_update_own ON votes
    FOR UPDATE TO authenticated
    USING (profile_id = (SELECT auth.uid())
           AND community_core.memoized('may_write_in(uuid)', space_id))
    WITH CHECK (profile_id = (SELECT auth.uid()));
SELECT community_core.protect_columns('votes',
    immutable => '{space_id,post_id,answer_id,profile_id}', server => '{points,created_at}');

SELECT community_core.create_rollup('posts', 'score', 'sum(value)', 'votes',
    child_key => '{post_id}', parent_key => '{id}');
SELECT community_core.create_rollup('answers', 'score', 'sum(value)', 'votes',
    child_key => '{answer_id}', parent_key => '{id}');

CREATE OR REPLACE FUNCTION voted_author(post_id uuid, answer_id uuid) RETURNS uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN (
        SELECT p.author_id FROM @schema@.posts p WHERE p.id = voted_author.post_id
        UNION ALL
        SELECT a.author_id FROM @schema@.answers a WHERE a.id = voted_author.answer_id);
END;
$$;
COMMENT ON FUNCTION voted_author(uuid, uuid) IS
    'Whom a vote on this post or answer is for; for other functions. Stable. Example: SELECT voted_author(''0199a7c2-0000-7000-8000-000000000001'', NULL)';

-- Runs with the caller's privileges, so that a post or answer that the caller cannot read is
-- treated as missing.
CREATE OR REPLACE FUNCTION prepare_vote() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.answer_id IS NULL THEN
        SELECT p.space_id INTO NEW.space_id FROM @schema@.posts p WHERE p.id = NEW.post_id;
    ELSE
        SELECT a.space_id INTO NEW.space_id FROM @schema@.answers a WHERE a.id = NEW.answer_id;
    END IF;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no % % that you can read', CASE WHEN NEW.answer_id IS NULL THEN 'post' ELSE 'answer' END,
                        coalesce(NEW.answer_id, NEW.post_id)
            USING ERRCODE = 'foreign_key_violation', HINT = 'Vote on a post or on an answer.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION prepare_vote() IS
    'Trigger: a vote lies in its target''s space. Refuses (23503) a vote on what the caller cannot read.';
CREATE OR REPLACE TRIGGER votes_prepare
    BEFORE INSERT ON votes FOR EACH ROW EXECUTE FUNCTION prepare_vote();
CREATE OR REPLACE TRIGGER votes_prepare_change
    BEFORE UPDATE OF value ON votes FOR EACH ROW WHEN (OLD.value <> NEW.value)
    EXECUTE FUNCTION prepare_vote();

CREATE OR REPLACE FUNCTION vote_points(value smallint) RETURNS integer
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN CASE value WHEN 1 THEN community_core.spaces_setting('up_vote_points')
                      ELSE -community_core.spaces_setting('down_vote_points') END;
END;
$$;
COMMENT ON FUNCTION vote_points(smallint) IS
$$Returns the reputation that a vote gives or takes, by the settings `spaces_up_vote_points` and `spaces_down_vote_points`.
Arguments:
- value: 1 for an up-vote, and -1 for a down-vote.
Errors: None.
Example:
-- As Ada:
SELECT vote_points(1::smallint);$$;
GRANT EXECUTE ON FUNCTION vote_points(smallint) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION @private@.weigh_vote() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    author      uuid;
    locked_post uuid;
BEGIN
    IF NEW.answer_id IS NULL THEN
        SELECT CASE WHEN p.locked_at IS NOT NULL THEN p.id END, p.author_id INTO locked_post, author
        FROM @schema@.posts p WHERE p.id = NEW.post_id;
    ELSE
        SELECT CASE WHEN p.locked_at IS NOT NULL THEN p.id END, a.author_id INTO locked_post, author
        FROM @schema@.answers a JOIN @schema@.posts p ON p.id = a.question_id WHERE a.id = NEW.answer_id;
    END IF;
    -- One query spares most votes the three calls below. OFFSET keeps a subquery from hashing its whole table.
    PERFORM FROM @private@.writable_spaces w
    WHERE w.id = NEW.space_id AND w.profile_id = auth.uid()
      AND NOT EXISTS (SELECT FROM @private@.unused_profiles n WHERE n.id = w.profile_id OFFSET 0)
      AND NOT EXISTS (SELECT FROM @schema@.blocks b WHERE b.blocker_id = author AND b.blocked_id = w.profile_id OFFSET 0);
    IF (FOUND AND NEW.profile_id = auth.uid() AND NEW.profile_id <> author AND locked_post IS NULL) IS NOT TRUE THEN
        PERFORM @schema@.require_writer(NEW.space_id, NEW.profile_id);
        IF author = NEW.profile_id THEN
            RAISE EXCEPTION 'person % cannot vote on something of their own', NEW.profile_id
                USING ERRCODE = 'check_violation', HINT = 'Votes are for what others wrote.';
        END IF;
        PERFORM @schema@.require_open_thread(locked_post, author);
        PERFORM @schema@.provide_profile(NEW.profile_id);
    END IF;
    IF NEW.value = -1 THEN
        PERFORM @schema@.require_privilege(NEW.space_id, 'vote_down');
    END IF;
    NEW.points := CASE WHEN author IS NULL THEN 0 ELSE @schema@.vote_points(NEW.value) END;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.weigh_vote() IS
    'Internal. Trigger: notes what a vote is worth, and gives the voter a profile. Refuses a vote on the voter''s own text (23514), and one against a lock or a block, or without the membership or the privilege (42501).';
-- The names sort after votes_prepare, which sets the space.
CREATE OR REPLACE TRIGGER votes_weigh
    BEFORE INSERT ON votes FOR EACH ROW EXECUTE FUNCTION @private@.weigh_vote();
CREATE OR REPLACE TRIGGER votes_weigh_change
    BEFORE UPDATE OF value ON votes FOR EACH ROW WHEN (OLD.value <> NEW.value)
    EXECUTE FUNCTION @private@.weigh_vote();

CREATE OR REPLACE FUNCTION credit_vote() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    vote   record := coalesce(NEW, OLD);
    author uuid;
BEGIN
    -- The text is locked before its author's reputation, as in accept_answer. The counter would lock it afterwards.
    IF vote.answer_id IS NULL THEN
        SELECT p.author_id INTO author FROM @schema@.posts p WHERE p.id = vote.post_id FOR NO KEY UPDATE;
    ELSE
        SELECT a.author_id INTO author FROM @schema@.answers a WHERE a.id = vote.answer_id FOR NO KEY UPDATE;
    END IF;
    IF OLD.id IS NOT NULL THEN
        -- If the post or answer was deleted, its author keeps the points.
        PERFORM @private@.take_back(author, OLD.space_id, CASE OLD.value WHEN 1 THEN 'up_vote' ELSE 'down_vote' END, OLD.points,
                                    jsonb_build_object('vote_id', OLD.id), OLD.created_at);
    END IF;
    IF author IS NOT NULL AND NEW.points <> 0 THEN
        INSERT INTO @schema@.reputation_events (id, profile_id, space_id, event_type, points, metadata, created_at)
        VALUES (community_core.uuid_v7(), author, NEW.space_id, CASE NEW.value WHEN 1 THEN 'up_vote' ELSE 'down_vote' END, NEW.points,
                jsonb_build_object('vote_id', NEW.id), CASE WHEN OLD.id IS NULL THEN NEW.created_at ELSE now() END);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION credit_vote() IS
    'Trigger: gives the author of the target reputation for a vote. Changing or deleting the vote takes back what is left of these points.';
CREATE OR REPLACE TRIGGER votes_credit
    AFTER INSERT OR DELETE ON votes FOR EACH ROW EXECUTE FUNCTION credit_vote();
CREATE OR REPLACE TRIGGER votes_credit_change
    AFTER UPDATE OF value ON votes FOR EACH ROW WHEN (OLD.value <> NEW.value)
    EXECUTE FUNCTION credit_vote();
