-- modules: none
-- settings has the secret row api_token. In options, value is NOT NULL, and the name is no primary key.
\ir ../undoing.sql
CREATE TABLE settings (name text PRIMARY KEY, value text, remark text);
CREATE TABLE options (id int PRIMARY KEY, name text UNIQUE, value text NOT NULL);
INSERT INTO settings VALUES ('api_token', 'hush1'), ('language', 'en');
INSERT INTO options VALUES (1, 'smtp_password', 'hush2'), (2, 'colour', 'red');
SELECT audit_changes('settings'), audit_changes('options');
CREATE VIEW shown AS SELECT string_agg(concat_ws(' ', name, value, remark), ', ' ORDER BY name) AS settings FROM settings;

UPDATE settings SET value = value || '!', remark = 'edited';
SELECT test.fails(confirmed(VARIADIC '{}'), '55000');
SELECT confirmed('inexact public.settings') \gexec
SELECT test.equal(settings, 'api_token hush1!, language en') FROM shown;
SELECT restore_row('settings', 'api_token', min(id)::text) FROM audit_log WHERE record_id = 'api_token';
SELECT test.equal(settings, 'api_token hush1! edited, language en') FROM shown;

DELETE FROM settings;
SELECT test.fails(confirmed(VARIADIC '{}'), '55000');
SELECT confirmed('inexact public.settings') \gexec
SELECT test.equal(settings, 'api_token edited, language en') FROM shown;

DELETE FROM settings WHERE name = 'api_token';
SELECT test.fails($$SELECT restore_row('settings', 'api_token', last_entry())$$, '55000', 'value');
SELECT restore_row('settings', 'api_token', last_entry(), '{"value": "hush3"}');
SELECT test.equal(settings, 'api_token hush3 edited, language en') FROM shown;

DELETE FROM options;
SELECT test.fails(confirmed(VARIADIC '{}'), '55000');
SELECT confirmed('inexact public.options') \gexec
SELECT test.holds(value ~ '^[0-9a-f]{32,}$', 'a random password') FROM options WHERE id = 1;
SELECT test.equal(value, 'red') FROM options WHERE id = 2;
SELECT test.equal(count(*), 0, 'entries with a secret') FROM audit_log l WHERE l::text ~ 'hush';

UPDATE options SET name = 'reset_token', value = 'hush4' WHERE id = 2;
SELECT test.fails(confirmed(VARIADIC '{}'), '55000');
