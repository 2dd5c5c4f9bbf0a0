-- modules: none
-- slow
-- The short way of the guide: no map, and a log with the option keep. The primary key is an email address.
\ir ../../audit/warnings.sql
CREATE TABLE members (email text PRIMARY KEY, name text);
CREATE TABLE orders (id int PRIMARY KEY, member_email text REFERENCES members ON DELETE CASCADE, street text);
CREATE TABLE reviews (id int PRIMARY KEY, member_email text REFERENCES members ON DELETE SET NULL, signature text);
SELECT audit_tables();
SELECT set_option('public_audit.audit_log', 'keep', '28 days');
SET request.jwt.claims = '{"sub": "quince@example.org"}';
INSERT INTO members VALUES ('quince@example.org', 'Ada Quince'), ('bob@example.org', 'Bob');
INSERT INTO orders VALUES (1, 'quince@example.org', 'Quince Lane 4');
INSERT INTO reviews VALUES (1, 'quince@example.org', 'Quince');
DELETE FROM members WHERE name = 'Ada Quince';
RESET request.jwt.claims;
UPDATE reviews SET signature = NULL;
CALL maintain();
\set lines `pg_dump | grep -ci quince`
SELECT test.holds(:lines > 5, 'the log has her values during the period');
SELECT test.equal(string_agg(line, ' ') ~ '^No problem', true, string_agg(line, ' ')) FROM doctor() AS line;

-- A shorter period stands for the passing of 28 days. A legal hold stops the removal.
SELECT set_option('public_audit.audit_log', 'keep', '1 microsecond'), set_option('public_audit.audit_log', 'hold', 'Inquiry');
CALL maintain();
\set held `pg_dump | grep -ci quince`
SELECT test.equal(:held, :lines, 'lines with her values under the hold');

SELECT set_option('public_audit.audit_log', 'hold', NULL);
CALL maintain();
\set said `pg_dump | grep -i 'quince\|bob@'`
SELECT test.equal(:'said', E'bob@example.org\tBob', 'the lines of the dump about people');
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();
