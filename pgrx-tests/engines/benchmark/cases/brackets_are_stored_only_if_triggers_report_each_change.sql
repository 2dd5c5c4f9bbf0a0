-- modules: none
-- slow
-- One benchmark gets several sources in turn. All give the sixty users the same salaries.
\ir ../salaries.sql
SET client_min_messages = error;
CREATE TABLE consent_preferences AS SELECT id AS user_id, 'benchmarks' AS category, true AS enabled FROM users;
CREATE TABLE cities AS SELECT DISTINCT city FROM users;
CREATE FUNCTION is_open() RETURNS boolean LANGUAGE plpgsql STABLE AS 'BEGIN RETURN true; END';
CREATE VIEW members WITH (security_invoker) AS TABLE users;
CREATE FUNCTION stored(condition text) RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
    PERFORM community_core.create_benchmark('pay', 'SELECT id AS subject, salary AS value, now() AS observed_at FROM members WHERE ' || condition,
                                            watch => '{"users": "id"}', band => 1);
    PERFORM community_core.set_option('pay', 'brackets', 'on'), community_core.refresh_benchmark('pay');
    PERFORM test.equal(min(contributors), 60, condition) FROM pay;
    RETURN (SELECT count(*) FROM pay_people);
END $$;

SELECT test.equal(stored('true'), 60, 'only the own row');
SELECT test.equal(stored(condition), 0, condition)
FROM unnest(ARRAY['city IN (TABLE cities)', 'salary <= (SELECT max(salary) FROM users)', 'public.is_open()', $$now() > '2000-01-01'$$]) AS condition;
SELECT test.equal(stored('shares'), 60, 'the own row again');
SELECT test.equal(count(value), 0, 'stored exact values') FROM pay_people;

-- A read of stored brackets does not depend on the number of people.
UPDATE users SET shares = false WHERE id = 1;
BEGIN;
SET LOCAL enable_seqscan = off;
\set fetched '(SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relname = ''users'')'
SELECT :fetched AS before \gset
SELECT test.equal(min(contributors), 59, 'after a withdrawal') FROM pay;
SELECT test.holds(:fetched - :before < 5, 'only the changed user is read');
COMMIT;
SELECT community_core.refresh_benchmark('pay');
SELECT test.equal(count(*), 0, 'stored brackets of who withdrew') FROM pay_people WHERE subject = 1;

ALTER TABLE users DISABLE TRIGGER USER;
UPDATE users SET shares = false WHERE id = 2;
SELECT test.equal(min(contributors), 58, 'while the triggers are disabled') FROM pay;
ALTER TABLE users ENABLE TRIGGER USER;
SELECT test.equal(min(contributors), 58, 'after they are enabled') FROM pay;
SELECT community_core.refresh_benchmark('pay');
CREATE OR REPLACE VIEW members WITH (security_invoker) AS SELECT * FROM users WHERE id > 10;
SELECT test.equal(min(contributors), 50, 'after a view is replaced') FROM pay;
SELECT community_core.refresh_benchmark('pay');
TRUNCATE users;
SELECT test.equal(count(*), 0, 'rows after TRUNCATE') FROM pay;
SELECT community_core.refresh_benchmark('pay');
SELECT test.equal(count(*), 0, 'stored brackets after TRUNCATE') FROM pay_people;
