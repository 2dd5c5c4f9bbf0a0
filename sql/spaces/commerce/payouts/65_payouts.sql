-- Functions for workers that pay people. Each payout happens once, in the order of its account,
-- even if a worker dies.

CREATE OR REPLACE FUNCTION enqueue_payout(
    idempotency_key text, payout_account_id uuid, amount numeric, currency text,
    scheduled_for timestamptz DEFAULT NULL)
RETURNS payout_jobs
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    job @schema@.payout_jobs;
BEGIN
    INSERT INTO @schema@.payout_jobs AS j (idempotency_key, payout_account_id, amount, currency, scheduled_for)
    VALUES (enqueue_payout.idempotency_key, enqueue_payout.payout_account_id, enqueue_payout.amount,
            enqueue_payout.currency, coalesce(enqueue_payout.scheduled_for, now()))
    ON CONFLICT (idempotency_key) DO NOTHING RETURNING j.* INTO job;
    IF FOUND THEN
        RETURN job;
    END IF;
    SELECT j.* INTO job FROM @schema@.payout_jobs j WHERE j.idempotency_key = enqueue_payout.idempotency_key;
    IF (job.payout_account_id, job.amount, job.currency) IS DISTINCT FROM
           (enqueue_payout.payout_account_id, enqueue_payout.amount, community_core.clean_value('currency', enqueue_payout.currency))
       OR job.scheduled_for <> enqueue_payout.scheduled_for THEN
        RAISE EXCEPTION 'payout % exists already with other content', enqueue_payout.idempotency_key
            USING ERRCODE = 'unique_violation', HINT = 'A retry is for the same account, amount and currency.';
    END IF;
    RETURN job;
END;
$$;
COMMENT ON FUNCTION enqueue_payout(text, uuid, numeric, text, timestamptz) IS
$$Queues a payout once, and returns its job.

To correct a mistake, delete the job before its first claim, and queue another. The job of a bounty cannot be deleted: set its
`payout_account_id` to another account of the recipient instead.
Arguments:
- idempotency_key: A key of your choice. A retry with the same key returns the same row.
- payout_account_id: The account that receives the money.
- amount: The amount, which must be positive and fit its currency.
- currency: The currency, as a code of ISO 4217.
- scheduled_for: The earliest time of the payment. NULL means now.
Errors:
- 23503: The account does not exist.
- 23505: The key is stored with other values.
- 23514: The amount or the currency is not valid.
Example:
-- As the service:
SELECT status, amount FROM enqueue_payout('fee:2', :'account', 50, 'EUR');$$;

CREATE OR REPLACE FUNCTION may_send_payout(first_sent_at timestamptz, external_id text,
                                           at timestamptz) RETURNS boolean
LANGUAGE plpgsql STABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN first_sent_at IS NULL OR (external_id IS NULL AND at < @schema@.provider_key_expiry(first_sent_at));
END;
$$;
COMMENT ON FUNCTION may_send_payout(timestamptz, text, timestamptz) IS
    'Checks whether a payout''s provider_key is unused, or still protects a request that the provider has not confirmed. Stable. For the queue of payouts.';

-- A job is never ready if the payment of its bounty was refunded or charged back. If such a job is
-- already processing, it blocks the account's other payouts until its result is known.
CREATE OR REPLACE VIEW @private@.waiting_payout_jobs WITH (security_invoker) AS
    SELECT j.id, j.payout_account_id, j.status, j.scheduled_for,
           CASE WHEN NOT EXISTS (
                    SELECT FROM payout_jobs o
                    WHERE o.payout_account_id = j.payout_account_id
                      AND o.status IN ('queued', 'processing') AND o.attempts > 0
                      AND o.first_sent_at IS NOT NULL
                      AND NOT may_send_payout(o.first_sent_at, o.external_id, now()))
                THEN r.ready_at END AS due_at,
           r.ready_at, j.first_sent_at, j.external_id
    FROM payout_jobs j JOIN payout_accounts a ON a.id = j.payout_account_id
    CROSS JOIN LATERAL (SELECT CASE WHEN j.status = 'queued'
                                    OR NOT @private@.is_unfunded_payout(j.idempotency_key)
                                    THEN greatest(j.scheduled_for,
                                                  j.available_at) END) AS r (ready_at)
    WHERE j.status IN ('queued', 'processing') AND a.kyc_status = 'verified' AND a.status = 'active'
      AND NOT @private@.is_barred(a.profile_id, NULL)
      AND (j.status = 'processing' OR NOT @private@.is_unfunded_payout(j.idempotency_key));
COMMENT ON VIEW @private@.waiting_payout_jobs IS
    'Open payouts, of which workers claim one per account at a time. A job can be claimed from due_at, which is NULL while its account waits for a result from the provider.';

CREATE OR REPLACE FUNCTION claim_payout_jobs(how_many int, at timestamptz DEFAULT now())
RETURNS SETOF payout_jobs
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    limit_of CONSTANT int := community_core.spaces_setting('payout_attempts');
    lease    CONSTANT interval := pg_catalog.make_interval(secs => community_core.spaces_setting('payout_lease'));
    account  uuid;
    due      uuid;
