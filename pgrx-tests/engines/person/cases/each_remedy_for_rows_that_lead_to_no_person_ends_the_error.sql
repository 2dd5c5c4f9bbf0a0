-- modules: none
-- Letters are declared as children of correspondents, from which no key leads to users.
\ir ../../audit/warnings.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE correspondents (address text PRIMARY KEY, account int);
CREATE TABLE letters (id int PRIMARY KEY, correspondent_id text NOT NULL REFERENCES correspondents);
SELECT audit_tables(), declare_people('users');
SELECT declare_rows('letters', 'correspondent_id', 'shared');
CREATE VIEW test_errors AS SELECT * FROM test.warnings WHERE detail ~ 'leads to no person';

SELECT test.equal(array_agg(hint ~ 'declare_rows'), '{f}', 'the hint repeats the answer') FROM test_errors;
BEGIN;
SELECT test.offered(hint, 1) FROM test_errors \gexec
SELECT test.equal(count(*), 0, 'errors after the offered call') FROM test_errors;
ROLLBACK;
SELECT declare_rows('correspondents', 'account', 'own');
SELECT test.equal(count(*), 0, 'errors after a declaration for the parent') FROM test_errors;
