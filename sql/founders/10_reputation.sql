-- Reputation points for helping others, and streaks of daily check-ins.

CREATE TABLE reputation_events (
    id          uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id     uuid        NOT NULL,
    event_type  text        NOT NULL,
    points      integer     NOT NULL DEFAULT 1,
    source_id   uuid,
    source_type text,
    metadata    jsonb       DEFAULT '{}',
    created_at  timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT reputation_events_pkey PRIMARY KEY (id),
    CONSTRAINT reputation_events_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT reputation_events_event_type_check CHECK (event_type IN
        ('intro_made', 'roundtable_participation', 'help_given', 'expertise_shared',
         'mentor_session'))
);
COMMENT ON TABLE reputation_events IS
    'Events for which people earned points. Written by the service role, read by the person.';
CREATE INDEX reputation_events_user_id_created_at_idx
    ON reputation_events (user_id, created_at DESC);

CREATE POLICY reputation_events_select_own ON reputation_events
    FOR SELECT TO authenticated USING (user_id = (SELECT @private@.caller_id()));

-- Tells no more than the leaderboard shows, so every signed-in user may call it.
CREATE OR REPLACE FUNCTION directory_reputation() RETURNS TABLE (user_id uuid, points bigint)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT e.user_id, sum(e.points)
    FROM @schema@.reputation_events e JOIN @schema@.community_directory d ON d.user_id = e.user_id
    WHERE (SELECT @schema@.may_act_as() AND NOT community_core.is_anonymous_guest())
    GROUP BY e.user_id;
END;
$$;
COMMENT ON FUNCTION directory_reputation() IS
$$Returns the points of each member of the directory who has a reputation event.
Errors: None.
Example:
-- As Ben:
SELECT * FROM directory_reputation();$$;
GRANT EXECUTE ON FUNCTION directory_reputation() TO authenticated, service_role;

CREATE OR REPLACE VIEW reputation_leaderboard WITH (security_barrier, security_invoker) AS
SELECT rank() OVER (ORDER BY r.points DESC) AS rank, r.user_id, d.display_name, r.points
FROM directory_reputation() r
JOIN community_directory d ON d.user_id = r.user_id;
COMMENT ON VIEW reputation_leaderboard IS
    'The members in the directory by reputation, with the names they show.';
GRANT SELECT ON reputation_leaderboard TO authenticated, service_role;

CREATE OR REPLACE FUNCTION directory_points(member_id uuid) RETURNS bigint
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (SELECT sum(e.points) FROM @schema@.reputation_events e
            WHERE e.user_id = member_id AND @schema@.may_act_as() AND NOT community_core.is_anonymous_guest()
              AND EXISTS (SELECT FROM @schema@.community_directory d WHERE d.user_id = member_id));
END;
$$;
COMMENT ON FUNCTION directory_points(uuid) IS
$$Returns the points that `directory_reputation` shows for one member, or NULL.

