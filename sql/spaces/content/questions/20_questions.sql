-- Questions and answers. A question can have one accepted answer.

CREATE TABLE questions (
    post_id            uuid          NOT NULL,
    space_id           uuid          NOT NULL,
    post_type          text          NOT NULL DEFAULT 'question',
    accepted_answer_id uuid,
    answer_count       integer       NOT NULL DEFAULT 0,
    bounty_amount      numeric(20,4),
    bounty_currency    text,
    bounty_expires_at  timestamptz,
    closed_at          timestamptz,
    closed_by          uuid,
    close_reason       text,
    CONSTRAINT questions_pkey PRIMARY KEY (post_id),
    CONSTRAINT questions_post_id_space_id_key UNIQUE (post_id, space_id),
    -- Ensures that the post has the type question and is in the same space. With several foreign
    -- keys to posts, PostgREST would need a hint to embed the post.
    CONSTRAINT questions_post_id_fkey FOREIGN KEY (post_id, space_id, post_type)
        REFERENCES posts (id, space_id, post_type) ON UPDATE CASCADE ON DELETE CASCADE,
    CONSTRAINT questions_post_type_check CHECK (post_type = 'question'),
    CONSTRAINT questions_closed_by_fkey
        FOREIGN KEY (closed_by) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT questions_bounty_check CHECK (
        num_nonnulls(bounty_amount, bounty_currency) IN (0, 2)
        AND bounty_amount > 0 AND bounty_currency ~ '^[A-Z]{3}$'),
    CONSTRAINT questions_closed_check CHECK (
        (closed_at IS NULL) = (close_reason IS NULL)
        AND (closed_at IS NOT NULL OR closed_by IS NULL)),
    CONSTRAINT questions_close_reason_check CHECK (@private@.is_visible_text(close_reason, 1000))
);
COMMENT ON TABLE questions IS
    'Further data of posts that are questions: the accepted answer, the bounty, and the time of closing.';
COMMENT ON COLUMN questions.post_type IS
    'Always question; with post_id it refers to a post of that type.';
COMMENT ON COLUMN questions.accepted_answer_id IS
    'One of its own answers; written by accept_answer and unaccept_answer.';
COMMENT ON COLUMN questions.answer_count IS 'Published answers, maintained by a counter.';
COMMENT ON COLUMN questions.bounty_amount IS
    'The amount in escrow for a good answer, in bounty_currency; written by the functions of bounties.';
COMMENT ON COLUMN questions.closed_at IS
    'The time at which the question was closed to new answers; NULL while it is open. Written by close_question and reopen_question.';
SELECT community_core.create_value_rules('questions',
    '{"bounty_amount": "finite", "bounty_currency": "currency", "close_reason": "text 1000"}');
SELECT community_core.protect_columns('questions', maintained => '{answer_count}');
CREATE INDEX questions_space_id_idx ON questions (space_id, post_id);
CREATE INDEX questions_accepted_answer_id_post_id_idx ON questions (accepted_answer_id, post_id)
    WHERE accepted_answer_id IS NOT NULL;
CREATE INDEX questions_closed_by_idx ON questions (closed_by) WHERE closed_by IS NOT NULL;

