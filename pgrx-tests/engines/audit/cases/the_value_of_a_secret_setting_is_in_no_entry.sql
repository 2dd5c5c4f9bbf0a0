-- modules: none
-- Two tables store settings, one by its primary key and one by a unique index. Each secret value contains "hush".
\ir ../warnings.sql
CREATE TABLE settings (name text PRIMARY KEY, value text, remark text);
CREATE TABLE meta (id int PRIMARY KEY, user_id int, meta_key varchar(80), meta_value jsonb);
SELECT audit_tables(), set_option('settings', 'record', 'rows');
CREATE UNIQUE INDEX ON meta (user_id, lower(meta_key));
INSERT INTO settings VALUES ('api_token', 'hush1'), ('language', 'en');
INSERT INTO meta VALUES (1, 7, 'smtp.password', '"hush2"'), (2, 7, 'token_count', '3');
SELECT clock_timestamp() AS filled \gset
UPDATE settings SET value = 'hush3' WHERE name = 'api_token';
SELECT test.equal(count(*), 4, 'entries, none for the new token') FROM public_audit.audit_log;
UPDATE settings SET remark = 'checked';
UPDATE meta SET meta_key = 'resetToken', meta_value = '"hush4"' WHERE id = 2;
UPDATE meta SET user_id = 8, meta_value = '"hush5"';
SELECT test.equal(count(*), 0, 'differences from the log') FROM unnest('{settings,meta}'::regclass[]) t, verify_recording(t);
SELECT test.equal(audit_row_at('meta', '1', now()), '{"id": 1, "user_id": 8, "meta_key": "smtp.password"}');
SELECT test.equal(audit_row_at('meta', '2', :'filled') -> 'meta_value', '3');
SELECT test.equal(count(*), 0, 'past rows with a later secret') FROM audit_table_at('meta', :'filled') r WHERE r::text ~ 'hush';
DELETE FROM settings;
SELECT test.equal(jsonb_agg(r - 'remark' ORDER BY r ->> 'name'), '[{"name": "api_token"}, {"name": "language", "value": "en"}]')
FROM audit_table_at('settings', :'filled') r;

SELECT test.equal(count(*), 0, 'entries with a secret') FROM public_audit.audit_log l WHERE l::text ~ 'hush';
SELECT set_option('public_audit.audit_log', 'accepted', 'public.settings.value');
INSERT INTO settings VALUES ('secret', 'accepted');
SELECT test.equal(count(*), 1, 'entries with an accepted value') FROM public_audit.audit_log WHERE new_data ->> 'value' = 'accepted';
