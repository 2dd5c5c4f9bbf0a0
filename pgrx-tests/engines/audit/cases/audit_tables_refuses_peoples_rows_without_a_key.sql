-- modules: none
-- slow
-- visits, likes and clicks belong to declared people and have no key. rates has no key either.
\ir ../warnings.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE visits (user_id int NOT NULL REFERENCES users ON DELETE CASCADE, address text);
CREATE TABLE likes (user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE rates (percent int);
SELECT declare_people('users');

\set call 'SELECT audit_tables(''{users,visits,likes,rates}'', exclude => ''{visits.address}'')'
CALL test.follow_hint(:'call', '22023');
:call;
CREATE TABLE prices (id int PRIMARY KEY);
SELECT test.equal(count(*), 5, 'audited tables') FROM audit_tables() WHERE recorded AND log = 'public_audit.audit_log';
INSERT INTO users VALUES (1);
INSERT INTO visits VALUES (1, 'home');
SELECT test.equal(new_data, '{"user_id": 1}') FROM public_audit.audit_log WHERE table_name = 'visits';

CREATE TABLE clicks (user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
SELECT test.fails($$SELECT audit_tables('{clicks}')$$, '22023', 'no primary key');
SELECT test.offered(hint, '^SELECT(?!.*skip)') FROM test.warnings WHERE check_name = 'audit_new_table' \gexec
SELECT test.equal(count(*), 6, 'audited tables after the hint of status()') FROM audit_tables() WHERE recorded;
