-- modules: none
SET search_path = public, community_core;
\set always_ok {audit_coverage,erasure_waiting,migration_end,migration_start,personal_data_left_out}
CREATE TABLE test.found AS SELECT * FROM status() LIMIT 0;
CREATE TABLE test.provoked (check_name text);
CREATE VIEW test.remaining AS
SELECT string_agg(DISTINCT check_name COLLATE "C", ' ') FROM status() WHERE level <> 'ok' AND check_name NOT IN ('maintenance', 'backup_role');
\ir ../../engines/ddl/session.sql

-- Faults that their hints repair.
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0, views int NOT NULL DEFAULT 0, tags int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int REFERENCES posts);
CREATE TABLE views (post_id int REFERENCES posts);
CREATE TABLE tags (post_id int REFERENCES posts);
INSERT INTO posts VALUES (1);
SELECT create_rollup('posts', 'likes', 'count(*)', 'likes'), create_rollup('posts', 'tags', 'count(*)', 'tags'),
       create_rollup('posts', 'views', 'count(*)', 'views', validate => false);
ALTER TABLE likes DISABLE TRIGGER USER;
INSERT INTO likes VALUES (1);
DROP TRIGGER maintain_counter_delete ON tags;
CREATE PUBLICATION keyless FOR TABLE likes, views;
INSERT INTO community_state.setting VALUES ('community_core.new_days', 'another cluster', 'original', '7');

CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, score int, made_at timestamptz);
CREATE TABLE pins (id int PRIMARY KEY, note_id int REFERENCES notes ON DELETE CASCADE, made_at timestamptz);
CREATE TABLE drafts (id int, user_id int NOT NULL);
CREATE TABLE letters (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
SELECT audit_changes(name, erasable => true) FROM unnest('{users,notes,letters}'::regclass[]) AS name;
SELECT audit_changes('drafts');
SELECT protect_columns('notes', maintained => '{score}') FROM declare_people('users') LIMIT 1;
ALTER TABLE drafts ADD PRIMARY KEY (id), ADD FOREIGN KEY (user_id) REFERENCES users ON DELETE CASCADE;
SELECT declare_rows('pins', 'note_id', 'no');
SELECT declare_rows('drafts', 'user_id', 'own');
ALTER TABLE users ADD inviter_id int REFERENCES users;
INSERT INTO users VALUES (1);
INSERT INTO notes VALUES (1, 1, 0, now());
SELECT create_retention_policy('notes', 'made_at', '30 days', 'delete'), set_option('notes', 'erase_log', 'off');
SELECT format('DROP TRIGGER %I ON letters', tgname) FROM pg_trigger WHERE tgrelid = 'letters'::regclass AND tgname ~ '^audit' \gexec
ALTER TABLE audit_log_seal DISABLE TRIGGER audit_protect, ENABLE TRIGGER audit_protect;
BEGIN;
SELECT FROM audit_log_head FOR UPDATE;
SELECT test.dblink_exec($$SET lock_timeout = '1ms'$$);
SELECT test.fails($$SELECT test.dblink_exec('INSERT INTO users VALUES (2)')$$, '55P03') FROM generate_series(1, 20);
COMMIT;
SELECT test.dblink_exec('DO $$ BEGIN PERFORM pg_stat_force_next_flush(); END $$'), test.dblink_exec('RESET lock_timeout');
SELECT 'auditor_' || pg_backend_pid() AS auditor, 'examiner_' || pg_backend_pid() AS examiner \gset
CREATE ROLE :auditor;
SELECT set_option('audit_log', 'auditor', :'auditor');
ALTER ROLE :auditor RENAME TO :examiner;
ALTER TABLE audit_log SET (autovacuum_enabled = off);
UPDATE pg_class SET reltuples = 100000 WHERE oid = 'audit_log'::regclass;
DELETE FROM pg_depend WHERE objid = 'audit_log_head'::regclass AND deptype = 'i';
CREATE TABLE visits AS SELECT n AS id, now() - (n = 1)::int * interval '99 days' AS made_at FROM generate_series(1, 9) AS n;
SELECT create_retention_policy('visits', 'made_at', '30 days', 'delete');

CREATE SCHEMA shop;
CREATE TABLE shop.orders (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, illness text);
SELECT audit_tables(schema => 'shop', exclude => '{orders.illness}');
CREATE TABLE shop.carts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
SELECT declare_rows('shop.orders', 'user_id', 'own'), declare_rows('shop.carts', 'user_id', 'own');
ALTER TABLE shop.orders DROP CONSTRAINT orders_pkey;
CREATE TABLE consent_preferences AS SELECT n AS user_id, 'benchmarks' AS category, true AS enabled FROM generate_series(1, 5) AS n;
SELECT declare_personal_data('consent_preferences', 'user_id');
CREATE TABLE salaries AS SELECT n AS subject, 10 * n AS value, now() AS observed_at FROM generate_series(1, 5) AS n;
SELECT create_benchmark('pay', 'TABLE salaries', minimum => 0, maximum => 100);
\ir ../run_hints.sql
SELECT test.equal((TABLE test.remaining), NULL);

-- Faults that need a decision.
ALTER TABLE shop.orders ADD diagnosis text, ADD remark text;
INSERT INTO shop.orders VALUES (1, 1, 'hush', 'hush', '$2b$12$' || repeat('a', 53));
BEGIN;
ALTER TABLE shop.orders DROP illness;
ALTER TABLE shop.orders RENAME diagnosis TO illness;
COMMIT;
ALTER TABLE shop.carts ADD api_token text, ADD buyer_id int REFERENCES users, ENABLE ROW LEVEL SECURITY;
GRANT USAGE ON SCHEMA shop, shop_audit TO :examiner;
GRANT SELECT ON shop.carts, shop_audit.audit_log TO :examiner;
SELECT create_retention_policy('pins', 'made_at', '90 days', 'delete');
CREATE TABLE titles (id int PRIMARY KEY, title text);
CREATE OR REPLACE TRIGGER _protect_values BEFORE INSERT OR UPDATE ON titles
FOR EACH ROW EXECUTE FUNCTION community_core.apply_value_rules('{"columns": {}, "dropped": ["title"]}');
CREATE TABLE journal (id bigint PRIMARY KEY);
SELECT create_audit_log('journal');
DROP TRIGGER audit_append_only ON journal;
DROP TABLE visits;
CREATE TABLE visits (id int, made_at timestamptz);
CREATE TABLE totals (amount int);
COMMENT ON COLUMN totals.amount IS 'Maintained by community_core.';
CREATE TABLE idols (id int PRIMARY KEY, fans int NOT NULL DEFAULT 0);
CREATE TABLE fans (idol_id int PRIMARY KEY REFERENCES idols);
SELECT create_rollup('idols', 'fans', 'count(*)', 'fans');
SELECT replace(replace(pg_get_triggerdef(oid), 'CREATE', 'CREATE OR REPLACE'), '"kind"', '"doubts":["lower_total"],"kind"')
FROM pg_trigger WHERE tgrelid = 'fans'::regclass AND tgname ~ '^maintain_counter' \gexec
CREATE TABLE picks (one int, other int, yes boolean, PRIMARY KEY (one, other));
CREATE TABLE matches (one int, other int, PRIMARY KEY (one, other), CHECK (one < other));
SELECT create_mutual_choice('picks', '{}', 'one', 'other', 'yes', 'matches');
INSERT INTO users VALUES (3);
ALTER TABLE users ADD name text;
INSERT INTO users (id, name) VALUES (9, 'Ada');
SELECT erase_person('users', '9');
UPDATE users SET name = NULL WHERE id = 9;
SELECT set_option('audit_log', 'erase_after', '7 days');
INSERT INTO users VALUES (8);
DELETE FROM users WHERE id = 8;
SELECT set_option('users', 'deleted_if', $$name = 'gone'$$), set_config('request.jwt.claims', '{"sub": "7"}', false);
INSERT INTO users (id, name) VALUES (7, 'gone');
RESET request.jwt.claims;
SET session_replication_role = replica;
INSERT INTO picks VALUES (1, 2, true), (2, 1, true);
DELETE FROM users WHERE id = 3;
RESET session_replication_role;
CREATE TABLE answers AS SELECT *, true AS enabled FROM (SELECT user_id, category FROM consent_preferences) AS asked;
INSERT INTO answers VALUES (1, 'benchmarks', false);
CREATE VIEW chosen AS SELECT subject, 1 AS value, observed_at FROM salaries;
SELECT create_benchmark('by_team', 'SELECT * FROM chosen, generate_series(1, 2) AS team', '{team}', consent => 'answers');
CREATE OR REPLACE VIEW chosen AS TABLE salaries;
CREATE TABLE births AS SELECT subject, 1970 + subject AS value, observed_at FROM salaries;
SELECT create_benchmark('born', 'TABLE births');
CREATE TABLE wages AS TABLE salaries;
SELECT create_benchmark('wage', 'TABLE wages');
DROP TABLE wages CASCADE;
UPDATE community_state.daily_check SET checked_at = '-infinity';
CALL maintain();
INSERT INTO community_state.maintenance_progress (task, round_seconds) VALUES ('SELECT 1', 1000000);
CREATE TABLE events (id int PRIMARY KEY) PARTITION BY LIST (id);
SELECT audit_changes('events');
SET community_core.follow_ddl = off;
CREATE TABLE first_events PARTITION OF events FOR VALUES IN (1);
CREATE TABLE test.features AS SELECT table_name, engine FROM attachments();
\ir ../run_hints.sql
SELECT test.equal(count(*), 0, 'no unchanged hint removes a feature')
FROM (TABLE test.features EXCEPT SELECT table_name, engine FROM attachments()) AS removed;
SELECT test.equal(count(*), 0, 'no unchanged hint makes a match') FROM matches;
SELECT substring(hint FROM '/\* .*?: (.*?) \*/') FROM test.found WHERE check_name <> 'personal_data' GROUP BY hint \gexec
SELECT test.equal((TABLE test.remaining),
    'benchmark_accuracy benchmark_consent benchmark_groups benchmark_overlap column_without_rule personal_data retention_cascade verification',
    'the first choice repairs each fault that does not need a change of the application');
SELECT drop_benchmark('by_team'), drop_benchmark('born');
SELECT note_lost_commits('A failover.');

-- Faults of modules.
CREATE SCHEMA app;
CREATE TABLE app.profiles (id uuid PRIMARY KEY, is_listed boolean);
CREATE FUNCTION app.touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO totals VALUES (1); RETURN NEW; END $$;
CREATE TRIGGER touch BEFORE INSERT OR UPDATE ON app.profiles FOR EACH ROW EXECUTE FUNCTION app.touch();
CREATE SCHEMA spaces;
CREATE TABLE spaces.spaces (id uuid PRIMARY KEY);
GRANT SELECT ON spaces.spaces TO anon;
SELECT install_module('spaces');
\ir ../../modules/spaces/money/payer.sql
SELECT test.pledge(), enqueue_payout('march', test.id(900), 70, 'EUR', now() - interval '90 days');
SELECT FROM claim_due_pledges(9, now() - interval '2 days');
SELECT test.be('none');
SET search_path = public, community_core;
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
INSERT INTO spaces.spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO spaces.posts (id, space_id, author_id, title) VALUES (test.id(20), test.id(10), test.id(2), 'Kites');
INSERT INTO spaces.bounties (id, sponsor_id, target_type, target_id, amount, currency, expires_at)
VALUES (test.id(50), test.id(1), 'post', test.id(20), 5, 'EUR', now() + '1 day');
SELECT spaces.report_bounty_payment(test.id(50), payment) FROM unnest('{pi_1,pi_2}'::text[]) AS payment;
SELECT spaces.sanction(test.id(900), 'site_ban', 'Spam');
UPDATE spaces.payment_methods SET pii_ciphertext = '\x01', pii_iv = '\x02', pii_tag = '\x03';
SET session_replication_role = replica;
UPDATE spaces.payment_methods SET encrypted_at = now() - interval '2 years';
INSERT INTO spaces.spaces (id, slug, name, created_by) VALUES (test.id(11), 'loaded', 'Loaded', test.id(1));
RESET session_replication_role;
GRANT TRUNCATE ON spaces.posts TO anon;
SELECT install_module('tenancy', 'app'), install_module('linkup');
CREATE POLICY visible ON app.profiles FOR SELECT USING (true);
GRANT SELECT ON app.profiles TO anon;
INSERT INTO app.organizations (id, name, slug) VALUES (test.id(12), 'Dock', 'dock');
INSERT INTO app.profiles (id, organization_id) VALUES (test.id(2), test.id(12));
INSERT INTO spaces.spaces (id, slug, name) VALUES (test.id(12), 'dock', 'Dock');
INSERT INTO spaces.space_members (space_id, profile_id) VALUES (test.id(12), test.id(2));
INSERT INTO app.organizations (id, name, slug) VALUES (test.id(13), 'Gone', 'gone');
INSERT INTO app.customers (organization_id, name, status) VALUES (test.id(13), 'Wilma', 'active');
DELETE FROM app.organizations WHERE id = test.id(13);
DELETE FROM app_private.closed_organizations;
ALTER TABLE app.revenue DISABLE ROW LEVEL SECURITY;
SELECT linkup.ingest_stripe_event('evt_1', 'charge.dispute.updated',
    '{"created": 1, "data": {"object": {"id": "dp_1", "charge": "ch_1", "status": "lost"}}}');
INSERT INTO linkup.users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (test.id(1), '+14155550101', repeat('a', 64), 'Ada', 'Low', '1990-01-01', true, true, true, true);
SELECT linkup.link_stripe_customer(test.id(1), 'cus_1');
INSERT INTO linkup.stripe_events (stripe_event_id, event_type, payload, received_at)
VALUES ('evt_2', 'customer.subscription.deleted', '{"created": 1, "data": {"object": {"id": "sub_1", "customer": "cus_1"}}}', now() - interval '2 hours');
INSERT INTO linkup.safety_holds (user_id, state, applied_at, cleared_at) VALUES (test.id(1), 'soft_hold', now(), now() - interval '1 day');
INSERT INTO linkup_private.skipped_rows VALUES ('expire LinkUps', test.id(1), 'a trigger refused it');
INSERT INTO community_state.catch_up VALUES ('app', 1, 'A step.', 'SELECT NULL::text');
INSERT INTO community_state.module_run VALUES ('app', 'catch_up', library_version(), now(), NULL, 0, 'it was cancelled');
\ir ../run_hints.sql

-- Faults of the installation. Roles belong to the whole server, so these are rolled back.
BEGIN;
GRANT pg_read_all_data TO :examiner;
DROP SCHEMA app CASCADE;
ALTER TABLE drafts OWNER TO :examiner;
CREATE ROLE case_heir SUPERUSER;
ALTER DATABASE :"DBNAME" OWNER TO case_heir;
SAVEPOINT installed;
UPDATE pg_extension SET extversion = '0.7.0' WHERE extname = 'community_core';
SELECT array_agg(check_name) AS checks, string_agg(hint, E'\n;') AS hints
FROM status() WHERE level <> 'ok' AND check_name IN ('backup_role', 'erasure_owner', 'extension', 'module', 'owner') \gset
ROLLBACK TO installed;
:hints;
SELECT test.holds(NOT rolbypassrls, 'no unchanged hint widens access') FROM pg_roles WHERE rolname = :'examiner';
ROLLBACK;

\set declared `sed -nE 's/^    (\w+) ".*/\1/p' "$TESTS/../src/status/checks.rs"`
SELECT test.holds(count(*) > 60),
       test.equal(string_agg(name, ' ') FILTER (WHERE name NOT IN (TABLE test.provoked) AND name <> ALL (:'checks')), NULL, 'checks that were not provoked')
FROM string_to_table(:'declared', E'\n') AS name;
