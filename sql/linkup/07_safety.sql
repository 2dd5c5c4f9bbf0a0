-- Blocks, reports and strikes, and the holds that strikes cause.

CREATE TABLE safety_holds (
    id               uuid              NOT NULL DEFAULT gen_random_uuid(),
    user_id          uuid              NOT NULL,
    state            safety_hold_state NOT NULL DEFAULT 'none',
    reason           text,
    applied_at       timestamptz,
    expires_at       timestamptz,
    cleared_at       timestamptz,
    applied_by_admin uuid,
    created_at       timestamptz       NOT NULL DEFAULT now(),
    updated_at       timestamptz       NOT NULL DEFAULT now(),
    CONSTRAINT safety_holds_pkey PRIMARY KEY (id),
    CONSTRAINT safety_holds_user_uniq UNIQUE (user_id),
    CONSTRAINT safety_holds_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT safety_holds_expires_at_check CHECK (expires_at > applied_at)
);
COMMENT ON TABLE safety_holds IS
    'Safety restrictions on users. A user on hold is not invited and cannot initiate a LinkUp, until the hold expires or is cleared.';
COMMENT ON COLUMN safety_holds.cleared_at IS
    'The time at which the hold was lifted. Setting it also sets state to none. A new hold clears it.';
CREATE INDEX safety_holds_state_idx ON safety_holds (state);
CREATE INDEX safety_holds_applied_by_admin_idx ON safety_holds (applied_by_admin);

CREATE OR REPLACE FUNCTION is_on_hold(user_id uuid, at timestamptz DEFAULT now()) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.safety_holds h
                   WHERE h.user_id = is_on_hold.user_id AND h.state <> 'none' AND h.cleared_at IS NULL
                     AND (h.expires_at IS NULL OR h.expires_at > is_on_hold.at));
END;
$$;
COMMENT ON FUNCTION is_on_hold(uuid, timestamptz) IS
$$Checks whether a user has a hold that has neither expired nor been cleared.
Arguments:
- user_id: The user, by the id in `users`.
- at: The time that counts as the present.
Errors: None.
Example:
-- As the service:
SELECT is_on_hold(:'ben');$$;
GRANT EXECUTE ON FUNCTION is_on_hold(uuid, timestamptz) TO service_role;

CREATE TABLE safety_incidents (
    id                  uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id             uuid,
    reporter_user_id    uuid,
    reporter_phone_hash text,
    incident_type       text        NOT NULL,
    severity            int         NOT NULL,
    details             jsonb       NOT NULL DEFAULT '{}',
    status              text        NOT NULL DEFAULT 'open',
    created_at          timestamptz NOT NULL DEFAULT now(),
    updated_at          timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT safety_incidents_pkey PRIMARY KEY (id),
    CONSTRAINT safety_incidents_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE SET NULL,
    CONSTRAINT safety_incidents_reporter_user_id_fkey
        FOREIGN KEY (reporter_user_id) REFERENCES users (id) ON DELETE SET NULL,
    CONSTRAINT safety_incidents_status_check CHECK (status IN ('open', 'reviewing', 'resolved'))
);
COMMENT ON TABLE safety_incidents IS
    'Incidents that the safety team handles. The application chooses the scale of severity.';
CREATE INDEX safety_incidents_status_idx ON safety_incidents (status);
CREATE INDEX safety_incidents_user_idx ON safety_incidents (user_id);
CREATE INDEX safety_incidents_reporter_user_id_idx ON safety_incidents (reporter_user_id);

CREATE TABLE safety_reports (
    id                  uuid        NOT NULL DEFAULT gen_random_uuid(),
    reporter_user_id    uuid        DEFAULT current_user_id(),
    reported_user_id    uuid,
    reporter_phone_hash text,
    report_type         text        NOT NULL,
    details             jsonb       NOT NULL DEFAULT '{}',
    status              text        NOT NULL DEFAULT 'open',
    created_at          timestamptz NOT NULL DEFAULT now(),
    updated_at          timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT safety_reports_pkey PRIMARY KEY (id),
    CONSTRAINT safety_reports_reporter_user_id_fkey
        FOREIGN KEY (reporter_user_id) REFERENCES users (id) ON DELETE SET NULL,
    CONSTRAINT safety_reports_reported_user_id_fkey
        FOREIGN KEY (reported_user_id) REFERENCES users (id) ON DELETE SET NULL,
    CONSTRAINT safety_reports_self_check CHECK (reporter_user_id <> reported_user_id),
    CONSTRAINT safety_reports_status_check CHECK (status IN ('open', 'reviewing', 'resolved'))
);
COMMENT ON TABLE safety_reports IS
    'Reports of users about one another. The reporter sees a report, the reported user never.';
SELECT community_core.create_value_rules('safety_reports',
    '{"report_type": "text 500", "details": "json"}', quota => 'reports',
    checks => '{"safety_reports_self_check": "reported_user_id must be another person than the reporter"}');
