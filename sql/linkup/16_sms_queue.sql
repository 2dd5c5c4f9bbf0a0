-- Functions for workers that send text messages. A job whose worker dies goes to another worker.

-- A job does not refer to a specific code, invite or LinkUp, so it is sent as long as its recipient
-- has any open one. These three functions return NULL if the recipient had none when the job was
-- queued.
CREATE OR REPLACE FUNCTION @private@.has_open_code(person uuid, since timestamptz, at timestamptz)
RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    RETURN (SELECT bool_or(o.verified_at IS NULL AND o.expires_at > at AND o.attempts < community_core.linkup_setting('otp_attempts'))
            FROM @schema@.otp_sessions o
            WHERE o.user_id = person AND o.expires_at > since AND (o.verified_at IS NULL OR o.verified_at >= since)
              AND (o.attempts < community_core.linkup_setting('otp_attempts') OR o.updated_at >= since));
END;
$$;
COMMENT ON FUNCTION @private@.has_open_code(uuid, timestamptz, timestamptz) IS
    'Internal. Checks whether a user can still use a one-time code. Stable.';

CREATE OR REPLACE FUNCTION @private@.has_open_invite(person uuid, since timestamptz, at timestamptz)
RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    RETURN (SELECT bool_or(i.state = 'pending' AND coalesce(i.expires_at > at, true) AND NOT @schema@.is_over(l.*, at))
            FROM @schema@.linkup_invites i JOIN @schema@.linkups l ON l.id = i.linkup_id
            WHERE i.invited_user_id = person AND (i.state = 'pending' OR i.updated_at >= since)
              AND coalesce(i.expires_at > since, true) AND NOT @schema@.is_over(l.*, since));
END;
$$;
COMMENT ON FUNCTION @private@.has_open_invite(uuid, timestamptz, timestamptz) IS
    'Internal. Checks whether a user can still answer an invite. Stable.';

CREATE OR REPLACE FUNCTION @private@.has_coming_linkup(person uuid, since timestamptz,
                                                       due_at timestamptz, at timestamptz)
RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    RETURN (
        SELECT bool_or(place.is_held AND l.state IN ('broadcasting', 'locked') AND NOT @schema@.is_over(l.*, at))
        FROM (SELECT p.linkup_id, p.status = 'confirmed', p.updated_at FROM @schema@.linkup_participants p WHERE p.user_id = person
              UNION ALL
              SELECT i.linkup_id, i.state IN ('pending', 'accepted'), i.updated_at FROM @schema@.linkup_invites i WHERE i.invited_user_id = person
              UNION ALL
              SELECT o.id, o.state IN ('broadcasting', 'locked'), o.updated_at FROM @schema@.linkups o WHERE o.initiator_user_id = person
        ) AS place (linkup_id, is_held, updated_at) JOIN @schema@.linkups l ON l.id = place.linkup_id
        -- A message that was queued after the cancellation, or that became due after the meeting, tells of it.
        WHERE l.state <> 'draft' AND (place.is_held OR place.updated_at > since)
          AND CASE WHEN l.state IN ('locked', 'completed') THEN coalesce(l.event_time > due_at, true)
                   ELSE coalesce(l.event_time > since, true) OR l.updated_at > since END);
END;
$$;
COMMENT ON FUNCTION @private@.has_coming_linkup(uuid, timestamptz, timestamptz, timestamptz) IS
    'Internal. Checks whether a user has a place in a LinkUp that is still to come. Stable.';

CREATE OR REPLACE FUNCTION @private@.purpose_obstacle(job sms_outbound_jobs, at timestamptz)
RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    phone   CONSTANT text := @schema@.phone_of(job.to_e164);
    person  CONSTANT uuid := coalesce(job.user_id, @private@.user_of_phone(phone));
    kind    CONSTANT text := CASE
        WHEN job.purpose ~* '(^|[^a-z])(otp|sign.?in|login|verification)(.code)?$' THEN 'code'
        WHEN job.purpose ~* '(^|[^a-z])(invite|invitation)$' THEN 'invitation'
        WHEN job.purpose ~* '(^|[^a-z])reminder$' THEN 'reminder' END;
    -- The server can schedule a job by its available_at. A claim overwrites that with the time of the next attempt.
    due_at  CONSTANT timestamptz := greatest(job.created_at, job.available_at);
    is_open boolean;
BEGIN
    IF kind IN ('invitation', 'reminder') AND @schema@.is_removed(person) THEN
        RETURN 'withheld: the user is suspended';
    ELSIF due_at <= at - interval '90 days' THEN
        is_open := false;
    ELSIF job.expires_at IS NOT NULL THEN
        is_open := job.expires_at > at;
    ELSIF kind = 'code' THEN
        is_open := coalesce(@private@.has_open_code(person, job.created_at, at), at < due_at + interval '1 hour')
            AND NOT EXISTS (SELECT FROM @schema@.sms_outbound_jobs j
                            WHERE j.user_id = job.user_id AND j.purpose = job.purpose AND j.to_e164 = job.to_e164
                              AND j.created_at > job.created_at);
    ELSIF kind = 'invitation' THEN
        is_open := coalesce(@private@.has_open_invite(person, job.created_at, at), at < due_at + interval '1 day');
    ELSIF kind = 'reminder' THEN
        is_open := coalesce(@private@.has_coming_linkup(person, job.created_at, due_at, at), at < due_at + interval '1 day');
    END IF;
    RETURN CASE WHEN NOT is_open THEN 'withheld: it is too late' END;
END;
$$;
COMMENT ON FUNCTION @private@.purpose_obstacle(sms_outbound_jobs, timestamptz) IS
    'Internal. Returns why a message has lost its point at a time, as last_error says it, or NULL. Stable.';

