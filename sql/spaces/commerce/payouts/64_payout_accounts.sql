-- Accounts to which people are paid, and the queue of payouts.

CREATE TABLE payout_accounts (
    id                  uuid        NOT NULL DEFAULT gen_random_uuid(),
    profile_id          uuid,
    provider            text        NOT NULL,
    external_account_id text        NOT NULL,
    status              text        NOT NULL DEFAULT 'active',
    kyc_status          text        NOT NULL DEFAULT 'pending',
    kyc_metadata        jsonb,
    pii_ciphertext      bytea,
    pii_iv              bytea,
    pii_tag             bytea,
    key_version         int         NOT NULL DEFAULT 1,
    encrypted_at        timestamptz,
    created_at          timestamptz NOT NULL DEFAULT now(),
    updated_at          timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT payout_accounts_pkey PRIMARY KEY (id),
    CONSTRAINT payout_accounts_provider_external_account_id_key
        UNIQUE (provider, external_account_id),
    CONSTRAINT payout_accounts_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT payout_accounts_provider_check CHECK (@private@.is_visible_text(provider, 63)),
    CONSTRAINT payout_accounts_external_account_id_check
        CHECK (char_length(external_account_id) BETWEEN 1 AND 255),
    CONSTRAINT payout_accounts_status_check CHECK (status IN ('active', 'disabled', 'closed')),
    CONSTRAINT payout_accounts_kyc_status_check
        CHECK (kyc_status IN ('pending', 'verified', 'rejected')),
    CONSTRAINT payout_accounts_pii_check
        CHECK (num_nulls(pii_ciphertext, pii_iv, pii_tag, encrypted_at) IN (0, 4)),
    CONSTRAINT payout_accounts_key_version_check CHECK (key_version > 0),
    -- Without a person, the account must be closed and hold no personal data.
    CONSTRAINT payout_accounts_profile_id_check CHECK (
        profile_id IS NOT NULL OR (status = 'closed' AND pii_ciphertext IS NULL))
);
COMMENT ON TABLE payout_accounts IS
    'Accounts to which people are paid. Nothing is paid before kyc_status is verified. Proofs of identity are in pii_ciphertext; the keys are never in the database. Written by the server.';
COMMENT ON COLUMN payout_accounts.profile_id IS
    'The person who is paid; NULL after the account in auth.users is deleted, which closes this account and erases its personal data.';
COMMENT ON COLUMN payout_accounts.kyc_metadata IS 
    'The provider''s result of the identity check. Write it here; a trigger moves it to payout_account_checks, for the service. NULL keeps the old value.';
COMMENT ON COLUMN payout_accounts.pii_ciphertext IS
    'Personal data, encrypted by the application under key_version, with pii_iv and pii_tag.';
COMMENT ON COLUMN payout_accounts.encrypted_at IS
    'The time at which pii_ciphertext was written; maintained by a trigger.';
CREATE INDEX payout_accounts_profile_id_idx ON payout_accounts (profile_id);
CREATE INDEX payout_accounts_key_version_idx ON payout_accounts (key_version, id)
    WHERE pii_ciphertext IS NOT NULL;
CREATE POLICY payout_accounts_select_own ON payout_accounts
    FOR SELECT TO authenticated USING (profile_id = (SELECT auth.uid()));
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON payout_accounts FOR EACH ROW
    EXECUTE FUNCTION provide_profile_of_row('profile_id');

CREATE TABLE payout_account_checks (
    payout_account_id uuid  NOT NULL,
    kyc_metadata      jsonb NOT NULL,
    CONSTRAINT payout_account_checks_pkey PRIMARY KEY (payout_account_id),
    CONSTRAINT payout_account_checks_payout_account_id_fkey
        FOREIGN KEY (payout_account_id) REFERENCES payout_accounts (id) ON DELETE CASCADE
);
COMMENT ON TABLE payout_account_checks IS
    'The provider''s results of identity checks: references and dates, nothing personal. For the service.';
CREATE INDEX payout_account_checks_kyc_metadata_idx
    ON payout_account_checks USING gin (kyc_metadata);

