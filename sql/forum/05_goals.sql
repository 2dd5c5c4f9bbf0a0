-- Goals of people and their progress. Functions start, pause, resume and complete a goal; a person
-- writes only the progress.

CREATE TABLE user_goal_history (
    id           uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id      uuid        NOT NULL,
    goal_id      uuid        NOT NULL,
    status       text        NOT NULL DEFAULT 'active',
    progress     integer     NOT NULL DEFAULT 0,
    started_at   timestamptz NOT NULL DEFAULT now(),
    completed_at timestamptz,
    paused_at    timestamptz,
    created_at   timestamptz NOT NULL DEFAULT now(),
    updated_at   timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT user_goal_history_pkey PRIMARY KEY (id),
    CONSTRAINT user_goal_history_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT user_goal_history_goal_id_fkey
        FOREIGN KEY (goal_id) REFERENCES track_goals (id) ON DELETE CASCADE,
    CONSTRAINT user_goal_history_status_check CHECK (status IN ('active', 'completed', 'paused')),
    CONSTRAINT user_goal_history_progress_check CHECK (progress BETWEEN 0 AND 100),
    CONSTRAINT user_goal_history_completed_check
        CHECK ((status = 'completed') = (completed_at IS NOT NULL)),
    CONSTRAINT user_goal_history_paused_check CHECK ((status = 'paused') = (paused_at IS NOT NULL)),
    CONSTRAINT user_goal_history_dates_check
        CHECK (isfinite(started_at) AND completed_at >= started_at AND completed_at < 'infinity')
);
COMMENT ON TABLE user_goal_history IS
    'Attempts at goals, with their status and progress. People read their own. A person has at most one active attempt at each goal.';
COMMENT ON COLUMN user_goal_history.progress IS
    'The progress in percent, as reported by the person. It is 100 once the goal is completed.';
SELECT community_core.create_value_rules('user_goal_history',
    checks => '{"user_goal_history_dates_check": "completed_at must be finite, and not before a finite started_at"}');
CREATE UNIQUE INDEX user_goal_history_user_id_goal_id_active_key
    ON user_goal_history (user_id, goal_id) WHERE status = 'active';
CREATE INDEX idx_user_goal_history_goal ON user_goal_history (goal_id);
CREATE INDEX idx_user_goal_history_status ON user_goal_history (status);
CREATE INDEX idx_user_goal_history_user_status ON user_goal_history (user_id, status);

CREATE POLICY user_goal_history_select_own ON user_goal_history
    FOR SELECT TO authenticated USING (user_id = (SELECT @private@.caller_id()));
