-- Reputation: the points of each person in a space, their exact sum, and their decay.

CREATE TABLE reputation_aggregates (
    profile_id     uuid             NOT NULL,
    space_id       uuid             NOT NULL,
    event_points   bigint           NOT NULL DEFAULT 0,
    month_points   bigint           NOT NULL DEFAULT 0,
    total_points   bigint           NOT NULL DEFAULT 0,
    decayed_points double precision NOT NULL DEFAULT 0,
    last_decay_at  timestamptz      NOT NULL DEFAULT now(),
    CONSTRAINT reputation_aggregates_pkey PRIMARY KEY (profile_id, space_id),
    CONSTRAINT reputation_aggregates_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE CASCADE,
    CONSTRAINT reputation_aggregates_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE
);
COMMENT ON TABLE reputation_aggregates IS
    'A person''s reputation in a space. Read by those who read the space.';
COMMENT ON COLUMN reputation_aggregates.event_points IS
    'The sum of the person''s reputation_events; maintained by the counter engine.';
COMMENT ON COLUMN reputation_aggregates.month_points IS
    'The sum of the person''s reputation_months; maintained by the counter engine.';
COMMENT ON COLUMN reputation_aggregates.total_points IS 'The sum of all points, without decay.';
COMMENT ON COLUMN reputation_aggregates.decayed_points IS
    'The reputation at last_decay_at, where each event''s points are halved for every half-life that has passed. reputation() returns the current value.';
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON reputation_aggregates FOR EACH ROW
    EXECUTE FUNCTION provide_profile_of_row('profile_id');
SELECT community_core.protect_columns('reputation_aggregates',
    maintained => '{event_points,month_points,total_points}');

-- total_points is not a generated column, because PostgreSQL would then reject a client that saves
-- the whole row.
CREATE OR REPLACE FUNCTION sum_reputation() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.total_points := NEW.event_points + NEW.month_points;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION sum_reputation() IS
    'Trigger: total_points is the sum of event_points and month_points.';
CREATE OR REPLACE TRIGGER reputation_aggregates_sum
    BEFORE INSERT OR UPDATE OF event_points, month_points, total_points ON reputation_aggregates
    FOR EACH ROW EXECUTE FUNCTION sum_reputation();
CREATE INDEX reputation_aggregates_space_id_idx ON reputation_aggregates (space_id);
CREATE INDEX reputation_aggregates_last_decay_at_idx ON reputation_aggregates (last_decay_at);
CREATE POLICY reputation_aggregates_select_reader ON reputation_aggregates
    FOR SELECT TO authenticated
    USING (profile_id = (SELECT auth.uid())
           OR ((SELECT @private@.caller_id()) IS NOT NULL
               AND community_core.memoized('may_read_space(uuid)', space_id)));

CREATE TABLE reputation_events (
    id         uuid        NOT NULL DEFAULT uuid_v7(),
    profile_id uuid        NOT NULL,
    space_id   uuid        NOT NULL,
    event_type text        NOT NULL,
    points     integer     NOT NULL,
    metadata   jsonb       NOT NULL DEFAULT '{}',
    created_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT reputation_events_pkey PRIMARY KEY (id),
    CONSTRAINT reputation_events_profile_id_space_id_fkey FOREIGN KEY (profile_id, space_id)
        REFERENCES reputation_aggregates (profile_id, space_id) ON DELETE CASCADE,
    CONSTRAINT reputation_events_event_type_check
        CHECK (char_length(event_type) <@ '[1,60]'::int4range)
);
COMMENT ON TABLE reputation_events IS
    'Changes of people''s reputation in a space, with their points. Rows never change; after 24 months they are summed in reputation_months.';
COMMENT ON COLUMN reputation_events.event_type IS
    'up_vote, down_vote, vote_withdrawn, answer_accepted, answer_unaccepted, badge, or a word of the application''s.';
CREATE INDEX reputation_events_profile_id_space_id_created_at_idx
    ON reputation_events (profile_id, space_id, created_at);
CREATE INDEX reputation_events_space_id_idx ON reputation_events (space_id, created_at);
CREATE INDEX reputation_events_created_at_idx ON reputation_events (created_at);
CREATE POLICY reputation_events_select_own_or_moderator ON reputation_events
    FOR SELECT TO authenticated
    USING (profile_id = (SELECT auth.uid())
           OR space_id = ANY (ARRAY(SELECT moderated_space_ids())));

