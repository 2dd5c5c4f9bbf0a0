-- modules: none
-- slow
-- Sign-in tokens hide in columns such as value and code, so their tables are not audited. The name of
-- course_sessions looks the same, so only the owner may decide.
\ir ../warnings.sql
SELECT format('CREATE TABLE %I (id int PRIMARY KEY, code text)', name) FROM unnest('{
    verification, EmailVerifications, password_resets, reset_password_request, oauth_access_grants, oauth2_provider_grant,
    sms_codes, mfa_codes, forgot_passwords, magic_link_requests,
    oauth_auth_codes, magic_links, otps, django_cache, course_sessions, coupons, research_grants, presets, possessions}'::text[]) name \gexec
CREATE TABLE grants (id int PRIMARY KEY, code text, "redirectUri" text);
CREATE TABLE django_session (session_key text PRIMARY KEY);
CREATE TABLE password_reset_tokens (email text, token text);
CREATE VIEW audited AS SELECT array_agg(table_name ORDER BY table_name COLLATE "C") AS tables FROM audit_tables() WHERE recorded;
SELECT test.equal(tables, '{public.coupons,public.possessions,public.presets,public.research_grants}') FROM audited;
SELECT test.equal(count(*), 18, 'questions') FROM test.warnings WHERE check_name = 'audit_new_table';

-- doctor() asks once, apart from the ordinary tables, and no unchanged hint answers.
CREATE TABLE talks (id int PRIMARY KEY);
SELECT string_agg(line, E'\n') AS report FROM doctor() line \gset
SELECT test.equal(regexp_count(:'report', 'Do these tables store sessions or tokens'), 1, 'sections on tokens'),
       test.holds(:'report' ~ 'Changes are not logged for public.talks\.');
SELECT hint FROM test.warnings \gexec
SELECT test.equal(count(*), 18, 'questions after the unchanged hints') FROM test.warnings;
SELECT test.equal(cardinality(tables), 5, 'audited tables, now with talks') FROM audited;

SELECT test.offered(hint, 2) FROM test.warnings WHERE object = 'public.course_sessions' \gexec
SELECT test.equal(count(*), 17, 'questions after one answer') FROM test.warnings;
SELECT test.offered(hint, 'skip') FROM test.warnings \gexec
SELECT test.equal(cardinality(tables), 6, 'audited tables, now with course_sessions') FROM audited;
SELECT audit_tables(exclude => '{course_sessions.code}');
ALTER TABLE course_sessions ADD room text;
SELECT test.equal(test.warned(), NULL);

-- A table that was audited without the owner's decision stays audited, and is reported.
ALTER TABLE coupons RENAME TO login_codes;
SELECT audit_tables(exclude => '{login_codes.code}');
SELECT hint FROM test.warnings \gexec
SELECT test.equal(test.warned(), 'warn audit_secret public.login_codes'), test.holds('public.login_codes' = ANY (tables)) FROM audited;
BEGIN;
SELECT test.offered(hint, 'skip') FROM test.warnings \gexec
SELECT test.equal(test.warned(), NULL), test.holds('public.login_codes' <> ALL (tables)) FROM audited;
ROLLBACK;
BEGIN;
SELECT audit_tables('{login_codes}');
SELECT test.equal(test.warned(), NULL);
ROLLBACK;
SELECT test.offered(hint, 'audit_changes') FROM test.warnings \gexec
SELECT test.equal(test.warned(), NULL), test.equal(excluded, '{code}') FROM audit_tables() WHERE table_name = 'public.login_codes';
