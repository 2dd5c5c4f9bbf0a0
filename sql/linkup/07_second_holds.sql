-- A user has one row in safety_holds, so a second hold overwrites the first. It would have no effect
-- if it kept the cleared_at or the past expires_at of the first.
--
-- A hold that has ended has the state none, and a statement that sets another state begins a new
-- hold. An ended hold can still have its former state: until maintain() releases it, or if it was
-- adopted or stored by an earlier release. A client that saves such a row as a whole writes the end
-- together with the state, so lift_hold runs first, and sets the state to none.
--
-- Times are compared with a tolerance, because JavaScript clients send them back in milliseconds.

CREATE OR REPLACE FUNCTION @private@.is_same_time(one timestamptz, other timestamptz) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT coalesce(one BETWEEN other - interval '1 ms' AND other + interval '1 ms', num_nonnulls(one, other) = 0)
$$;
COMMENT ON FUNCTION @private@.is_same_time(timestamptz, timestamptz) IS
    'Internal. Checks whether two times differ by at most a millisecond, or are both NULL. Stable.';

CREATE OR REPLACE FUNCTION @private@.has_new_times(former safety_holds, written safety_holds) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT (written.applied_at >= least(former.cleared_at, former.expires_at) AND NOT @private@.is_same_time(former.applied_at, written.applied_at)
            OR written.expires_at > now() AND written.expires_at > former.expires_at + interval '1 ms') IS TRUE
$$;
COMMENT ON FUNCTION @private@.has_new_times(safety_holds, safety_holds) IS
    'Internal. Checks whether a row starts after the end of the former hold, or extends it into the future. Stable.';

CREATE OR REPLACE FUNCTION @private@.lift_hold() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    stored        @schema@.safety_holds := OLD;
    has_new_terms boolean;
BEGIN
    IF TG_OP = 'INSERT' THEN
        SELECT h.* INTO stored FROM @schema@.safety_holds h WHERE h.user_id = NEW.user_id;
    END IF;
    has_new_terms := stored.reason IS DISTINCT FROM NEW.reason OR NOT @private@.is_same_time(stored.applied_at, NEW.applied_at)
                     OR NOT @private@.is_same_time(stored.expires_at, NEW.expires_at);

    IF TG_OP = 'INSERT' THEN
        -- The UPDATE of an upsert decides whether other terms are a second hold. status() asks about
        -- an imported hold that starts after its cleared_at.
        IF stored.id IS NOT NULL AND (has_new_terms OR stored.state <> 'none') OR NEW.cleared_at < NEW.applied_at THEN
            RETURN NEW;
        END IF;
    ELSIF @private@.is_same_time(OLD.cleared_at, NEW.cleared_at) THEN
        IF @private@.has_new_times(OLD, NEW) OR OLD.expires_at IS NULL AND NEW.expires_at > now()
           OR NEW.state <> OLD.state AND (OLD.state <> 'none' OR has_new_terms) THEN
            RETURN NEW;
        ELSIF OLD.state = 'none' THEN
            -- This is either a second hold, or a client that saves the row again after it has lifted the first.
            RAISE EXCEPTION 'the hold of user % cannot be % and cleared at %', OLD.user_id, NEW.state, OLD.cleared_at
                USING ERRCODE = 'check_violation', COLUMN = 'cleared_at',
                      HINT = 'To begin a new hold, set applied_at to the current time. Otherwise, set state to none.';
        END IF;
    END IF;
    NEW.state := 'none';
    NEW.cleared_at := coalesce(NEW.cleared_at, now());
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.lift_hold() IS
    'Internal. Trigger: sets the state to none if a statement writes cleared_at, or repeats an expires_at that has passed.';
CREATE OR REPLACE TRIGGER safety_holds_lift_cleared BEFORE INSERT OR UPDATE OF cleared_at ON safety_holds
    FOR EACH ROW WHEN (NEW.state <> 'none' AND NEW.cleared_at IS NOT NULL)
    EXECUTE FUNCTION @private@.lift_hold();
CREATE OR REPLACE TRIGGER safety_holds_lift_expired BEFORE UPDATE OF expires_at ON safety_holds
    FOR EACH ROW WHEN (OLD.state <> 'none' AND NEW.state <> 'none' AND OLD.expires_at <= now() AND NEW.expires_at <= now())
    EXECUTE FUNCTION @private@.lift_hold();

CREATE OR REPLACE FUNCTION @private@.renew_hold() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    has_new_times CONSTANT boolean := @private@.has_new_times(OLD, NEW);
    has_past_end  CONSTANT boolean := OLD.expires_at <= now() AND @private@.is_same_time(OLD.expires_at, NEW.expires_at);
    is_uncleared  CONSTANT boolean := OLD.state = 'none' AND OLD.cleared_at IS NOT NULL AND NEW.cleared_at IS NULL;
BEGIN
    IF NEW.state = 'none' THEN
        -- The row no longer says which kind of hold the statement means to continue. One that
        -- also removes the reason only resets the row.
        IF OLD.state = 'none' AND OLD.cleared_at IS NOT NULL AND (NEW.cleared_at IS NULL OR NEW.cleared_at = OLD.cleared_at)
           AND (has_new_times OR is_uncleared AND (NEW.reason IS NOT NULL OR OLD.reason IS NULL) AND has_past_end IS NOT TRUE) THEN
            RAISE EXCEPTION 'the hold of user % was cleared at %, so its state is none', OLD.user_id, OLD.cleared_at
                USING ERRCODE = 'check_violation', COLUMN = 'state', HINT = 'To begin a new hold, also set state to soft_hold or hard_hold.';
        END IF;
        RETURN NEW;
    END IF;
    -- A client may save the row as it was before release_expired_holds cleared it. That cannot be told
    -- from a second hold with the times of the first, and must not become a hold without an end.
    IF is_uncleared AND has_past_end AND NOT has_new_times AND TG_ARGV[0] = 'times' THEN
        RAISE EXCEPTION 'the hold of user % ended at %, and has been released', OLD.user_id, OLD.expires_at
            USING ERRCODE = 'check_violation', COLUMN = 'expires_at',
                  HINT = 'To begin a new hold, set expires_at to its end, or to NULL for a hold without an end.';
    END IF;
    IF has_new_times OR TG_ARGV[0] = 'state' THEN
        NEW.cleared_at := NULL;
        IF has_past_end THEN
            NEW.expires_at := NULL;
        END IF;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.renew_hold() IS
    'Internal. Trigger: a hold that replaces an ended one does not inherit its end. Argument: what the statement sets, times or state.';
-- Triggers fire in the order of their names: lift, renew, renew_state.
CREATE OR REPLACE TRIGGER safety_holds_renew
    BEFORE UPDATE OF applied_at, expires_at, cleared_at ON safety_holds
    FOR EACH ROW WHEN (OLD.state = 'none' OR OLD.cleared_at IS NOT NULL OR OLD.expires_at <= now())
    EXECUTE FUNCTION @private@.renew_hold('times');
CREATE OR REPLACE TRIGGER safety_holds_renew_state BEFORE UPDATE OF state ON safety_holds
    FOR EACH ROW
    WHEN (NEW.state <> 'none' AND (OLD.state = 'none' OR OLD.cleared_at IS NOT NULL OR OLD.expires_at <= now()))
    EXECUTE FUNCTION @private@.renew_hold('state');
