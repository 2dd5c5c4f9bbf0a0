-- Five figures about each completed goal. docs/modules/forum.md defines them.

CREATE TABLE goal_metrics (
    id                   uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_goal_history_id uuid        NOT NULL,
    learn_rate           integer,
    execution_rate       integer,
    execution_pace       text,
    ranking              integer,
    days_to_complete     integer,
    created_at           timestamptz NOT NULL DEFAULT now(),
    updated_at           timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT goal_metrics_pkey PRIMARY KEY (id),
    CONSTRAINT goal_metrics_user_goal_history_id_key UNIQUE (user_goal_history_id),
    CONSTRAINT goal_metrics_user_goal_history_id_fkey
        FOREIGN KEY (user_goal_history_id) REFERENCES user_goal_history (id) ON DELETE CASCADE,
    CONSTRAINT goal_metrics_learn_rate_check CHECK (learn_rate BETWEEN 0 AND 60),
    CONSTRAINT goal_metrics_execution_rate_check CHECK (execution_rate BETWEEN 0 AND 100),
    CONSTRAINT goal_metrics_execution_pace_check
        CHECK (execution_pace IN ('fast', 'steady', 'slow')),
    CONSTRAINT goal_metrics_ranking_check CHECK (ranking > 0),
    CONSTRAINT goal_metrics_days_to_complete_check CHECK (days_to_complete >= 0)
);
COMMENT ON TABLE goal_metrics IS
    'Statistics on each completed attempt at a goal. Only the database writes them, and people read their own.';
COMMENT ON COLUMN goal_metrics.learn_rate IS
    'Minutes of learning in an hour of activity: 60 × lessons / actions, rounded. NULL without actions.';
COMMENT ON COLUMN goal_metrics.execution_rate IS
    'Per cent of the actions that are not lessons, rounded. NULL without actions.';
COMMENT ON COLUMN goal_metrics.execution_pace IS
    'Compares days_to_complete with the median of the members'' fastest attempts at the goal: fast at up to 0.75 times the median, slow at 1.25 times or more, and otherwise steady. Updated when another person completes the goal.';
COMMENT ON COLUMN goal_metrics.ranking IS
    'The rank by days_to_complete among the members who completed the goal, where 1 is the fastest. Each other member counts once, with the fastest attempt. Ties share a rank, as in 1, 1, 3. Updated when another person completes the goal.';
COMMENT ON COLUMN goal_metrics.days_to_complete IS
    'The days from started_at to completed_at, including pauses, rounded up. It is at least 1.';
CREATE INDEX idx_goal_metrics_ranking ON goal_metrics (ranking);

CREATE POLICY goal_metrics_select_own ON goal_metrics
    FOR SELECT TO authenticated
    USING (user_goal_history_id = ANY (ARRAY(SELECT h.id FROM user_goal_history h)));

-- In an adopted table, action_date may have the type date. The bounds get the same type, so that an
-- action on the day on which the goal was started is counted.
CREATE OR REPLACE FUNCTION measure_goal(entry user_goal_history) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    first   CONSTANT @schema@.user_actions.action_date%TYPE := entry.started_at;
    last    CONSTANT @schema@.user_actions.action_date%TYPE := entry.completed_at;
    actions numeric;
    lessons numeric;
BEGIN
    SELECT count(*), count(a.course_id) INTO actions, lessons FROM @schema@.user_actions a
    WHERE a.user_id = entry.user_id AND a.goal_id = entry.goal_id
      AND CASE WHEN a.action_date IS NULL
               THEN a.created_at BETWEEN entry.started_at AND entry.completed_at
               ELSE a.action_date BETWEEN first AND last END;
    INSERT INTO @schema@.goal_metrics AS m
        (user_goal_history_id, learn_rate, execution_rate, days_to_complete)
    VALUES (entry.id,
            pg_catalog.round(60 * lessons / nullif(actions, 0)),
            pg_catalog.round(100 * (actions - lessons) / nullif(actions, 0)),
            GREATEST(1, pg_catalog.ceil(extract(epoch FROM entry.completed_at - entry.started_at) / 86400)))
    ON CONFLICT (user_goal_history_id) DO UPDATE
    SET learn_rate = excluded.learn_rate, execution_rate = excluded.execution_rate,
        days_to_complete = excluded.days_to_complete;