CREATE TABLE reputation_months (
    profile_id uuid    NOT NULL,
    space_id   uuid    NOT NULL,
    month      date    NOT NULL,
    event_type text    NOT NULL,
    points     bigint  NOT NULL,
    events     bigint  NOT NULL,
    CONSTRAINT reputation_months_pkey PRIMARY KEY (profile_id, space_id, month, event_type),
    CONSTRAINT reputation_months_profile_id_space_id_fkey FOREIGN KEY (profile_id, space_id)
        REFERENCES reputation_aggregates (profile_id, space_id) ON DELETE CASCADE
);
COMMENT ON TABLE reputation_months IS
    'Events older than 24 months, per person, space, month and kind: their number and their sum. Written by the retention engine.';
COMMENT ON COLUMN reputation_months.month IS 'The first day of the month, in UTC.';
CREATE INDEX reputation_months_space_id_idx ON reputation_months (space_id);
CREATE POLICY reputation_months_select_own_or_moderator ON reputation_months
    FOR SELECT TO authenticated
    USING (profile_id = (SELECT auth.uid())
           OR space_id = ANY (ARRAY(SELECT moderated_space_ids())));

SELECT community_core.create_rollup('reputation_aggregates', 'event_points', 'sum(points)', 'reputation_events',
    child_key => '{profile_id,space_id}', parent_key => '{profile_id,space_id}');
SELECT community_core.create_rollup('reputation_aggregates', 'month_points', 'sum(points)', 'reputation_months',
    child_key => '{profile_id,space_id}', parent_key => '{profile_id,space_id}');
SELECT community_core.create_retention_policy('reputation_events', 'created_at', '24 months',
    'summarize',
    '{"profile_id": "profile_id", "space_id": "space_id",
      "month": "date_trunc(''month'', created_at AT TIME ZONE ''UTC'')::date", "event_type": "event_type",
      "points": "sum(points)", "events": "count(*)"}', 'reputation_months');

CREATE OR REPLACE FUNCTION decay_factor(elapsed interval) RETURNS double precision
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- Beyond a thousand half-lives nothing is left that a double could tell from zero.
    RETURN power(0.5::float8, LEAST(GREATEST(date_part('epoch', elapsed), 0) / 86400
                                    / community_core.spaces_setting('half_life_days'), 1000));
END;
$$;
COMMENT ON FUNCTION decay_factor(interval) IS
$$Returns the share of a reputation point that is left after some time, at most 1.

A point loses half its worth in `spaces_half_life_days` days.
Arguments:
- elapsed: The age of the point.
Errors: None.
Example:
-- As Ada:
SELECT decay_factor('365 days');$$;
GRANT EXECUTE ON FUNCTION decay_factor(interval) TO authenticated, service_role;

-- This must not be SECURITY DEFINER, because it checks current_user. Cascading deletes and
-- retention policies run as the table's owner, and a client's DELETE does not.
CREATE OR REPLACE FUNCTION refuse_change_of_event() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_OP = 'DELETE' AND pg_has_role(current_user, (SELECT c.relowner FROM pg_class c WHERE c.oid = TG_RELID), 'USAGE') THEN
        RETURN OLD;
    END IF;
    RAISE EXCEPTION 'reputation event % cannot be changed', OLD.id USING ERRCODE = 'insufficient_privilege',
        HINT = 'Insert another event that takes the points back.';
END;
$$;
COMMENT ON FUNCTION refuse_change_of_event() IS
    'Trigger: events are never updated, and deleted only with their person or space, or by retention.';
CREATE OR REPLACE TRIGGER reputation_events_refuse_change
    BEFORE UPDATE OR DELETE ON reputation_events FOR EACH ROW
    EXECUTE FUNCTION refuse_change_of_event();

CREATE OR REPLACE FUNCTION add_to_decayed() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    moment CONSTANT timestamptz := clock_timestamp();
    gain   float8 := NEW.points;
BEGIN
    IF NEW.created_at < now() THEN
        gain := gain * @schema@.decay_factor(moment - NEW.created_at);
    END IF;
    FOR attempt IN 1 .. 2 LOOP
        -- The power is decay_factor, written out because each vote would pay for the call. A test compares the two.
        UPDATE @schema@.reputation_aggregates a
        SET decayed_points = gain + a.decayed_points * power(0.5::float8, LEAST(
                GREATEST(date_part('epoch', moment - a.last_decay_at), 0) / 86400 / community_core.spaces_setting('half_life_days'), 1000)),
            last_decay_at = GREATEST(moment, a.last_decay_at)
        WHERE a.profile_id = NEW.profile_id AND a.space_id = NEW.space_id;
        EXIT WHEN FOUND;
        INSERT INTO @schema@.reputation_aggregates (profile_id, space_id) VALUES (NEW.profile_id, NEW.space_id)
        ON CONFLICT (profile_id, space_id) DO NOTHING;
    END LOOP;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION add_to_decayed() IS
    'Trigger: applies the decay up to now, then adds the points of the event. Creates a missing aggregate.';