CREATE POLICY user_goal_history_update_own ON user_goal_history
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT @private@.caller_id()) AND status <> 'completed')
    WITH CHECK (user_id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('user_goal_history', maintained => '{updated_at}',
    server => '{user_id, goal_id, started_at, completed_at, paused_at, created_at}',
    functions => '{"status": "pause_goal, resume_goal or complete_goal"}');

CREATE OR REPLACE FUNCTION keep_goal_times() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.completed_at := CASE WHEN NEW.status = 'completed' THEN coalesce(NEW.completed_at, GREATEST(pg_catalog.now(), NEW.started_at)) END;
    NEW.paused_at := CASE WHEN NEW.status = 'paused' THEN coalesce(NEW.paused_at, pg_catalog.now()) END;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_goal_times() IS
    'Trigger: completed_at and paused_at follow the status, also where only the status is sent.';
CREATE OR REPLACE TRIGGER user_goal_history_keep_times
    BEFORE INSERT OR UPDATE OF status ON user_goal_history FOR EACH ROW
    EXECUTE FUNCTION keep_goal_times();

CREATE OR REPLACE FUNCTION start_goal(goal_id uuid) RETURNS user_goal_history
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
<<own>>
DECLARE
    person CONSTANT uuid := @schema@.require_user();
    entry  @schema@.user_goal_history;
BEGIN
    IF NOT EXISTS (SELECT FROM @schema@.track_goals g WHERE g.id = start_goal.goal_id) THEN
        RAISE EXCEPTION 'there is no goal %', coalesce(start_goal.goal_id::text, 'NULL')
            USING ERRCODE = 'foreign_key_violation', HINT = 'Give the id of a row of track_goals.';
    ELSIF EXISTS (SELECT FROM @schema@.user_goal_history h
                  WHERE h.user_id = own.person AND h.goal_id = start_goal.goal_id AND h.status = 'paused') THEN
        RAISE EXCEPTION 'goal % is paused', start_goal.goal_id
            USING ERRCODE = 'check_violation', HINT = 'Go on with it by resume_goal.';
    END IF;
    INSERT INTO @schema@.user_goal_history (user_id, goal_id) VALUES (person, start_goal.goal_id)
    ON CONFLICT (user_id, goal_id) WHERE status = 'active' DO NOTHING
    RETURNING * INTO entry;
    IF NOT FOUND THEN
        SELECT h.* INTO entry FROM @schema@.user_goal_history h
        WHERE h.user_id = own.person AND h.goal_id = start_goal.goal_id AND h.status = 'active';
    END IF;
    RETURN entry;
END;
$$;
COMMENT ON FUNCTION start_goal(uuid) IS
$$Starts a goal for the caller, and returns the active entry.

If the goal is active, the call changes nothing. A completed goal can be started again.
Arguments:
- goal_id: The goal, by its id in `track_goals`.
Errors:
- 23503: The goal does not exist.
- 23514: The caller has paused the goal.
- 42501: The caller is not signed in.
Example:
-- As Ben:
SELECT status, progress FROM start_goal(:'goal');$$;

CREATE OR REPLACE FUNCTION pause_goal(goal_id uuid) RETURNS user_goal_history
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person CONSTANT uuid := @schema@.require_user();
    entry  @schema@.user_goal_history;
BEGIN
    UPDATE @schema@.user_goal_history h SET status = 'paused', paused_at = pg_catalog.now()
    WHERE h.user_id = person AND h.goal_id = pause_goal.goal_id AND h.status = 'active'
    RETURNING h.* INTO entry;
    IF NOT FOUND THEN
        PERFORM @schema@.refuse_goal_step(pause_goal.goal_id, 'active');
    END IF;
    RETURN entry;
END;
$$;
COMMENT ON FUNCTION pause_goal(uuid) IS
$$Pauses the caller's active entry for a goal, and returns it.
Arguments:
- goal_id: The goal, by its id in `track_goals`.
Errors:
- 23514: The caller has no active entry for the goal.
- 42501: The caller is not signed in.
Example:
-- As Ada:
SELECT status FROM pause_goal(:'goal');$$;

-- An application may have stored several paused attempts at one goal. This resumes the one that was
-- paused last.
CREATE OR REPLACE FUNCTION resume_goal(goal_id uuid) RETURNS user_goal_history
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person CONSTANT uuid := @schema@.require_user();
    entry  @schema@.user_goal_history;
BEGIN
    IF EXISTS (SELECT FROM @schema@.user_goal_history h
               WHERE h.user_id = person AND h.goal_id = resume_goal.goal_id AND h.status = 'active') THEN
        PERFORM @schema@.refuse_goal_step(resume_goal.goal_id, 'paused');
    END IF;
    UPDATE @schema@.user_goal_history h SET status = 'active', paused_at = NULL
    WHERE h.status = 'paused' AND h.id = (
        SELECT p.id FROM @schema@.user_goal_history p
        WHERE p.user_id = person AND p.goal_id = resume_goal.goal_id AND p.status = 'paused'
        ORDER BY p.paused_at DESC, p.id LIMIT 1)
    RETURNING h.* INTO entry;
    IF NOT FOUND THEN
        PERFORM @schema@.refuse_goal_step(resume_goal.goal_id, 'paused');
    END IF;
    RETURN entry;
END;
$$;
COMMENT ON FUNCTION resume_goal(uuid) IS
$$Resumes the caller's paused entry for a goal, and returns it.
Arguments:
- goal_id: The goal, by its id in `track_goals`.
Errors:
- 23514: The caller has no paused entry for the goal, or has an active one.
- 42501: The caller is not signed in.
Example:
-- As Ada:
SELECT status FROM pause_goal(:'goal');
SELECT status FROM resume_goal(:'goal');$$;

CREATE OR REPLACE FUNCTION complete_goal(goal_id uuid) RETURNS user_goal_history
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person CONSTANT uuid := @schema@.require_user();
    entry  @schema@.user_goal_history;
BEGIN
    UPDATE @schema@.user_goal_history h
    SET status = 'completed', completed_at = GREATEST(pg_catalog.now(), h.started_at), progress = 100
    WHERE h.user_id = person AND h.goal_id = complete_goal.goal_id AND h.status = 'active'
    RETURNING h.* INTO entry;
    IF NOT FOUND THEN
        PERFORM @schema@.refuse_goal_step(complete_goal.goal_id, 'active');
    END IF;
    RETURN entry;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION complete_goal(uuid) IS
$$Completes the caller's active entry for a goal, computes its metrics, and returns the entry.
Arguments:
- goal_id: The goal, by its id in `track_goals`.
Errors:
- 23514: The caller has no active entry for the goal.
- 42501: The caller is not signed in.
Example:
-- As Ada:
SELECT status, progress FROM complete_goal(:'goal');$$;

CREATE OR REPLACE FUNCTION refuse_goal_step(goal_id uuid, wanted text) RETURNS void
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    status CONSTANT text := (SELECT h.status FROM @schema@.user_goal_history h
                             WHERE h.user_id = auth.uid() AND h.goal_id = refuse_goal_step.goal_id
                             ORDER BY h.status = 'active' DESC, h.updated_at DESC LIMIT 1);
BEGIN
    RAISE EXCEPTION 'goal % is %, not %', refuse_goal_step.goal_id, coalesce(status, 'not started'), wanted
        USING ERRCODE = 'check_violation',
              HINT = 'start_goal, then pause_goal and resume_goal as often as needed, then complete_goal.';
END;
$$;
COMMENT ON FUNCTION refuse_goal_step(uuid, text) IS
    'Raises 23514 with the status of the caller''s goal and the status that the step needs. For other functions.';
GRANT EXECUTE ON FUNCTION start_goal(uuid), pause_goal(uuid), resume_goal(uuid), complete_goal(uuid)
    TO authenticated, service_role;

CREATE OR REPLACE FUNCTION keep_current_goal() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- An ORM sends the unchanged status when it saves the progress of a goal.
    IF TG_OP = 'UPDATE' AND (OLD.user_id, OLD.goal_id, OLD.status)
                            IS NOT DISTINCT FROM (NEW.user_id, NEW.goal_id, NEW.status) THEN
        RETURN NULL;
    END IF;
    IF TG_OP <> 'DELETE' AND NEW.status = 'active' THEN
        UPDATE @schema@.profiles p SET current_goal_id = NEW.goal_id
        WHERE p.id = NEW.user_id AND p.current_goal_id IS DISTINCT FROM NEW.goal_id;
        IF NOT FOUND AND NOT EXISTS (SELECT FROM @schema@.profiles p WHERE p.id = NEW.user_id) THEN
            BEGIN
                INSERT INTO @schema@.profiles (id, current_goal_id) VALUES (NEW.user_id, NEW.goal_id);
            EXCEPTION WHEN integrity_constraint_violation THEN
                -- An adopted table can demand more of a profile. Then the application creates it.
                NULL;
            END;
        END IF;
    ELSIF TG_OP <> 'INSERT' AND OLD.status = 'active' THEN
        -- Waits for a transaction that ends another goal of this person, so that the UPDATE sees its result.
        PERFORM FROM @schema@.profiles p WHERE p.id = OLD.user_id FOR NO KEY UPDATE;
        IF current_setting('transaction_isolation') <> 'read committed' THEN
            -- Raises 40001 if the snapshot shows a goal as active that has ended since.
            PERFORM FROM @schema@.user_goal_history h WHERE h.user_id = OLD.user_id AND h.status = 'active' FOR SHARE SKIP LOCKED;
        END IF;
        UPDATE @schema@.profiles p SET current_goal_id = (
            SELECT h.goal_id FROM @schema@.user_goal_history h
            WHERE h.user_id = OLD.user_id AND h.status = 'active'
            ORDER BY h.updated_at DESC, h.id LIMIT 1)
        WHERE p.id = OLD.user_id AND p.current_goal_id = OLD.goal_id;
    END IF;
    RETURN NULL;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION keep_current_goal() IS
    'Trigger: profiles.current_goal_id is the goal started or resumed last; when that one is over, another active one, or NULL. The first goal creates the profile.';
CREATE OR REPLACE TRIGGER user_goal_history_keep_current_goal
    AFTER INSERT OR DELETE OR UPDATE OF status, goal_id ON user_goal_history
    FOR EACH ROW EXECUTE FUNCTION keep_current_goal();