CREATE OR REPLACE FUNCTION move_kyc_metadata() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.payout_account_checks AS c (payout_account_id, kyc_metadata) VALUES (NEW.id, NEW.kyc_metadata)
    ON CONFLICT (payout_account_id) DO UPDATE SET kyc_metadata = excluded.kyc_metadata;
    UPDATE @schema@.payout_accounts a SET kyc_metadata = NULL WHERE a.id = NEW.id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION move_kyc_metadata() IS 'Trigger: moves kyc_metadata to payout_account_checks.';
CREATE OR REPLACE TRIGGER payout_accounts_move_kyc_metadata
    AFTER INSERT OR UPDATE OF kyc_metadata ON payout_accounts FOR EACH ROW
    WHEN (NEW.kyc_metadata IS NOT NULL) EXECUTE FUNCTION move_kyc_metadata();
SELECT @private@.finish_adopted_rows('{payout_accounts}');

CREATE TABLE payout_jobs (
    id                uuid          NOT NULL DEFAULT uuid_v7(),
    payout_account_id uuid          NOT NULL,
    amount            numeric(20,4) NOT NULL,
    currency          text          NOT NULL,
    status            text          NOT NULL DEFAULT 'queued',
    attempts          int           NOT NULL DEFAULT 0,
    earlier_attempts  int           NOT NULL DEFAULT 0,
    last_error        text,
    idempotency_key   text          NOT NULL DEFAULT gen_random_uuid(),
    external_id       text,
    scheduled_for     timestamptz   NOT NULL DEFAULT now(),
    available_at      timestamptz   NOT NULL DEFAULT '-infinity',
    processed_at      timestamptz,
    created_at        timestamptz   NOT NULL DEFAULT now(),
    updated_at        timestamptz   NOT NULL DEFAULT now(),
    provider_key      text,
    first_sent_at     timestamptz,
    revision          int           NOT NULL DEFAULT 0,
    CONSTRAINT payout_jobs_pkey PRIMARY KEY (id),
    CONSTRAINT payout_jobs_idempotency_key_key UNIQUE (idempotency_key),
    CONSTRAINT payout_jobs_external_id_key UNIQUE (external_id),
    CONSTRAINT payout_jobs_payout_account_id_fkey
        FOREIGN KEY (payout_account_id) REFERENCES payout_accounts (id),
    CONSTRAINT payout_jobs_currency_check CHECK (currency_decimals(currency) IS NOT NULL),
    CONSTRAINT payout_jobs_amount_check CHECK (amount > 0 AND fits_currency(amount, currency)),
    CONSTRAINT payout_jobs_status_check CHECK (status IN ('queued', 'processing', 'paid', 'dead')),
    CONSTRAINT payout_jobs_attempts_check
        CHECK (earlier_attempts >= 0 AND attempts >= earlier_attempts),
    CONSTRAINT payout_jobs_external_id_check CHECK (external_id IS NOT NULL OR status <> 'paid'),
    CONSTRAINT payout_jobs_processed_at_check
        CHECK ((processed_at IS NOT NULL) = (status IN ('paid', 'dead')))
);
COMMENT ON TABLE payout_jobs IS
    'The queue of payouts, one row per idempotency key; see enqueue_payout, claim_payout_jobs and finish_payout_job. The jobs of an account are paid one after the other, the oldest first. Once claimed or paid, a job cannot be deleted for seven years.';
COMMENT ON COLUMN payout_jobs.status IS
    'One of: queued; processing, while a worker or the provider handles the job; paid; dead, if it failed too often or the money was returned. retry_payout_job queues a dead job again.';
COMMENT ON COLUMN payout_jobs.attempts IS
    'The number of times that the job has been claimed. It is never reset, so it identifies the latest claim.';
COMMENT ON COLUMN payout_jobs.earlier_attempts IS
    'The value of attempts at the last call of retry_payout_job. Only later attempts count towards the limit.';
COMMENT ON COLUMN payout_jobs.external_id IS
    'The payment provider''s id of the payment. After a failure it stays until the next claim.';
COMMENT ON COLUMN payout_jobs.available_at IS
    'The time from which a worker may claim the job again: after the back-off, or after the lease of a worker that has not answered.';
COMMENT ON COLUMN payout_jobs.provider_key IS
    'The idempotency key to send to the provider. It changes only after a failure that is reported as definite.';
COMMENT ON COLUMN payout_jobs.first_sent_at IS
    'The time at which a worker first got provider_key, or submitted the payment.';