-- Triggers fire in the order of their names. The capital A puts this one before the foreign key's
-- trigger RI_…, which needs the row that it creates in reputation_aggregates.
CREATE OR REPLACE TRIGGER "Add_to_decayed"
    AFTER INSERT ON reputation_events FOR EACH ROW EXECUTE FUNCTION add_to_decayed();

CREATE OR REPLACE FUNCTION reputation(profile_id uuid, space_id uuid, at timestamptz DEFAULT now())
RETURNS double precision
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF reputation.profile_id IS DISTINCT FROM auth.uid()
       AND (@schema@.may_read_space(reputation.space_id)
            AND (@private@.caller_id() IS NOT NULL OR community_core.is_service())) IS NOT TRUE THEN
        RETURN NULL;
    END IF;
    RETURN coalesce((
        SELECT a.decayed_points * @schema@.decay_factor(reputation.at - a.last_decay_at)
        FROM @schema@.reputation_aggregates a
        WHERE a.profile_id = reputation.profile_id AND a.space_id = reputation.space_id), 0);
END;
$$;
COMMENT ON FUNCTION reputation(uuid, uuid, timestamptz) IS
$$Returns a person's reputation in a space after decay, or 0 if the person has none.

The result is NULL for another person if the caller is a guest or cannot read the space.
Arguments:
- profile_id: The person, by the id of the account.
- space_id: The space.
- at: The present or a later time, for which the decay is computed.
Errors: None.
Example:
-- As Ada:
SELECT round(reputation(:'ada', :'space')) AS points;$$;
GRANT EXECUTE ON FUNCTION reputation(uuid, uuid, timestamptz) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION decay_reputation(batch integer DEFAULT 10000,
                                            at timestamptz DEFAULT now())
RETURNS integer
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    touched integer;
BEGIN
    IF batch IS NULL OR batch < 1 OR at IS NULL THEN
        RAISE EXCEPTION 'cannot decay % people at a time by %', coalesce(batch::text, 'NULL'), coalesce(at::text, 'NULL')
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Give a batch of at least 1 and a moment.';
    END IF;
    UPDATE @schema@.reputation_aggregates a
    -- PostgreSQL raises an error if a product underflows to 0, so one faded row would stop the whole batch.
    SET decayed_points = CASE WHEN abs(a.decayed_points) < 1e-9 THEN 0
                              ELSE a.decayed_points * @schema@.decay_factor(decay_reputation.at - a.last_decay_at) END,
        last_decay_at = decay_reputation.at
    WHERE (a.profile_id, a.space_id) IN (
        SELECT d.profile_id, d.space_id FROM @schema@.reputation_aggregates d
        WHERE d.last_decay_at <= decay_reputation.at - interval '1 day'
        ORDER BY d.last_decay_at LIMIT batch FOR NO KEY UPDATE SKIP LOCKED);
    GET DIAGNOSTICS touched = ROW_COUNT;
    RETURN touched;
END;
$$;
COMMENT ON FUNCTION decay_reputation(integer, timestamptz) IS
$$Stores the decay of reputation figures that are at least a day old, and returns their number.

Call it until it returns 0. `reputation()` returns the same before and after. `maintain()` calls it.
Arguments:
- batch: The most figures to update.
- at: The time that counts as the present.
Errors:
- 22023: An argument is NULL, or `batch` is less than 1.
Example:
-- As the service:
SELECT decay_reputation(1000, now() + interval '2 days');$$;
GRANT EXECUTE ON FUNCTION decay_reputation(integer, timestamptz) TO service_role;

CREATE OR REPLACE FUNCTION credit(
    profile_id uuid, space_id uuid, event_type text, points integer, metadata jsonb,
    at timestamptz DEFAULT now())
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF profile_id IS NOT NULL AND points <> 0 THEN
        INSERT INTO @schema@.reputation_events (id, profile_id, space_id, event_type, points, metadata, created_at)
        VALUES (community_core.uuid_v7(), credit.profile_id, credit.space_id, credit.event_type, credit.points, credit.metadata, credit.at);
    END IF;
END;
$$;
COMMENT ON FUNCTION credit(uuid, uuid, text, integer, jsonb, timestamptz) IS
    'Writes a reputation event, unless the person is NULL or the points are 0; for other functions. Volatile. Example: SELECT credit(auth.uid(), ''0199a7c2-0000-7000-8000-000000000001'', ''badge'', 5, ''{}'')';
