-- Functions that appeal, uphold, reverse and expire sanctions.

CREATE OR REPLACE FUNCTION lock_sanction(sanction_id uuid) RETURNS sanctions
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    found_one @schema@.sanctions;
BEGIN
    SELECT s.* INTO found_one FROM @schema@.sanctions s WHERE s.id = sanction_id FOR NO KEY UPDATE;
    IF NOT FOUND OR (found_one.profile_id = auth.uid() AND found_one.type = 'shadow_ban') THEN
        RAISE EXCEPTION 'there is no sanction %', sanction_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Look at those that concern you in sanctions.';
    END IF;
    IF found_one.ended_at IS NOT NULL OR found_one.expires_at <= pg_catalog.now() THEN
        RAISE EXCEPTION 'sanction % has ended', sanction_id
            USING ERRCODE = 'check_violation', HINT = 'It has no effect any more.';
    END IF;
    RETURN found_one;
END;
$$;
COMMENT ON FUNCTION lock_sanction(uuid) IS
    'The sanction, locked until the end of the transaction. Volatile. Errors: 42501 none that the caller may know of, 23514 it has ended. For the functions of moderation.';

CREATE OR REPLACE FUNCTION appeal_sanction(sanction_id uuid, appeal text) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    appealed @schema@.sanctions;
BEGIN
    PERFORM @private@.require_account();
    IF NOT EXISTS (SELECT FROM @schema@.sanctions s WHERE s.id = sanction_id AND s.profile_id = auth.uid()) THEN
        RAISE EXCEPTION 'there is no sanction % against you', sanction_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Look at those that concern you in sanctions.';
    END IF;
    appealed := @schema@.lock_sanction(sanction_id);
    IF appealed.appealed_at IS NOT NULL THEN
        RAISE EXCEPTION 'sanction % was appealed already', sanction_id
            USING ERRCODE = 'check_violation', HINT = 'A sanction is appealed once.';
    END IF;
    UPDATE @schema@.sanctions s
    SET status = 'appealed', appeal = appeal_sanction.appeal, appealed_at = pg_catalog.now()
    WHERE s.id = sanction_id;
END;
$$;
COMMENT ON FUNCTION appeal_sanction(uuid, text) IS
$$Appeals against one of the caller's sanctions.

A sanction can be appealed once. It stays in force until a moderator reverses it.
Arguments:
- sanction_id: The sanction.
- appeal: The caller's statement.
Errors:
- 23514: The sanction has ended or was already appealed, or the statement is blank.
- 42501: There is no such sanction against the caller.
Example:
-- As Ben:
SELECT appeal_sanction(:'sanction', 'It was a quotation');
SELECT type, status FROM sanctions;$$;
GRANT EXECUTE ON FUNCTION appeal_sanction(uuid, text) TO authenticated;

-- Without by_staff, the sanction counts as the staff's unless the log shows that a moderator imposed
-- it. A moderator cannot forge that entry with log_staff_action, because it has the sanction's time.
CREATE OR REPLACE FUNCTION @private@.require_reviewer(sanction sanctions) RETURNS void
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.require_authority(sanction.space_id, sanction.profile_id);
    PERFORM FROM @schema@.audit_logs l
    WHERE l.entity_id = sanction.id AND l.created_at = sanction.created_at AND l.actor_role IN ('owner', 'moderator');
    IF coalesce(sanction.by_staff, NOT FOUND) AND NOT @schema@.is_staff() THEN
        RAISE EXCEPTION 'staff of the site imposed sanction %, and only they can decide on it', sanction.id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Ask the staff of the site.';
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.require_reviewer(sanctions) IS
    'Internal. Raises 42501 unless the caller may reverse or uphold a sanction. Stable.';

CREATE OR REPLACE FUNCTION reverse_sanction(sanction_id uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    decided CONSTANT @schema@.sanctions := @schema@.lock_sanction(sanction_id);
BEGIN
    PERFORM @private@.require_reviewer(decided);
    UPDATE @schema@.sanctions s SET status = 'reversed', ended_by = auth.uid(), ended_at = pg_catalog.now()
    WHERE s.id = sanction_id;
END;
$$;
COMMENT ON FUNCTION reverse_sanction(uuid) IS
$$Reverses a sanction and its effects.
Arguments:
- sanction_id: The sanction.
Errors:
- 23514: The sanction has ended.
- 42501: The sanction does not exist, the caller would not be allowed to impose it, or staff imposed it and the caller is not staff.
Example:
-- As Ada:
SELECT reverse_sanction(:'sanction');
SELECT type, status FROM sanctions;$$;
GRANT EXECUTE ON FUNCTION reverse_sanction(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION uphold_sanction(sanction_id uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    decided CONSTANT @schema@.sanctions := @schema@.lock_sanction(sanction_id);
BEGIN
    PERFORM @private@.require_reviewer(decided);
    IF decided.status <> 'appealed' THEN
        RAISE EXCEPTION 'sanction % is not appealed', sanction_id
            USING ERRCODE = 'check_violation', HINT = 'There is nothing to decide.';
    END IF;
    UPDATE @schema@.sanctions s SET status = 'active' WHERE s.id = sanction_id;
END;
$$;
COMMENT ON FUNCTION uphold_sanction(uuid) IS
$$Rejects an appeal, so that the sanction stays.
Arguments:
- sanction_id: The sanction.
Errors:
- 23514: The sanction has ended, or is not appealed.
- 42501: The sanction does not exist, the caller would not be allowed to impose it, or staff imposed it and the caller is not staff.
Example:
-- As Ben:
SELECT appeal_sanction(:'sanction', 'It was a quotation');
-- As Ada:
SELECT uphold_sanction(:'sanction');
SELECT type, status FROM sanctions;$$;
GRANT EXECUTE ON FUNCTION uphold_sanction(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION expire_sanctions() RETURNS bigint
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    WITH ended AS (
        UPDATE @schema@.sanctions s SET status = 'expired', ended_at = pg_catalog.now()
        WHERE s.id IN (SELECT d.id FROM @schema@.sanctions d
                       WHERE d.status IN ('active', 'appealed') AND d.expires_at <= pg_catalog.now()
                       ORDER BY d.id FOR NO KEY UPDATE SKIP LOCKED)
        RETURNING 1)
    SELECT pg_catalog.count(*) FROM ended;
$$;
COMMENT ON FUNCTION expire_sanctions() IS
$$Marks the sanctions whose time is over as expired, and returns their number.

Their content is published or held again, memberships get their former role, and the counters follow. Access returns at the expiry, even without
this call. `maintain()` calls it.
Errors: None.
Example:
-- As the service:
SELECT expire_sanctions();$$;
GRANT EXECUTE ON FUNCTION expire_sanctions() TO service_role;