END;
$$;
COMMENT ON FUNCTION measure_goal(user_goal_history) IS
    'Writes the figures of a completed entry that depend on nobody else: learn_rate, execution_rate, days_to_complete. For triggers.';

-- The locks have a table of their own, because an UPDATE of track_goals would fire the application's
-- triggers.
CREATE TABLE @private@.goal_locks (
    goal_id uuid NOT NULL,
    CONSTRAINT goal_locks_pkey PRIMARY KEY (goal_id),
    CONSTRAINT goal_locks_goal_id_fkey
        FOREIGN KEY (goal_id) REFERENCES track_goals (id) ON UPDATE CASCADE ON DELETE CASCADE
);
COMMENT ON TABLE @private@.goal_locks IS
    'One row for each goal that has been ranked. A transaction writes it before it changes the goal''s metrics.';

-- Transactions that write metrics of a goal call this first. If two people complete a goal at the
-- same time, the second transaction waits and then ranks both. The UPDATE changes nothing, but
-- makes a waiting REPEATABLE READ transaction fail with 40001. With a row lock alone, it would rank
-- the people of its old snapshot.
CREATE OR REPLACE FUNCTION lock_goals(goals uuid[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @private@.goal_locks AS l (goal_id)
    SELECT g.id FROM @schema@.track_goals g WHERE g.id = ANY (goals) ORDER BY g.id
    -- Rows that this transaction has written are locked already.
    ON CONFLICT (goal_id) DO UPDATE SET goal_id = l.goal_id WHERE l.xmin <> pg_current_xact_id()::xid;
END;
$$;
COMMENT ON FUNCTION lock_goals(uuid[]) IS
    'Lets transactions that change the metrics of a goal happen one after the other. For triggers.';

-- Each member counts once, with the fastest attempt. A slower attempt is ranked against the other
-- members only.
CREATE OR REPLACE FUNCTION rank_goal(goal_id uuid) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    WITH completed AS MATERIALIZED (
        SELECT h.id, d.days_to_complete AS days, row_number() OVER own = 1 AS is_fastest,
               first_value(d.days_to_complete) OVER own AS fastest_days
        FROM @schema@.user_goal_history h JOIN @schema@.goal_metrics d ON d.user_goal_history_id = h.id
        WHERE h.goal_id = rank_goal.goal_id AND h.status = 'completed'
        WINDOW own AS (PARTITION BY h.user_id ORDER BY d.days_to_complete)
    ), median AS MATERIALIZED (
        SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY c.days) AS days FROM completed c WHERE c.is_fastest
    ), place AS MATERIALIZED (
        SELECT c.id,
               1 + count(*) FILTER (WHERE c.is_fastest) OVER (ORDER BY c.days)
                 - count(*) FILTER (WHERE c.is_fastest) OVER (PARTITION BY c.days)
                 - (c.fastest_days < c.days)::integer AS ranking,
               CASE WHEN c.days <= 0.75 * median.days THEN 'fast'
                    WHEN c.days >= 1.25 * median.days THEN 'slow'
                    ELSE 'steady' END AS pace
        FROM completed c CROSS JOIN median WHERE c.days IS NOT NULL
    )
    UPDATE @schema@.goal_metrics m SET ranking = p.ranking, execution_pace = p.pace
    FROM place p
    WHERE m.user_goal_history_id = p.id AND (m.ranking, m.execution_pace) IS DISTINCT FROM (p.ranking, p.pace);
$$;
COMMENT ON FUNCTION rank_goal(uuid) IS
    'Makes ranking and execution_pace right for all who completed the goal. For triggers, which have locked it.';

-- As a row trigger, this computes the metrics of one attempt, and adds its goal to a list in a
-- transaction-local setting. As a statement trigger, it ranks the listed goals and clears the list.
-- So an INSERT of a thousand attempts ranks each goal only once.
CREATE OR REPLACE FUNCTION keep_goal_metrics() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    waiting CONSTANT text := 'forum.goals_to_rank_' || TG_RELID;
    goals   uuid[] := coalesce(nullif(pg_catalog.current_setting(waiting, true), ''), '{}');
    goal    uuid;
BEGIN
    IF TG_LEVEL = 'STATEMENT' THEN
        PERFORM pg_catalog.set_config(waiting, '', true);
        FOREACH goal IN ARRAY goals LOOP
            PERFORM @schema@.rank_goal(goal);
        END LOOP;
        RETURN NULL;
    END IF;
    FOREACH goal IN ARRAY CASE TG_OP WHEN 'INSERT' THEN ARRAY[NEW.goal_id]
                                     WHEN 'DELETE' THEN ARRAY[OLD.goal_id]
                                     ELSE ARRAY[OLD.goal_id, NEW.goal_id] END LOOP
        IF goal <> ALL (goals) THEN
            goals := goals || goal;
            PERFORM pg_catalog.set_config(waiting, goals::text, true);
        END IF;
    END LOOP;
    IF TG_OP <> 'DELETE' THEN
        PERFORM @schema@.lock_goals(goals);
    END IF;
    IF TG_OP <> 'DELETE' AND NEW.status = 'completed' THEN
        PERFORM @schema@.measure_goal(NEW);
    ELSE
        DELETE FROM @schema@.goal_metrics m WHERE m.user_goal_history_id = OLD.id;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION keep_goal_metrics() IS
    'Trigger: a completed entry has metrics, any other has none, and the ranking of a goal is about those who completed it.';
CREATE OR REPLACE TRIGGER user_goal_history_keep_metrics_on_insert
    AFTER INSERT ON user_goal_history
    FOR EACH ROW WHEN (NEW.status = 'completed') EXECUTE FUNCTION keep_goal_metrics();
CREATE OR REPLACE TRIGGER user_goal_history_keep_metrics_on_update
    AFTER UPDATE ON user_goal_history
    FOR EACH ROW WHEN ((OLD.status = 'completed' OR NEW.status = 'completed')
        AND (OLD.user_id, OLD.goal_id, OLD.status, OLD.started_at, OLD.completed_at)
            IS DISTINCT FROM (NEW.user_id, NEW.goal_id, NEW.status, NEW.started_at,
                              NEW.completed_at))
    EXECUTE FUNCTION keep_goal_metrics();
CREATE OR REPLACE TRIGGER user_goal_history_keep_metrics_on_delete
    AFTER DELETE ON user_goal_history
    FOR EACH ROW WHEN (OLD.status = 'completed') EXECUTE FUNCTION keep_goal_metrics();
CREATE OR REPLACE TRIGGER user_goal_history_keep_ranking
    AFTER INSERT OR UPDATE OR DELETE ON user_goal_history
    FOR EACH STATEMENT EXECUTE FUNCTION keep_goal_metrics();

-- Deleting a user cascades to all goals of the person. This trigger locks these goals first, all
-- together and in order, so that two such deletions do not deadlock.
CREATE OR REPLACE FUNCTION lock_goals_before_delete() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.lock_goals(
        CASE WHEN EXISTS (SELECT FROM auth.users u WHERE u.id = OLD.user_id) THEN ARRAY[OLD.goal_id]
             ELSE ARRAY(SELECT h.goal_id FROM @schema@.user_goal_history h
                        WHERE h.user_id = OLD.user_id AND h.status = 'completed') END);
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION lock_goals_before_delete() IS
    'Trigger: a completed entry is deleted by one transaction after the other.';
CREATE OR REPLACE TRIGGER user_goal_history_lock_goals
    BEFORE DELETE ON user_goal_history
    FOR EACH ROW WHEN (OLD.status = 'completed') EXECUTE FUNCTION lock_goals_before_delete();