BEGIN
    PERFORM @private@.require_confirmed_rows();
    -- A worker died with the last attempt.
    UPDATE @schema@.payout_jobs j
    SET status = 'dead', processed_at = at, last_error = coalesce(j.last_error, 'no worker came back with an answer')
    WHERE j.id IN (
        SELECT d.id FROM @schema@.payout_jobs d
        WHERE d.status = 'processing' AND d.available_at <= at AND d.attempts - d.earlier_attempts >= limit_of
          AND d.external_id IS NULL
        FOR UPDATE SKIP LOCKED);
    FOR account IN
        SELECT a.id FROM @schema@.payout_accounts a
        CROSS JOIN LATERAL (
            SELECT o.scheduled_for, o.ready_at, o.first_sent_at, o.external_id
            FROM @private@.waiting_payout_jobs o WHERE o.payout_account_id = a.id
            ORDER BY o.status = 'queued', o.scheduled_for, o.id LIMIT 1) AS head
        WHERE head.ready_at <= at AND @schema@.may_send_payout(head.first_sent_at, head.external_id, at)
        ORDER BY head.scheduled_for, a.id LIMIT how_many
        FOR NO KEY UPDATE OF a SKIP LOCKED
    LOOP
        -- Looked at again: since this statement began, another worker may have had the account.
        SELECT o.id INTO due FROM @private@.waiting_payout_jobs o WHERE o.payout_account_id = account
        ORDER BY o.status = 'queued', o.scheduled_for, o.id LIMIT 1;
        RETURN QUERY
        UPDATE @schema@.payout_jobs j
        SET status = 'processing', attempts = j.attempts + 1, available_at = at + lease, external_id = NULL,
            first_sent_at = coalesce(j.first_sent_at, at)
        WHERE j.id = due AND j.status IN ('queued', 'processing') AND greatest(j.scheduled_for, j.available_at) <= at
          AND @schema@.may_send_payout(j.first_sent_at, j.external_id, at) AND NOT @private@.is_unfunded_payout(j.idempotency_key)
        RETURNING j.*;
    END LOOP;
END;
$$;
COMMENT ON FUNCTION claim_payout_jobs(int, timestamptz) IS
$$Claims payouts for a worker, so that no other worker gets them.

It returns the oldest job of each verified and active account, unless a job of that account is under way or waits for a retry. The jobs of a
person who is soft-deleted or banned from the site wait. So does the job of a bounty whose payment has gone back.
Pay with `provider_key` as the idempotency key.

A job that is not finished within `spaces_payout_lease` seconds can be claimed again, unless it is submitted or its `provider_key` is 24
hours old. After `spaces_payout_attempts` attempts it is dead.
Arguments:
- how_many: The most rows to return.
- at: The time that counts as the present.
Errors:
- 2201W: `how_many` is negative.
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT amount, currency, attempts FROM claim_payout_jobs(10);$$;

CREATE OR REPLACE FUNCTION submit_payout_job(job_id uuid, attempt int, external_id text)
RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF external_id IS NULL THEN
        RAISE EXCEPTION 'payout % is submitted without an external_id', job_id
            USING ERRCODE = 'null_value_not_allowed', HINT = 'Give the provider''s id of the payment.';
    END IF;
    UPDATE @schema@.payout_jobs j SET external_id = submit_payout_job.external_id
    WHERE j.id = job_id AND j.attempts = attempt AND j.status <> 'paid' AND j.first_sent_at IS NOT NULL
      AND coalesce(j.external_id = submit_payout_job.external_id, true);
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION submit_payout_job(uuid, int, text) IS
$$Records that the provider has accepted a payout and decides later.

The job is not claimed again. End it with `finish_payout_job`.
Arguments:
- job_id: The job.
- attempt: The number of the attempt, as the claim returned it.
- external_id: The provider's id of the payment.
Returns: False if the claim has passed to another worker, the result is known, or the job has another `external_id`.
Errors:
- 22004: `external_id` is NULL.
- 23505: Another payout has that `external_id`.
Example:
-- As the service:
SELECT submit_payout_job(id, attempts, 'po_1') FROM claim_payout_jobs(1);$$;

CREATE OR REPLACE FUNCTION finish_payout_job(
    job_id uuid, attempt int, external_id text DEFAULT NULL, failure text DEFAULT NULL,
    at timestamptz DEFAULT now(), definite boolean DEFAULT false)
RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    needs_key CONSTANT boolean := failure IS NOT NULL AND definite IS TRUE;
    job       @schema@.payout_jobs;
    outcome   text;
