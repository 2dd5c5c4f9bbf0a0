-- modules: none
-- slow
-- Secret columns reach audited tables by each call, by migrations and as primary keys. Each of their values contains "hush".
\ir ../warnings.sql
CREATE TABLE users (id int PRIMARY KEY, name text, password_hash text, token_price text, code text);
SELECT audit_changes('users');
CREATE VIEW leaks AS SELECT string_agg(DISTINCT found[1], ' ') AS texts FROM audit_log l, regexp_matches(l::text, 'hush\w*', 'g') found;
INSERT INTO users VALUES (1, 'Ada', 'hush1', 'hush2');
SELECT audit_changes('users', 'audit_log'), audit_changes('users', exclude => '{name}');
UPDATE users SET password_hash = 'hush3';

BEGIN;
ALTER TABLE users ADD otp_secret text, ADD city text;
UPDATE users SET otp_secret = 'hush4', city = 'Turin';
ALTER TABLE users RENAME code TO api_key;
UPDATE users SET api_key = 'hush5';
ALTER TABLE users RENAME password_hash TO digest;
COMMIT;
SELECT set_option('audit_log', 'accepted', 'public.users.name');
SELECT audit_changes('users', 'audit_log');
UPDATE users SET digest = 'hush6', city = 'Lima';
SELECT test.equal(texts, NULL) FROM leaks;
SELECT test.equal(audit_row_at('users', '1', now()), '{"id": 1, "name": "Ada", "city": "Lima"}');
SELECT test.equal(test.warned(), NULL);

-- An accepted column is logged after either call, unless a call has listed it since.
SELECT set_option('audit_log', 'accepted', 'public.users.token_price, public.users.api_key');
SELECT audit_tables(exclude => '{users.api_key}');
SELECT audit_tables(), audit_changes('users');
UPDATE users SET token_price = 'hush_price', api_key = 'hush7';
SELECT test.equal(texts, 'hush2 hush_price') FROM leaks;

CREATE TABLE visits (id int PRIMARY KEY) PARTITION BY HASH (id);
CREATE TABLE all_visits PARTITION OF visits FOR VALUES WITH (MODULUS 1, REMAINDER 0);
SELECT audit_tables();
ALTER TABLE visits ADD jwt text;
INSERT INTO all_visits VALUES (1, 'hush8');
SELECT test.equal(texts, 'hush2 hush_price') FROM leaks;

-- A migration cannot make the primary key a secret.
CREATE TABLE invites (code text PRIMARY KEY);
SELECT audit_tables();
SELECT test.fails('ALTER TABLE invites DROP code, ADD token text PRIMARY KEY', '0A000', 'looks like a secret');
CALL test.follow_hint('ALTER TABLE invites RENAME code TO token', '22023');
ALTER TABLE invites RENAME code TO token;

-- The hint for a secret key works with an existing log, and before either call has created one.
CREATE TABLE links (token text PRIMARY KEY);
CALL test.follow_hint($$SELECT audit_tables('{links}')$$, '22023');
SELECT test.holds(recorded) FROM audit_tables('{links}');
CREATE SCHEMA one CREATE TABLE api_keys (key text PRIMARY KEY);
CREATE SCHEMA two CREATE TABLE links (token text PRIMARY KEY);
SELECT test.equal(note, 'looks secret') FROM audit_tables(schema => 'one');
CALL test.follow_hint($$SELECT audit_tables('{api_keys}', 'one')$$, '22023');
CALL test.follow_hint($$SELECT audit_changes('two.links')$$, '22023');
SELECT audit_tables('{api_keys}', 'one'), audit_changes('two.links');
INSERT INTO one.api_keys VALUES ('a');
INSERT INTO two.links VALUES ('b');
SELECT test.equal(record_id, 'a') FROM one_audit.audit_log;
SELECT test.equal(erased, 1) FROM erase_audit_record('two.links', 'b');
