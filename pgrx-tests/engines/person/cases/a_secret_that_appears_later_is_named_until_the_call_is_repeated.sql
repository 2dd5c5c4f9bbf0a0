-- modules: none
-- The table sessions is audited and in the personal data map, with pin excluded. A migration adds
-- columns that look like secrets or like copies of pin.
SET search_path = public, community_core;
CREATE TABLE sessions (id int PRIMARY KEY, user_id uuid, auth_token text, pin text);
\set said `psql -qXAt -c "SELECT community_core.declare_personal_data('sessions', 'user_id', exclude => '{pin}')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*auth_token', :'said');
SELECT audit_changes('sessions', exclude => '{pin}');
CREATE VIEW named AS SELECT count(*) AS engines, string_agg(detail, ' ') AS texts FROM status() WHERE check_name = 'attachment';
ALTER TABLE sessions RENAME auth_token TO access_token;
SELECT test.equal(texts, NULL) FROM named;

\set said `psql -qXAt -c "ALTER TABLE sessions ADD otp_secret text, ADD pin_backup text, ADD digits text GENERATED ALWAYS AS (left(pin, 2)) STORED, ADD pin_color text" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING[^\n]*otp_secret[^\n]*the export' AND :'said' !~ 'WARNING[^\n]*the audit log', :'said');
SELECT test.equal(engines, 1, 'warnings, only for the export'),
       test.holds(texts ~ 'otp_secret.*pin_backup.*digits' AND texts !~ 'pin_color|access_token', texts)
FROM named;
SELECT audit_changes('sessions'), declare_personal_data('sessions', 'user_id', exclude => '{pin,otp_secret}');
SELECT test.equal(texts, NULL) FROM named;
ALTER TABLE sessions DROP pin_backup;
SELECT test.equal(texts, NULL) FROM named;