BEGIN
    IF pg_catalog.num_nonnulls(external_id, failure) <> 1 THEN
        RAISE EXCEPTION 'payout % ends with an external_id or with a failure', job_id
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Give exactly one of the two.';
    END IF;
    -- The number of the attempt identifies the claim. A worker whose lease has expired has an older number and changes
    -- nothing.
    SELECT j.* INTO job FROM @schema@.payout_jobs j
    WHERE j.id = job_id AND j.attempts = attempt AND (attempt > 0 OR j.status = 'processing') FOR NO KEY UPDATE;
    IF job.status = 'paid' AND failure IS NOT NULL AND NOT needs_key THEN
        RAISE EXCEPTION 'payout % is paid, and a failure that is not definite cannot undo that', job_id
            USING ERRCODE = 'check_violation', HINT = 'If the provider says that the money came back, pass definite => true.';
    END IF;
    outcome := CASE
        WHEN NOT FOUND THEN NULL
        -- This payment has failed definitely, so the report of its success is the older one.
        WHEN job.first_sent_at IS NULL AND job.external_id = external_id THEN NULL
        WHEN failure IS NULL THEN nullif('paid', job.status)
        -- The bank sent the money back, and would do so again.
        WHEN job.status = 'paid' THEN 'dead'
        WHEN job.status = 'processing' THEN CASE
            WHEN job.attempts - job.earlier_attempts >= community_core.spaces_setting('payout_attempts') THEN 'dead' ELSE 'queued' END
        WHEN needs_key AND job.first_sent_at IS NOT NULL THEN job.status END;
    IF outcome IS NULL THEN
        RETURN false;
    END IF;
    UPDATE @schema@.payout_jobs j
    SET status = outcome, revision = j.revision + (j.status <> 'processing')::int,
        external_id = coalesce(finish_payout_job.external_id, j.external_id), last_error = coalesce(failure, j.last_error),
        provider_key = CASE WHEN needs_key THEN gen_random_uuid()::text ELSE j.provider_key END,
        first_sent_at = CASE WHEN NOT needs_key THEN coalesce(j.first_sent_at, at) END,
        processed_at = CASE WHEN outcome <> 'queued' THEN at END,
        available_at = at + pg_catalog.make_interval(
            secs => community_core.spaces_setting('payout_backoff') * pg_catalog.power(2, LEAST(j.attempts - j.earlier_attempts, 16) - 1))
    WHERE j.id = job_id;
    RETURN true;
END;
$$;
COMMENT ON FUNCTION finish_payout_job(uuid, int, text, text, timestamptz, boolean) IS
$$Records the result of a payout's latest claim.

A failed payout is tried again after `spaces_payout_backoff` seconds, doubled with each attempt. Call the function again if the result
changes. A paid job that fails definitely is dead.
Arguments:
- job_id: The job.
- attempt: The number of the attempt, as the claim returned it.
- external_id: The provider's id of the payment, if it was paid.
- failure: The reason, if it failed.
- at: The time that counts as the present.
- definite: True if the provider says that the money did not arrive. The job then gets a new `provider_key`.
Returns: False if the claim has passed to another worker, or the result is not new.
Errors:
- 22023: The call has both `external_id` and `failure`, or neither.
- 23505: Another payout has that `external_id`.
- 23514: The job is paid, and the failure is not definite.
Example:
-- As the service:
SELECT finish_payout_job(id, attempts, external_id => 'po_1') FROM claim_payout_jobs(1);$$;

CREATE OR REPLACE FUNCTION retry_payout_job(job_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    job @schema@.payout_jobs;
BEGIN
    SELECT j.* INTO job FROM @schema@.payout_jobs j WHERE j.id = job_id AND j.status = 'dead' FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        RETURN false;
    ELSIF NOT @schema@.may_send_payout(job.first_sent_at, job.external_id, now()) THEN
        RAISE WARNING 'payout % may have been paid, and stays dead', job_id
            USING HINT = 'Report the provider''s result with finish_payout_job, a failure with definite => true.';
        RETURN false;
    END IF;
    UPDATE @schema@.payout_jobs j
    SET status = 'queued', earlier_attempts = j.attempts, processed_at = NULL, available_at = '-infinity'
    WHERE j.id = job_id;
    RETURN true;
END;
$$;
COMMENT ON FUNCTION retry_payout_job(uuid) IS
$$Queues a dead payout again, with the same keys and the full number of attempts.
Arguments:
- job_id: The job.
Returns: False if the job is not dead. It is also false, with a warning, if another attempt could pay twice.
Errors: None.
Example:
-- As the service:
SELECT id AS job, attempts FROM claim_payout_jobs(1) \gset
SELECT finish_payout_job(:'job', :attempts, external_id => 'po_1') AS paid;
SELECT finish_payout_job(:'job', :attempts, failure => 'returned', definite => true) AS came_back;
SELECT retry_payout_job(:'job');$$;
GRANT EXECUTE ON FUNCTION enqueue_payout(text, uuid, numeric, text, timestamptz),
    claim_payout_jobs(int, timestamptz),
    submit_payout_job(uuid, int, text),
    finish_payout_job(uuid, int, text, text, timestamptz, boolean), retry_payout_job(uuid)
    TO service_role;