COMMENT ON COLUMN payout_jobs.revision IS
    'The number of times that the provider has changed a result after it was recorded, such as from failed to successful.';
SELECT community_core.create_value_rules('payout_jobs',
    '{"amount": "finite", "currency": "currency"}',
    checks => '{"payout_jobs_currency_check": "currency must be a currency code of ISO 4217, such as EUR",
                "payout_jobs_amount_check": "amount must be more than 0, with no more decimals than its currency has"}');
CREATE INDEX payout_jobs_status_idx ON payout_jobs (status);
CREATE INDEX payout_jobs_payout_account_id_idx ON payout_jobs (payout_account_id);
CREATE INDEX payout_jobs_open_idx ON payout_jobs (payout_account_id, scheduled_for, id)
    WHERE status IN ('queued', 'processing');
CREATE INDEX payout_jobs_scheduled_for_idx ON payout_jobs (scheduled_for)
    WHERE status IN ('queued', 'processing');
CREATE INDEX payout_jobs_sent_idx ON payout_jobs (payout_account_id)
    WHERE status IN ('queued', 'processing', 'dead') AND first_sent_at IS NOT NULL;
CREATE INDEX payout_jobs_dead_idx ON payout_jobs (processed_at) WHERE status = 'dead';
CREATE INDEX payout_jobs_processed_at_idx ON payout_jobs (processed_at);
-- One payment of an account is under way at a time.
CREATE UNIQUE INDEX payout_jobs_processing_key ON payout_jobs (payout_account_id)
    WHERE status = 'processing';

CREATE OR REPLACE FUNCTION own_payout_account_ids() RETURNS SETOF uuid
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT a.id FROM @schema@.payout_accounts a WHERE a.profile_id = (SELECT auth.uid());
$$;
COMMENT ON FUNCTION own_payout_account_ids() IS
$$Returns the ids of the caller's payout accounts.
Errors: None.
Example:
-- As Ben:
SELECT count(*) FROM own_payout_account_ids();$$;
GRANT EXECUTE ON FUNCTION own_payout_account_ids() TO authenticated, service_role;
CREATE POLICY payout_jobs_select_own ON payout_jobs
    FOR SELECT TO authenticated
    USING (payout_account_id = ANY (ARRAY(SELECT own_payout_account_ids())));
SELECT community_core.protect_columns('payout_jobs',
    maintained => '{provider_key,first_sent_at,revision}');
CREATE OR REPLACE TRIGGER payout_jobs_start_provider_key
    BEFORE INSERT OR UPDATE OF first_sent_at ON payout_jobs FOR EACH ROW
    EXECUTE FUNCTION start_provider_key();

CREATE OR REPLACE FUNCTION close_payout_account() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM @schema@.payout_account_checks c WHERE c.payout_account_id = NEW.id;
    NEW.status := 'closed';
    NEW.kyc_metadata := NULL;
    NEW.pii_ciphertext := NULL;
    NEW.pii_iv := NULL;
    NEW.pii_tag := NULL;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION close_payout_account() IS
    'Trigger: closes the payout account of a deleted person, and erases its personal data.';
-- Triggers fire in the order of their names. This one must clear pii_ciphertext before
-- note_encryption updates encrypted_at.
CREATE OR REPLACE TRIGGER payout_accounts_close
    BEFORE UPDATE OF profile_id ON payout_accounts FOR EACH ROW
    WHEN (NEW.profile_id IS NULL) EXECUTE FUNCTION close_payout_account();
CREATE OR REPLACE TRIGGER payout_accounts_note_encryption
    BEFORE INSERT OR UPDATE ON payout_accounts FOR EACH ROW EXECUTE FUNCTION note_encryption();
CREATE OR REPLACE TRIGGER payout_accounts_bar_card_numbers
    BEFORE INSERT OR UPDATE ON payout_accounts FOR EACH ROW EXECUTE FUNCTION refuse_card_numbers();

