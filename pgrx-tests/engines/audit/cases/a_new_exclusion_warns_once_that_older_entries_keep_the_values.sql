-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE logins (id int PRIMARY KEY, seed text, pin text, answer text, motto text, visits int NOT NULL DEFAULT 0);
CREATE TABLE visits (id int PRIMARY KEY, login int REFERENCES logins, address text);
CREATE TABLE noise (id int PRIMARY KEY);
SELECT audit_tables();
INSERT INTO logins VALUES (1, 'a', 'b', 'c', 'd');
ALTER TABLE logins RENAME TO users;
SELECT create_rollup('users', 'visits', 'count(*)', 'visits');
CREATE FUNCTION named(said text) RETURNS text[] RETURN ARRAY(SELECT (regexp_matches(said, 'WARNING.* values of (.*)', 'gn'))[1]);

\set said `psql -XAtqc "SELECT community_core.audit_tables(exclude => '{users.seed,users.pin}') FROM generate_series(1, 2)" 2>&1`
SELECT test.equal(named(:'said'), '{"seed, pin"}', :'said');

-- The entry is no longer among the newest of the log, and visits has none.
INSERT INTO noise SELECT generate_series(1, 10000);
\set said `psql -XAtqc "SELECT community_core.audit_changes('users', exclude => '{seed,pin,visits,answer}') FROM generate_series(1, 2)" 2>&1`
SELECT test.equal(named(:'said'), '{answer}', :'said');
SELECT stop_audit_changes('users');
\set said `psql -XAtqc "SELECT community_core.audit_tables('{users,visits}', exclude => '{users.motto,visits.address}')" 2>&1`
SELECT test.equal(named(:'said'), '{motto}', :'said');