CREATE TABLE answers (
    id              uuid        NOT NULL DEFAULT uuid_v7(),
    question_id     uuid        NOT NULL,
    space_id        uuid        NOT NULL,
    author_id       uuid                 DEFAULT auth.uid(),
    body            text        NOT NULL,
    is_accepted     boolean     NOT NULL DEFAULT false,
    accepted_points integer,
    state           text        NOT NULL DEFAULT 'published',
    hidden_until    timestamptz,
    deleted_at      timestamptz,
    score           integer     NOT NULL DEFAULT 0,
    comment_count   integer     NOT NULL DEFAULT 0,
    created_at      timestamptz NOT NULL DEFAULT now(),
    updated_at      timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT answers_pkey PRIMARY KEY (id),
    CONSTRAINT answers_id_question_id_key UNIQUE (id, question_id),
    CONSTRAINT answers_id_space_id_key UNIQUE (id, space_id),
    CONSTRAINT answers_question_id_space_id_fkey FOREIGN KEY (question_id, space_id)
        REFERENCES questions (post_id, space_id) ON UPDATE CASCADE ON DELETE CASCADE,
    CONSTRAINT answers_author_id_fkey
        FOREIGN KEY (author_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT answers_accepted_points_check CHECK (is_accepted OR accepted_points IS NULL),
    CONSTRAINT answers_body_check CHECK (@private@.is_visible_text(body, 100000)),
    CONSTRAINT answers_state_check
        CHECK (state IN ('published', 'held', 'quarantined', 'removed', 'deleted'))
);
COMMENT ON TABLE answers IS 'Answers to questions. Read by those who read the space.';
COMMENT ON COLUMN answers.author_id IS 'The author; NULL after the account is deleted.';
COMMENT ON COLUMN answers.body IS 'Not blank, at most 100,000 characters.';
COMMENT ON COLUMN answers.is_accepted IS
    'True if it is its question''s accepted_answer_id; maintained by a trigger.';
COMMENT ON COLUMN answers.accepted_points IS
    'The reputation points that the author received when the answer was accepted, stored so that the award can be reversed. NULL if none have been awarded yet.';
COMMENT ON COLUMN answers.state IS
    'One of published, held, quarantined, removed and deleted. Only the author and moderators see a held, quarantined or removed answer, and only moderators see a deleted one. Changed by functions.';
COMMENT ON COLUMN answers.hidden_until IS
    'The time at which a quarantine or removal ends; NULL if it has no end. Maintained from the table sanctions.';
COMMENT ON COLUMN answers.deleted_at IS
    'The time at which the author deleted it. restore_content can undo that for a day.';
COMMENT ON COLUMN answers.score IS 'Up-votes minus down-votes, maintained by a counter.';
COMMENT ON COLUMN answers.comment_count IS
    'Published comments on the answer, maintained by a counter.';
SELECT community_core.create_value_rules('answers', '{"body": "text 100000"}', quota => 'replies');
CREATE INDEX answers_question_id_is_accepted_idx ON answers (question_id, is_accepted);
CREATE UNIQUE INDEX answers_accepted_idx ON answers (question_id) WHERE is_accepted;
CREATE INDEX answers_question_id_space_id_idx ON answers (question_id, space_id);
CREATE INDEX answers_space_id_idx ON answers (space_id, created_at);
CREATE INDEX answers_author_id_idx ON answers (author_id, created_at);

ALTER TABLE questions ADD CONSTRAINT questions_accepted_answer_id_fkey
    FOREIGN KEY (accepted_answer_id, post_id) REFERENCES answers (id, question_id)
    ON DELETE SET NULL (accepted_answer_id);

CREATE POLICY questions_select_reader ON questions
    FOR SELECT TO anon, authenticated
    USING (community_core.memoized('may_read_post(uuid)', post_id));

CREATE POLICY answers_select_anon ON answers
    FOR SELECT TO anon
    USING ((state = 'published' OR (state IN ('quarantined', 'removed') AND hidden_until <= now()))
           AND community_core.memoized('may_read_space(uuid)', space_id)
           AND (author_id = ANY (ARRAY(SELECT b.author_id FROM @private@.shadow_bans b))
                AND @private@.is_hidden(author_id, space_id)) IS NOT TRUE
           AND community_core.memoized('may_read_post(uuid)', question_id));
CREATE POLICY answers_select_authenticated ON answers
    FOR SELECT TO authenticated
    USING (((state = 'published' OR (state IN ('quarantined', 'removed') AND hidden_until <= now()))
            AND community_core.memoized('may_read_space(uuid)', space_id)
            AND (author_id = ANY (ARRAY(SELECT b.author_id FROM @private@.shadow_bans b))
                 AND @private@.is_hidden(author_id, space_id)) IS NOT TRUE
            AND (author_id = ANY (ARRAY(SELECT b.blocked_id FROM blocks b))) IS NOT TRUE
            AND community_core.memoized('may_read_post(uuid)', question_id))
           OR (author_id = (SELECT auth.uid()) AND state <> 'deleted')
           OR community_core.memoized('may_moderate(uuid)', space_id));
CREATE POLICY answers_insert_own ON answers
    FOR INSERT TO authenticated
    WITH CHECK (author_id = (SELECT auth.uid())
                AND @private@.may_respond(space_id, question_id, NULL));
CREATE POLICY answers_update_author_or_editor ON answers
    FOR UPDATE TO authenticated
    USING ((author_id = (SELECT auth.uid())
            AND (state IN ('published', 'held')
                 OR (state IN ('quarantined', 'removed') AND hidden_until <= now()))
            AND community_core.memoized('may_write_in(uuid)', space_id))
           OR (state = 'published' AND @private@.is_privileged(space_id, 'edit')))
    WITH CHECK (may_read_space(space_id));
SELECT community_core.protect_columns('answers', maintained => '{score,comment_count,updated_at}',
    immutable => '{question_id,space_id,author_id}',
    server => '{state,accepted_points,hidden_until,deleted_at,created_at}',
    functions => '{"state": "delete_answer(answer_id), or sanction_content as a moderator",
                   "is_accepted": "accept_answer(answer_id)"}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON answers FOR EACH ROW EXECUTE FUNCTION provide_profile_of_row('author_id');

SELECT community_core.create_rollup('questions', 'answer_count', 'count(*)', 'answers',
    child_key => '{question_id}', parent_key => '{post_id}', filter => $$state = 'published'$$);

-- answers and questions each have a foreign key to the other, so embedding one in the other is
-- ambiguous for PostgREST. These functions select the relationship through question_id.
CREATE OR REPLACE FUNCTION answers(questions) RETURNS SETOF answers LANGUAGE sql STABLE AS $$
    SELECT a.* FROM @schema@.answers a WHERE a.question_id OPERATOR(pg_catalog.=) $1.post_id
$$;
COMMENT ON FUNCTION answers(questions) IS
$$Returns the answers to a question that the caller can read, for requests that embed them.
Arguments:
- $1: A row of `questions`.
Errors: None.
Example:
-- As a guest:
SELECT a.body FROM questions q, answers(q) a;$$;
CREATE OR REPLACE FUNCTION answers(posts) RETURNS SETOF answers LANGUAGE sql STABLE AS $$
    SELECT a.* FROM @schema@.answers a WHERE a.question_id OPERATOR(pg_catalog.=) $1.id
$$;
COMMENT ON FUNCTION answers(posts) IS
$$Returns the answers to a post that the caller can read, for requests that embed them.
Arguments:
- $1: A row of `posts`.
Errors: None.
Example:
-- As a guest:
SELECT p.title, a.body FROM posts p, answers(p) a;$$;
CREATE OR REPLACE FUNCTION questions(answers) RETURNS SETOF questions ROWS 1
LANGUAGE sql STABLE AS $$
    SELECT q.* FROM @schema@.questions q WHERE q.post_id OPERATOR(pg_catalog.=) $1.question_id
$$;
COMMENT ON FUNCTION questions(answers) IS
$$Returns the question of an answer, for requests that embed it.
Arguments:
- $1: A row of `answers`.
Errors: None.
Example:
-- As a guest:
SELECT a.body, q.closed_at FROM answers a, questions(a) q;$$;
GRANT EXECUTE ON FUNCTION answers(questions), answers(posts), questions(answers)
    TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION make_question() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.questions (post_id, space_id) VALUES (NEW.id, NEW.space_id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION make_question() IS
    'Trigger: a post that is a question has its row in questions.';
CREATE OR REPLACE TRIGGER posts_make_question
    AFTER INSERT ON posts FOR EACH ROW WHEN (NEW.post_type = 'question')
    EXECUTE FUNCTION make_question();
SELECT @private@.finish_adopted_rows('{posts}');

-- A trigger creates the row in questions together with the post. If the server then inserts that
-- row itself, the new row replaces the automatic one.
CREATE OR REPLACE FUNCTION take_question() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.posts p SET post_type = 'question' WHERE p.id = NEW.post_id AND p.post_type <> 'question';
    SELECT p.space_id INTO NEW.space_id FROM @schema@.posts p WHERE p.id = NEW.post_id;
    DELETE FROM @schema@.questions q
    WHERE q.post_id = NEW.post_id AND num_nonnulls(q.bounty_amount, q.closed_at) = 0
      AND NOT EXISTS (SELECT FROM @schema@.answers a WHERE a.question_id = q.post_id);
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION take_question() IS
    'Trigger: makes the post of a new question one, and removes its row that nothing has happened to yet.';
CREATE OR REPLACE TRIGGER questions_take
    BEFORE INSERT ON questions FOR EACH ROW WHEN (pg_trigger_depth() = 0)
    EXECUTE FUNCTION take_question();

-- Runs with the caller's privileges, so that a question that the caller cannot read is treated as
-- missing.
CREATE OR REPLACE FUNCTION prepare_answer() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    question record;
BEGIN
    SELECT q.space_id, q.closed_at, q.close_reason, p.locked_at, p.author_id INTO question
    FROM @schema@.questions q JOIN @schema@.posts p ON p.id = q.post_id WHERE q.post_id = NEW.question_id;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'there is no question % that you can read', NEW.question_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'question_id is the id of a post that is a question.';
    END IF;
    PERFORM @schema@.require_writer(question.space_id, NEW.author_id);
    IF question.closed_at IS NOT NULL THEN
        RAISE EXCEPTION 'question % is closed: %', NEW.question_id, question.close_reason
            USING ERRCODE = 'check_violation', HINT = 'Reopen it to allow answers.';
    END IF;
    PERFORM @schema@.require_open_thread(NEW.question_id, question.author_id);
    NEW.space_id := question.space_id;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION prepare_answer() IS
    'Trigger: an answer lies in the space of its question. Refuses an answer to a question that the caller cannot read (23503), by a caller who may not write there (42501), and to a closed one (23514).';
CREATE OR REPLACE TRIGGER answers_prepare
    BEFORE INSERT ON answers FOR EACH ROW EXECUTE FUNCTION prepare_answer();
CREATE OR REPLACE TRIGGER answers_record_activity
    AFTER INSERT ON answers FOR EACH ROW EXECUTE FUNCTION record_activity();

CREATE OR REPLACE FUNCTION delete_answer(answer_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.answers a SET state = 'deleted', deleted_at = now()
    WHERE a.id = delete_answer.answer_id AND a.author_id = @schema@.require_signed_in() AND a.state <> 'deleted';
    RETURN FOUND;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION delete_answer(uuid) IS
$$Hides one of the caller's answers from everybody but moderators.

An accepted answer loses its acceptance.
Arguments:
- answer_id: The answer.
Returns: False if the caller has no such answer, or it was already deleted.
Errors:
- 42501: The caller is not signed in, or is banned from the site.
Example:
-- As Ben:
SELECT delete_answer(:'answer');$$;
GRANT EXECUTE ON FUNCTION delete_answer(uuid) TO authenticated;
