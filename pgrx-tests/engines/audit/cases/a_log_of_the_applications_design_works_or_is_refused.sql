-- modules: none
-- Each table has a column or a neighbour with which a log could not be restored, erased or written.
\ir ../warnings.sql
CREATE TABLE logins (id int PRIMARY KEY, created_at timestamptz(3) DEFAULT CURRENT_TIMESTAMP, email text);
CALL test.follow_hint($$SELECT create_audit_log('logins')$$, '42P16');
SELECT create_audit_log('logins', erasable => '{email}');
SELECT test.fails('ALTER TABLE logins ALTER created_at TYPE timestamptz(5)', '0A000', 'microseconds');

CREATE DOMAIN required AS text NOT NULL;
CREATE DOMAIN checked AS text CHECK (VALUE IS NOT NULL);
SELECT test.fails('ALTER TABLE logins ADD folded text GENERATED ALWAYS AS (lower(email)) STORED', '0A000', 'feeds');
SELECT test.fails('ALTER TABLE logins ALTER email TYPE required', '0A000', 'domain');
CREATE TABLE mails (id int PRIMARY KEY, email text, folded text GENERATED ALWAYS AS (lower(email)) STORED, a required, b checked);
SELECT test.fails(format($$SELECT create_audit_log('mails', erasable => '{%s}')$$, name), '42P16', reason)
FROM (VALUES ('email', 'feeds'), ('folded', 'is generated'), ('a', 'domain'), ('b', 'domain')) AS columns (name, reason);

CREATE TABLE ledger (id int PRIMARY KEY);
CREATE TABLE ledger_head (chain text PRIMARY KEY, size bigint, hash bytea);
CREATE TABLE ledger_seal2 (id int, hash bytea);
SELECT create_audit_log('ledger');
INSERT INTO ledger VALUES (1);
SELECT test.equal(count(*), 0, 'rows in the table of the application') FROM ledger_head;
DELETE FROM ledger_head;
SELECT test.equal(count(*), 1, 'seals') FROM ledger_seal3;

-- An actor and a key are never cut, in a statement with one row or several.
CREATE DOMAIN short AS varchar(5);
CREATE TABLE history (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, record_id varchar(5), user_id short, context varchar(5));
CREATE TABLE notes (id text PRIMARY KEY);
SELECT create_audit_log('history'), audit_changes('notes', 'history');
SET community_core.audit_context = 'a long context';
INSERT INTO notes VALUES ('fits');
SELECT test.equal(context::text, 'a lon') FROM history;
SELECT test.fails($$INSERT INTO notes VALUES ('too long')$$, '22001'), test.fails($$INSERT INTO notes VALUES ('a'), ('too long')$$, '22001');
SET request.jwt.claims = '{"sub": "saml|ada"}';
SELECT test.fails($$INSERT INTO notes VALUES ('a')$$, '22001');