CREATE OR REPLACE VIEW waiting_sms_jobs WITH (security_invoker) AS
    SELECT j.id, j.attempts, j.available_at AS due_at FROM sms_outbound_jobs j
    WHERE j.status = 'pending';
COMMENT ON VIEW waiting_sms_jobs IS
    'Messages that a worker can claim from due_at on, those with an expired lease included.';

CREATE OR REPLACE FUNCTION claim_sms_jobs(how_many int, at timestamptz DEFAULT now())
RETURNS SETOF sms_outbound_jobs
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    job      @schema@.sms_outbound_jobs;
    obstacle text;
    wanted   int := how_many;
    stopped  int;
BEGIN
    PERFORM @private@.require_confirmed_rows();
    -- A worker died with the last attempt.
    UPDATE @schema@.sms_outbound_jobs j
    SET status = 'failed', last_error = coalesce(j.last_error, 'no worker came back with an answer')
    WHERE j.id IN (
        SELECT d.id FROM @schema@.waiting_sms_jobs d
        WHERE d.due_at <= claim_sms_jobs.at
          AND d.attempts >= community_core.linkup_setting('sms_attempts')
        FOR UPDATE SKIP LOCKED);
    -- A job that no longer stands is failed. The next job takes its place.
    LOOP
        stopped := 0;
        FOR job IN
            SELECT j.* FROM @schema@.sms_outbound_jobs j
            WHERE j.id = ANY (ARRAY(
                SELECT d.id FROM @schema@.waiting_sms_jobs d
                WHERE d.due_at <= claim_sms_jobs.at AND d.attempts < community_core.linkup_setting('sms_attempts')
                ORDER BY d.due_at LIMIT wanted FOR UPDATE SKIP LOCKED))
            ORDER BY j.available_at
        LOOP
            obstacle := coalesce(@private@.address_obstacle(job), @private@.purpose_obstacle(job, claim_sms_jobs.at));
            IF obstacle IS NULL THEN
                RETURN QUERY
                UPDATE @schema@.sms_outbound_jobs j
                SET attempts = j.attempts + 1,
                    available_at = claim_sms_jobs.at + pg_catalog.make_interval(secs => community_core.linkup_setting('sms_lease'))
                WHERE j.id = job.id AND j.status = 'pending' RETURNING j.*;
            ELSE
                UPDATE @schema@.sms_outbound_jobs j SET status = 'failed', last_error = obstacle WHERE j.id = job.id;
                stopped := stopped + FOUND::int;
            END IF;
        END LOOP;
        EXIT WHEN stopped = 0;
        wanted := stopped;
    END LOOP;
END;
$$;
COMMENT ON FUNCTION claim_sms_jobs(int, timestamptz) IS
$$Claims outbound messages for a worker, so that no other worker gets them.

A job whose recipient or purpose is no longer valid fails instead, with the reason in `last_error`. A job that is not finished within
`linkup_sms_lease` seconds can be claimed again. After `linkup_sms_attempts` attempts it fails.
Arguments:
- how_many: The most rows to return.
- at: The time that counts as the present.
Errors:
- 2201W: `how_many` is negative.
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT to_e164, purpose, attempts FROM claim_sms_jobs(10);$$;
GRANT EXECUTE ON FUNCTION claim_sms_jobs(int, timestamptz) TO service_role;

CREATE OR REPLACE FUNCTION finish_sms_job(
    job_id uuid, attempt int, message_sid text DEFAULT NULL, failure text DEFAULT NULL,
    at timestamptz DEFAULT now(), definite boolean DEFAULT false)
RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF pg_catalog.num_nonnulls(message_sid, failure) <> 1 THEN
        RAISE EXCEPTION 'job % ends with a message_sid or with a failure', job_id
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Give exactly one of the two.';
    END IF;
    -- The number of the attempt identifies the claim. A worker whose lease has expired has an older number and changes
    -- nothing.
    UPDATE @schema@.sms_outbound_jobs j
    SET status = CASE WHEN failure IS NULL THEN 'sent'
                      WHEN definite OR j.attempts >= community_core.linkup_setting('sms_attempts') THEN 'failed'
                      ELSE 'pending' END,
        twilio_message_sid = message_sid, last_error = coalesce(failure, j.last_error),
        available_at = finish_sms_job.at + pg_catalog.make_interval(
            secs => community_core.linkup_setting('sms_backoff') * pg_catalog.power(2, LEAST(j.attempts, 16) - 1))
    WHERE j.id = job_id AND j.attempts = attempt AND attempt > 0
      -- A message that was on its way when the database withheld it is recorded as sent.
      AND (j.status = 'pending' OR (failure IS NULL AND j.status = 'failed' AND j.last_error ~ '^(no sms_consent$|withheld: )'));
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION finish_sms_job(uuid, int, text, text, timestamptz, boolean) IS
$$Records the result of a claimed message, and returns false if the claim has passed to another worker.

A sent message is added to `sms_messages`. A failed one is tried again after `linkup_sms_backoff` seconds, doubled with each attempt.
Arguments:
- job_id: The job.
- attempt: The number of the attempt, as the claim returned it.
- message_sid: Twilio's id of the message, if it was sent.
- failure: The reason, if it was not sent.
- at: The time that counts as the present.
- definite: True if the failure is final, so that no attempt follows.
Errors:
- 22023: The call has both `message_sid` and `failure`, or neither.
Example:
-- As the service:
SELECT finish_sms_job(id, attempts, message_sid => 'SM2') FROM claim_sms_jobs(1);$$;
GRANT EXECUTE ON FUNCTION finish_sms_job(uuid, int, text, text, timestamptz, boolean)
    TO service_role;
