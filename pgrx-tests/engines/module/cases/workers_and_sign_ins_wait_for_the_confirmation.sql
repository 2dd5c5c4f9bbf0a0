-- modules: none
-- slow
-- The application has revoked a payment method, used a sign-in link and unlinked a Stripe customer, each in a column of its own.
-- The owner is no superuser.
SET client_min_messages = error;
SELECT 'CREATE ROLE workers_owner' WHERE to_regrole('workers_owner') IS NULL \gexec
ALTER DATABASE :"DBNAME" OWNER TO workers_owner;
SELECT community_core.install_module('identity');
SET ROLE workers_owner;
INSERT INTO auth.users (id) VALUES (test.id(1));
CREATE SCHEMA "My App"
    CREATE TABLE users (id uuid PRIMARY KEY, phone_e164 text, phone_hash text, first_name text, last_name text, birthday date,
                        sms_consent boolean, age_consent boolean, terms_consent boolean, privacy_consent boolean)
    CREATE TABLE magic_links (id uuid PRIMARY KEY, user_id uuid, token_hash text, purpose text, expires_at timestamptz, used_at timestamptz)
    CREATE TABLE stripe_customers (id uuid PRIMARY KEY, user_id uuid, stripe_customer_id text, unlinked_at timestamptz)
    CREATE TABLE otp_sessions (id uuid PRIMARY KEY, revoked_at timestamptz);
INSERT INTO "My App".users VALUES (test.id(1), '+15555550101', repeat('a', 64), 'Ada', 'Low', '1990-01-01', true, true, true, true);
INSERT INTO "My App".magic_links VALUES (test.id(1), test.id(1), repeat('b', 64), 'dashboard', now() + '1 day', now());
INSERT INTO "My App".stripe_customers VALUES (test.id(1), test.id(1), 'cus_1', now());
CREATE SCHEMA spaces
    CREATE TABLE profiles (id uuid PRIMARY KEY)
    CREATE TABLE payment_methods (id uuid PRIMARY KEY, profile_id uuid, provider text, external_id text, is_revoked boolean);
INSERT INTO spaces.profiles VALUES (test.id(1));
INSERT INTO spaces.payment_methods VALUES (test.id(1), test.id(1), 'stripe', 'pm_1', true);
SELECT community_core.install_module('linkup', 'My App'), community_core.install_module('spaces');
RESET ROLE;

CREATE TABLE test.calls AS
SELECT '"My App".' || call AS call, 'rows of magic_links, stripe_customers' AS tables FROM unnest(ARRAY[
    'claim_sms_jobs(9)', 'due_reminders(9)', 'retry_stripe_events()', $$verify_otp(test.id(1), 'code')$$,
    $$consume_magic_link(repeat('b', 64), 'dashboard')$$]) AS call
UNION ALL
SELECT 'spaces.' || call, 'rows of payment_methods' FROM unnest(ARRAY[
    'claim_due_pledges(9)', 'claim_payout_jobs(9)', 'claim_webhook_deliveries(9)', 'due_notifications(9)', 'refunds_due()',
    'take_digest(test.id(1))']) AS call;
GRANT SELECT ON test.calls TO service_role;
CREATE VIEW test.jobs AS SELECT count(*) FILTER (WHERE task ~ 'FROM "My App"') AS of_linkup, count(*) FILTER (WHERE task ~ 'FROM spaces') AS of_spaces
FROM community_core.maintenance_tasks() AS task;

-- Every function that claims work is listed above, and fails for the owner and the server.
SELECT test.equal(string_agg(proname, ', '), NULL, 'functions without a test') FROM pg_proc
WHERE pronamespace IN ('"My App"'::regnamespace, 'spaces'::regnamespace) AND proname ~ '^(claim|due)_' AND proname <> 'claim_report'
  AND NOT EXISTS (SELECT FROM test.calls WHERE strpos(call, proname) > 0);
SELECT test.fails('SELECT ' || call, '55000', tables) FROM test.calls;
SELECT test.be('service_role');
SELECT test.fails('SELECT ' || call, '55000', tables) FROM test.calls;

-- The server still reads and writes. An event of the unlinked customer is stored, but entitles nobody.
UPDATE "My App".magic_links SET consumed_at = used_at;
SELECT test.holds(processing_error ~ 'stripe_customers') FROM "My App".ingest_stripe_event('evt_1', 'customer.subscription.created',
    '{"created": 1700000000, "data": {"object": {"id": "sub_1", "customer": "cus_1", "status": "active"}}}');
SELECT test.equal(count(*), 0, 'entitlements') FROM "My App".entitlements;
SELECT test.be('none');

\set said `psql -qX -c 'CALL community_core.maintain()' 2>&1`
SELECT test.holds(:'said' ~ 'skips the jobs[^\n]*My App[^\n]*magic_links, stripe_customers' AND :'said' ~ 'skips[^\n]*payment_methods', :'said');
SELECT test.equal(of_linkup + of_spaces, 0, 'jobs') FROM test.jobs;
SELECT test.equal(count(*), 0, 'failed tasks') FROM community_state.maintenance WHERE problem IS NOT NULL;

-- Each module works again after its last confirmation. The empty otp_sessions needs none.
SELECT community_core.set_option('"My App".magic_links', 'module_access', 'trusted');
SELECT test.fails('SELECT "My App".claim_sms_jobs(9)', '55000', 'rows of stripe_customers');
SELECT community_core.set_option('"My App".stripe_customers', 'module_access', 'trusted');
SELECT test.holds(of_linkup > 0 AND of_spaces = 0) FROM test.jobs;
SELECT test.equal(count(*), 0, 'the used link') FROM "My App".consume_magic_link(repeat('b', 64), 'dashboard');
SELECT test.equal("My App".retry_stripe_events(), 1, 'the stored event is applied');

-- A table of a removed part stops nothing.
SELECT community_core.remove_module('spaces', part => 'commerce');
SELECT test.equal(count(*), 0) FROM spaces.claim_webhook_deliveries(9);
\set said `psql -qX -c 'CALL community_core.maintain()' 2>&1`
SELECT test.holds(:'said' !~ 'skips' AND of_spaces > 0, :'said') FROM test.jobs;
