-- modules: none
-- slow
-- Migrations replace a view and set its option afterwards, drop the key of a link, and drop a link after a write through it.
\ir ../shop.sql
\set by_profile 'SELECT u.id, salary AS amount, EXISTS (SELECT FROM consents WHERE profile_id = p.id AND NOT is_revoked) AS agrees, 0 AS place FROM users u JOIN profiles p ON p.user_id = u.id'
SELECT define(:'by_profile');
GRANT SELECT ON per_person TO authenticated;
SELECT test.equal(publish(), '{"included": 40}');

BEGIN;
CREATE OR REPLACE VIEW per_person AS :by_profile;
ALTER VIEW per_person SET (security_invoker = on);
COMMIT;
SELECT test.equal(published(), 40, 'after the option is set again');
\setenv QUERY :by_profile
\set said `psql -qXAt -c "CREATE OR REPLACE VIEW per_person AS $QUERY" 2>&1 || true`
SELECT test.holds(:'said' ~ 'ERROR.*security_invoker', 'without the option: ' || :'said');

INSERT INTO consents VALUES (7, true);
BEGIN;
DELETE FROM consents WHERE is_revoked;
SELECT define('SELECT u.id, salary AS amount, s.shares AS agrees, 0 AS place FROM users u JOIN settings s ON s.id = u.settings_id');
SELECT test.equal(publish(), '{"included": 40}');
DROP TABLE consents, profiles;
COMMIT;
SELECT test.equal(published(), 40, 'after the link is dropped'), test.equal((SELECT count(*) FROM warnings), 0, 'warnings');

CREATE UNIQUE INDEX one_user_for_each_setting ON users (settings_id);
ALTER TABLE users DROP CONSTRAINT users_settings_id_key;
\set said `psql -qXAt -c "DROP INDEX CONCURRENTLY one_user_for_each_setting" 2>&1 || true`
SELECT test.holds(:'said' ~ 'ERROR.*depends on public.settings', 'without the unique key: ' || :'said');
