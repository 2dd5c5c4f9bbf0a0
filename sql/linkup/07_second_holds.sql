-- A user has one row in safety_holds, so a second hold overwrites the first. It would have no effect
-- if it kept the cleared_at or the past expires_at of the first.

-- JavaScript clients send the times back with a precision of milliseconds.
CREATE OR REPLACE FUNCTION @private@.renew_hold() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    has_same_end  CONSTANT boolean :=
        coalesce(NEW.expires_at BETWEEN OLD.expires_at - interval '1 ms' AND OLD.expires_at + interval '1 ms',
                 num_nonnulls(OLD.expires_at, NEW.expires_at) = 0);
    has_past_end  CONSTANT boolean := has_same_end AND OLD.expires_at <= now();
    has_new_start CONSTANT boolean :=
        NEW.applied_at > OLD.applied_at + interval '1 ms' AND NEW.applied_at >= least(OLD.cleared_at, OLD.expires_at);
    -- An adopted enum can have its labels in any order.
    is_harder     CONSTANT boolean := OLD.state = 'none' OR NEW.state = 'hard_hold';
BEGIN
    -- A client may save the row as it was before release_expired_holds cleared it. That cannot be told
    -- from a second hold with the times of the first, and must not become a hold without an end.
    IF OLD.state = 'none' AND OLD.cleared_at IS NOT NULL AND NEW.cleared_at IS NULL AND has_past_end
       AND (has_new_start OR OLD.applied_at IS NULL AND NEW.applied_at IS NOT NULL) IS NOT TRUE THEN
        RAISE EXCEPTION 'the hold of user % ended at %, and has been released', OLD.user_id, OLD.expires_at
            USING ERRCODE = 'check_violation', COLUMN = 'expires_at',
                  HINT = 'To begin a new hold, set expires_at to its end, or to NULL for a hold without an end.';
    END IF;
    -- Softening a hold that has ended does not begin a new one, unless it gets new times.
    IF has_new_start OR NEW.state <> OLD.state AND (is_harder OR NOT has_same_end)
       OR NEW.expires_at > greatest(OLD.expires_at + interval '1 ms', now()) AND OLD.expires_at IS NOT NULL THEN
        NEW.cleared_at := NULL;
        IF has_past_end THEN
            NEW.expires_at := NULL;
        END IF;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.renew_hold() IS
    'Internal. Trigger: a hold that replaces an ended one does not inherit its end.';
CREATE OR REPLACE TRIGGER safety_holds_renew BEFORE UPDATE ON safety_holds FOR EACH ROW
    WHEN (NEW.state <> 'none' AND (OLD.state = 'none' OR OLD.cleared_at IS NOT NULL OR OLD.expires_at <= now()))
    EXECUTE FUNCTION @private@.renew_hold();
