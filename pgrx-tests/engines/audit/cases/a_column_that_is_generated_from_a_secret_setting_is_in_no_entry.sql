-- modules: none
-- content is generated from the value of a setting. Each secret value contains "hush".
\ir ../warnings.sql
CREATE TABLE settings (name text PRIMARY KEY, value jsonb, content text GENERATED ALWAYS AS (value #>> '{}') STORED, remark text);
SELECT audit_tables();
INSERT INTO settings VALUES ('api_token', '"hush1"'), ('language', '"en"');
UPDATE settings SET value = '"hush2"', remark = 'new' WHERE name = 'api_token';
SELECT test.equal(count(*), 0, 'entries with a secret') FROM public_audit.audit_log l WHERE l::text ~ 'hush';
SELECT test.equal(audit_row_at('settings', 'language', now()) ->> 'content', 'en');
SELECT test.equal(count(*), 0, 'differences from the log') FROM verify_recording('settings');

SELECT revert_changes('settings', max(id)::text, confirm => '{inexact public.settings}') FROM public_audit.audit_log;
SELECT test.equal(ARRAY[content, remark], '{hush2,NULL}') FROM settings WHERE name = 'api_token';
