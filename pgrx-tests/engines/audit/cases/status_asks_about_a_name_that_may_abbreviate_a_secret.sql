-- modules: none
-- slow
-- An audited table has columns whose names contain pass, pw or nonce. Only some may be secrets.
\ir ../warnings.sql
CREATE DOMAIN code AS text;
CREATE TABLE inboxes (id int PRIMARY KEY, mailbox_pass varchar(200), "smtpPw" text, nonce code,
                      compass text, pass_name text, first_pass int, did_pass boolean);
SELECT test.equal(excluded, '{}', 'automatic exclusions') FROM audit_tables();
SELECT hint FROM test.warnings \gexec
SELECT test.equal(test.warned(), 'warn audit_secret public.inboxes."smtpPw", '
    'warn audit_secret public.inboxes.mailbox_pass, warn audit_secret public.inboxes.nonce');

SELECT test.offered(hint, 'exclude') FROM test.warnings WHERE object ~ 'mailbox' \gexec
SELECT test.equal(count(*), 2, 'questions after one answer') FROM test.warnings;
SELECT test.offered(hint, 'accepted') FROM test.warnings \gexec
SELECT test.equal(test.warned(), NULL);
INSERT INTO inboxes VALUES (1, 'plum', 'pear');
SELECT test.holds(bool_and(new_data::text !~ 'plum' AND new_data::text ~ 'pear')) FROM public_audit.audit_log;

-- A column that is reported as a secret gets no second question.
RESET SESSION AUTHORIZATION;
SET community_core.follow_ddl = off;
ALTER TABLE inboxes ADD secret_pass text;
RESET community_core.follow_ddl;
SET SESSION AUTHORIZATION :"owner";
SELECT test.equal(array_agg(check_name), '{audit_secret}') FROM test.warnings;