CREATE OR REPLACE FUNCTION keep_payout_job() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_OP = 'DELETE' THEN
        IF (OLD.status, OLD.attempts) <> ('queued', 0) AND (OLD.processed_at IS NULL OR OLD.processed_at > now() - '7 years'::interval) THEN
            RAISE EXCEPTION 'payout % is kept', OLD.id
                USING ERRCODE = 'check_violation',
                      HINT = 'A payout that was claimed or paid is kept for seven years after it was processed.';
        END IF;
        RETURN OLD;
    ELSIF TG_OP = 'UPDATE' THEN
        IF (NEW.id, NEW.amount, NEW.currency, NEW.idempotency_key, NEW.created_at)
           IS DISTINCT FROM (OLD.id, OLD.amount, OLD.currency, OLD.idempotency_key, OLD.created_at)
           -- The job of a bounty cannot be replaced, so until its first claim it can move to another account of its recipient.
           OR (NEW.payout_account_id <> OLD.payout_account_id AND NOT (
               starts_with(OLD.idempotency_key, 'bounty:') AND (OLD.status, OLD.attempts) = ('queued', 0) AND EXISTS (
                   SELECT FROM @schema@.payout_accounts former JOIN @schema@.payout_accounts a ON a.profile_id = former.profile_id
                   WHERE former.id = OLD.payout_account_id AND a.id = NEW.payout_account_id)))
           OR (OLD.status = 'paid' AND NEW.revision = OLD.revision AND pg_catalog.to_jsonb(NEW) <> pg_catalog.to_jsonb(OLD)) THEN
            RAISE EXCEPTION 'payout % cannot be changed', OLD.id
                USING ERRCODE = 'check_violation',
                      HINT = CASE WHEN starts_with(OLD.idempotency_key, 'bounty:')
                                  THEN 'A bounty has one payout. Until its first claim, you can set its payout_account_id to another account of the recipient.'
                                  ELSE 'Queue another payout.' END;
        -- Only finish_payout_job writes a new revision.
        ELSIF NEW.revision = OLD.revision AND OLD.status <> NEW.status AND (OLD.status, NEW.status) NOT IN (
                ('queued', 'processing'), ('processing', 'queued'), ('processing', 'paid'), ('processing', 'dead'),
                ('dead', 'queued')) THEN
            RAISE EXCEPTION 'payout % cannot go from % to %', OLD.id, OLD.status, NEW.status
                USING ERRCODE = 'check_violation',
                      HINT = 'Use claim_payout_jobs, finish_payout_job and retry_payout_job.';
        END IF;
    ELSIF NEW.status NOT IN ('queued', 'paid') THEN
        RAISE EXCEPTION 'a payout begins queued or is imported as paid, not %', NEW.status
            USING ERRCODE = 'check_violation', HINT = 'Use enqueue_payout.';
    END IF;
    IF NEW.status = 'processing' AND (NEW.status, NEW.attempts) <> (OLD.status, OLD.attempts) AND NOT EXISTS (
           SELECT FROM @schema@.payout_accounts a
           WHERE a.id = NEW.payout_account_id AND a.kyc_status = 'verified' AND a.status = 'active') THEN
        RAISE EXCEPTION 'payout account % is not verified and active', NEW.payout_account_id
            USING ERRCODE = 'check_violation', HINT = 'Nothing is paid before the check of the person is done.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_payout_job() IS
    'Trigger: refuses changes of the amount, of the account except in an unclaimed job of a bounty, direct changes of a paid job, payments to an account that is not verified and active, and the deletion of a claimed or paid job within seven years (23514).';
CREATE OR REPLACE TRIGGER payout_jobs_keep
    BEFORE UPDATE OR DELETE ON payout_jobs FOR EACH ROW EXECUTE FUNCTION keep_payout_job();
-- Checks a new row after the INSERT, because a BEFORE trigger also fires for an upsert of an
-- existing row.
CREATE OR REPLACE TRIGGER payout_jobs_check_new
    AFTER INSERT ON payout_jobs FOR EACH ROW EXECUTE FUNCTION keep_payout_job();
CREATE OR REPLACE TRIGGER payout_jobs_bar_card_numbers
    BEFORE INSERT OR UPDATE ON payout_jobs FOR EACH ROW EXECUTE FUNCTION refuse_card_numbers();
CREATE OR REPLACE TRIGGER payout_jobs_exact_times
    BEFORE UPDATE OF scheduled_for, available_at, processed_at, created_at, updated_at
    ON payout_jobs FOR EACH ROW
    EXECUTE FUNCTION keep_exact_times('scheduled_for', 'available_at', 'processed_at', 'created_at',
                                      'updated_at');