Applications call `reputation_total`, which uses this function.
Arguments:
- member_id: The member, by the id of the account.
Errors: None.
Example:
-- As Ben:
SELECT directory_points(:'ada');$$;
GRANT EXECUTE ON FUNCTION directory_points(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION reputation_total(member_id uuid DEFAULT auth.uid()) RETURNS bigint
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN coalesce(
        (SELECT sum(e.points) FROM @schema@.reputation_events e WHERE e.user_id = reputation_total.member_id),
        @schema@.directory_points(reputation_total.member_id),
        CASE WHEN reputation_total.member_id = (SELECT auth.uid())
                  OR EXISTS (SELECT FROM @schema@.community_directory d WHERE d.user_id = reputation_total.member_id)
                  OR NOT pg_catalog.row_security_active($name$@schema@.reputation_events$name$)
                  OR community_core.is_service()
             THEN 0 END);
END;
$$;
COMMENT ON FUNCTION reputation_total(uuid) IS
$$Returns a member's reputation points, or 0 if the member has none.

The result is NULL for another member who is not in the directory.
Arguments:
- member_id: The member, by the id of the account.
Errors: None.
Example:
-- As Ada:
SELECT reputation_total();$$;
GRANT EXECUTE ON FUNCTION reputation_total(uuid) TO authenticated, service_role;

CREATE TABLE engagement_streaks (
    id                uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id           uuid        NOT NULL,
    current_streak    integer     NOT NULL DEFAULT 0,
    longest_streak    integer     NOT NULL DEFAULT 0,
    last_checkin_date date,
    streak_started_at date,
    total_checkins    integer     NOT NULL DEFAULT 0,
    updated_at        timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT engagement_streaks_pkey PRIMARY KEY (id),
    CONSTRAINT engagement_streaks_user_id_key UNIQUE (user_id),
    CONSTRAINT engagement_streaks_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT engagement_streaks_lengths_check
        CHECK (LEAST(current_streak, longest_streak, total_checkins) >= 0)
);
COMMENT ON TABLE engagement_streaks IS
    'Days in a row on which each person checked in. Written by record_checkin, read by the person.';
COMMENT ON COLUMN engagement_streaks.current_streak IS 'Days in a row up to last_checkin_date.';

CREATE POLICY engagement_streaks_select_own ON engagement_streaks
    FOR SELECT TO authenticated USING (user_id = (SELECT @private@.caller_id()));

CREATE OR REPLACE FUNCTION record_checkin(day date DEFAULT current_date) RETURNS engagement_streaks
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    member    CONSTANT uuid := @private@.caller_id();
    days_back CONSTANT integer := community_core.forum_setting('checkin_days_back');
    -- No place on earth is further behind than 12 hours.
    earliest  CONSTANT date := (now() AT TIME ZONE 'UTC' - interval '12 hours')::date - nullif(days_back, -1);
    streak    @schema@.engagement_streaks;
BEGIN
    IF member IS NULL THEN
        RAISE EXCEPTION 'nobody is signed in' USING ERRCODE = 'insufficient_privilege',
            HINT = 'Check in as the person who is there.';
    ELSIF day IS NULL OR NOT pg_catalog.isfinite(day)
          -- The date where the person is. No place on earth is further ahead than 14 hours.
          OR day > (now() AT TIME ZONE 'UTC' + interval '14 hours')::date THEN
        RAISE EXCEPTION 'cannot check in on %', coalesce(day::text, 'no day')
            USING ERRCODE = 'invalid_parameter_value',
                  HINT = 'Give a day up to today, as it is where the person lives.';
    ELSIF day < earliest THEN
        RAISE EXCEPTION 'cannot check in on %: community_core.checkin_days_back is %', day, days_back
            USING ERRCODE = 'invalid_parameter_value', HINT = format('Give a day from %s on.', earliest);
    END IF;
    INSERT INTO @schema@.engagement_streaks AS s
        (user_id, current_streak, longest_streak, last_checkin_date, streak_started_at, total_checkins)
    VALUES (member, 1, 1, day, day, 1)
    ON CONFLICT (user_id) DO UPDATE SET
        current_streak    = CASE WHEN s.last_checkin_date = excluded.last_checkin_date - 1
                                 THEN s.current_streak + 1 ELSE 1 END,
        longest_streak    = GREATEST(s.longest_streak,
                                 CASE WHEN s.last_checkin_date = excluded.last_checkin_date - 1
                                      THEN s.current_streak + 1 ELSE 1 END),
        streak_started_at = CASE WHEN s.last_checkin_date = excluded.last_checkin_date - 1
                                 THEN s.streak_started_at ELSE excluded.streak_started_at END,
        last_checkin_date = excluded.last_checkin_date,
        total_checkins    = s.total_checkins + 1
    WHERE s.last_checkin_date IS NULL OR s.last_checkin_date < excluded.last_checkin_date
    RETURNING s.* INTO streak;
    IF NOT FOUND THEN
        SELECT s.* INTO streak FROM @schema@.engagement_streaks s WHERE s.user_id = member;
    END IF;
    RETURN streak;
END;
$$;
COMMENT ON FUNCTION record_checkin(date) IS
$$Records a check-in of the caller, and returns the caller's streak.

The day after the last check-in extends the streak, and a later day restarts it. The same day or an earlier one changes nothing.
Arguments:
- day: The date of the check-in, up to today in the caller's time zone.
Errors:
- 22023: The day is NULL or infinite. Or it is in the future, or further back than the setting `checkin_days_back` allows, in every time zone.
- 42501: The caller is not signed in.
Example:
-- As Ada:
SELECT current_streak, total_checkins FROM record_checkin();$$;
GRANT EXECUTE ON FUNCTION record_checkin(date) TO authenticated;
