-- Fills provider_key with the key that workers have used. A generated column is filled without firing triggers.
-- Table: donations
-- Table: payout_jobs
ALTER TABLE donations ADD COLUMN IF NOT EXISTS provider_key text GENERATED ALWAYS AS (coalesce(idempotency_key, id::text)) STORED;
ALTER TABLE donations ALTER provider_key DROP EXPRESSION IF EXISTS;

-- The time of the first claim is known while that claim lasts. Otherwise the earliest possible time is the safe one.
ALTER TABLE payout_jobs
    ADD COLUMN IF NOT EXISTS provider_key text GENERATED ALWAYS AS (idempotency_key) STORED,
    ADD COLUMN IF NOT EXISTS first_sent_at timestamptz GENERATED ALWAYS AS (
        CASE WHEN attempts = 1 AND status = 'processing' THEN updated_at
             WHEN attempts > 0 THEN greatest(created_at, scheduled_for) END) STORED;
ALTER TABLE payout_jobs ALTER provider_key DROP EXPRESSION IF EXISTS, ALTER first_sent_at DROP EXPRESSION IF EXISTS;