CREATE INDEX safety_reports_status_idx ON safety_reports (status);
CREATE INDEX safety_reports_reporter_user_id_idx ON safety_reports (reporter_user_id);
CREATE INDEX safety_reports_reported_user_id_idx ON safety_reports (reported_user_id);
CREATE POLICY safety_reports_select_own ON safety_reports
    FOR SELECT TO authenticated USING (reporter_user_id = (SELECT @schema@.current_user_id()));
CREATE POLICY safety_reports_insert_own ON safety_reports
    FOR INSERT TO authenticated WITH CHECK (reporter_user_id = (SELECT @schema@.current_user_id()));
SELECT community_core.protect_columns('safety_reports', maintained => '{updated_at}',
    immutable => '{reporter_user_id, reported_user_id, report_type, details}',
    server => '{reporter_phone_hash, status, created_at}');
CREATE OR REPLACE TRIGGER safety_reports_own BEFORE INSERT ON safety_reports
    FOR EACH ROW EXECUTE FUNCTION require_own_row('reporter_user_id');

CREATE TABLE user_blocks (
    id              uuid        NOT NULL DEFAULT gen_random_uuid(),
    blocker_user_id uuid        NOT NULL DEFAULT current_user_id(),
    blocked_user_id uuid        NOT NULL,
    created_at      timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT user_blocks_pkey PRIMARY KEY (id),
    CONSTRAINT user_blocks_once UNIQUE (blocker_user_id, blocked_user_id),
    CONSTRAINT user_blocks_blocker_user_id_fkey
        FOREIGN KEY (blocker_user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT user_blocks_blocked_user_id_fkey
        FOREIGN KEY (blocked_user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT user_blocks_self_check CHECK (blocker_user_id <> blocked_user_id)
);
COMMENT ON TABLE user_blocks IS
    'Blocks between users. The blocker sees a block, the blocked user never.';
CREATE INDEX user_blocks_blocked_user_id_idx ON user_blocks (blocked_user_id);
CREATE POLICY user_blocks_select_own ON user_blocks
    FOR SELECT TO authenticated USING (blocker_user_id = (SELECT @schema@.current_user_id()));
CREATE POLICY user_blocks_insert_own ON user_blocks
    FOR INSERT TO authenticated WITH CHECK (blocker_user_id = (SELECT @schema@.current_user_id()));
CREATE POLICY user_blocks_delete_own ON user_blocks
    FOR DELETE TO authenticated USING (blocker_user_id = (SELECT @schema@.current_user_id()));
-- No column can be changed. This policy exists so that an upsert of an existing row succeeds.
CREATE POLICY user_blocks_update_own ON user_blocks
    FOR UPDATE TO authenticated
    USING (blocker_user_id = (SELECT @schema@.current_user_id()))
    WITH CHECK (blocker_user_id = (SELECT @schema@.current_user_id()));
SELECT community_core.protect_columns('user_blocks',
    immutable => '{blocker_user_id, blocked_user_id}', server => '{created_at}');
CREATE OR REPLACE TRIGGER user_blocks_own BEFORE INSERT ON user_blocks
    FOR EACH ROW EXECUTE FUNCTION require_own_row('blocker_user_id');

CREATE OR REPLACE FUNCTION announce_block() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- Updates the blocker's row instead of only locking it. Transactions that lock a group or say yes to one of the two
    -- lock this row. They wait and see the block, or fail with 40001 if their snapshot is older.
    UPDATE @schema@.users u SET suspended_at = u.suspended_at WHERE u.id = NEW.blocker_user_id;
    RETURN NULL;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION announce_block() IS
    'Trigger: updates the blocker''s row, so that a block and the actions that it prevents cannot run concurrently.';
CREATE OR REPLACE TRIGGER user_blocks_announce AFTER INSERT ON user_blocks
    FOR EACH ROW EXECUTE FUNCTION announce_block();

CREATE OR REPLACE FUNCTION is_blocked(user_id uuid, other_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN EXISTS (SELECT FROM @schema@.user_blocks b
                   WHERE (b.blocker_user_id, b.blocked_user_id) IN ((user_id, other_id), (other_id, user_id)));
END;
$$;
COMMENT ON FUNCTION is_blocked(uuid, uuid) IS
$$Checks whether either of two users blocks the other.

Only the service may ask, because users must not learn who blocks them.
Arguments:
- user_id, other_id: The two users, by their ids in `users`, in any order.
Errors: None.
Example:
-- As the service:
SELECT is_blocked(:'ada', :'ben');$$;
GRANT EXECUTE ON FUNCTION is_blocked(uuid, uuid) TO service_role;

CREATE TABLE user_strikes (
    id           uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id      uuid        NOT NULL,
    strike_type  text        NOT NULL,
    points       int         NOT NULL,
    reason       text,
    window_start timestamptz NOT NULL,
    window_end   timestamptz NOT NULL,
    created_at   timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT user_strikes_pkey PRIMARY KEY (id),
    CONSTRAINT user_strikes_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT user_strikes_points_check CHECK (points >= 0),
    CONSTRAINT user_strikes_window_check CHECK (window_end > window_start)
);
COMMENT ON TABLE user_strikes IS
    'Penalty points against users, which count from window_start to window_end. A user whose points reach a threshold is put on hold.';
CREATE INDEX user_strikes_user_idx ON user_strikes (user_id);

CREATE OR REPLACE FUNCTION @private@.apply_strikes(person uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    total   bigint;
    earned  @schema@.safety_hold_state;
    ends_at timestamptz;
BEGIN
    -- Updates the user's row, so that concurrent strikes are added up one after the other. Under REPEATABLE READ, the
    -- second does not see the first and fails with 40001.
    UPDATE @schema@.users u SET suspended_at = u.suspended_at WHERE u.id = person;
    -- now() is the start of this transaction. The server's clock, or a request that began later, dates a strike after it.
    SELECT pg_catalog.sum(s.points) INTO total FROM @schema@.user_strikes s
    WHERE s.user_id = person AND s.window_start <= clock_timestamp() + interval '1 minute' AND s.window_end > now();
    IF total >= community_core.linkup_setting('hard_hold_points') THEN
        earned := 'hard_hold';
        ends_at := now() + pg_catalog.make_interval(days => community_core.linkup_setting('hard_hold_days'));
    ELSIF total >= community_core.linkup_setting('soft_hold_points') THEN
        earned := 'soft_hold';
        ends_at := now() + pg_catalog.make_interval(days => community_core.linkup_setting('soft_hold_days'));
    ELSE
        RETURN;
    END IF;
    -- Strikes harden a hold and lengthen it; they never soften one, nor shorten it.
    INSERT INTO @schema@.safety_holds AS h (user_id, state, reason, applied_at, expires_at)
    VALUES (person, earned, pg_catalog.format('%s points of active strikes', total), now(), ends_at)
    ON CONFLICT (user_id) DO UPDATE
    SET state = excluded.state, reason = excluded.reason, applied_at = excluded.applied_at,
        expires_at = CASE WHEN @schema@.is_on_hold(h.user_id)
                               AND (h.expires_at IS NULL OR h.expires_at > excluded.expires_at)
                          THEN h.expires_at ELSE excluded.expires_at END,
        cleared_at = NULL, applied_by_admin = NULL
    WHERE NOT @schema@.is_on_hold(h.user_id) OR (h.state <> excluded.state AND excluded.state = 'hard_hold')
       OR (h.state = excluded.state AND h.expires_at < excluded.expires_at);
END;
$$;
COMMENT ON FUNCTION @private@.apply_strikes(uuid) IS
    'Internal. Puts a user on the hold that the active strikes have earned. Volatile.';

CREATE OR REPLACE FUNCTION hold_by_strikes() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- Nothing would apply such a strike when its window opens.
    IF NEW.window_start > clock_timestamp() + interval '1 minute'
       AND (TG_OP = 'INSERT' OR NEW.window_start > OLD.window_start + interval '1 ms') THEN
        RAISE EXCEPTION 'a strike cannot start in the future (window_start %)', NEW.window_start
            USING ERRCODE = 'check_violation', COLUMN = 'window_start', HINT = 'Set window_start to now().';
    END IF;
    -- Saving a strike unchanged, or reducing it, must not renew a hold that staff cleared.
    -- JavaScript clients send the times back with a precision of milliseconds.
    IF NEW.points = 0 OR TG_OP = 'UPDATE' AND NEW.user_id = OLD.user_id AND NEW.points <= OLD.points
       AND NEW.window_start >= OLD.window_start - interval '1 ms'
       AND NEW.window_end <= OLD.window_end + interval '1 ms' THEN
        RETURN NULL;
    END IF;
    PERFORM @private@.apply_strikes(NEW.user_id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION hold_by_strikes() IS
    'Trigger: strikes whose window is open and whose points reach community_core.linkup_soft_hold_points put a soft hold, at community_core.linkup_hard_hold_points a hard one. Refuses (23514) a start that is more than a minute ahead.';
CREATE OR REPLACE TRIGGER user_strikes_hold AFTER INSERT OR UPDATE ON user_strikes
    FOR EACH ROW EXECUTE FUNCTION hold_by_strikes();

CREATE OR REPLACE FUNCTION release_expired_holds(at timestamptz DEFAULT now()) RETURNS bigint
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT @private@.run_step('release holds',
        $step$UPDATE @schema@.safety_holds h SET state = 'none', cleared_at = $2 WHERE h.id = ANY ($1)$step$,
        ARRAY(SELECT h.id FROM @schema@.safety_holds h
              WHERE h.state IN ('soft_hold', 'hard_hold') AND h.expires_at <= release_expired_holds.at FOR NO KEY UPDATE SKIP LOCKED),
        release_expired_holds.at)
$$;
COMMENT ON FUNCTION release_expired_holds(timestamptz) IS
$$Marks the expired holds as cleared, and returns their number.

A hold stops counting when it expires, even without this call. `maintain()` calls it.
Arguments:
- at: The time that counts as the present.
Errors: None.
Example:
-- As the service:
SELECT release_expired_holds();$$;
GRANT EXECUTE ON FUNCTION release_expired_holds(timestamptz) TO service_role;
