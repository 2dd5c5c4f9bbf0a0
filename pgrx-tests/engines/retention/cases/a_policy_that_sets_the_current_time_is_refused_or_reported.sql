-- modules: none
-- slow
-- An anonymize policy sets anonymized_at to now(), so its rows would be due again in every transaction.
SET search_path = public, community_core;
CREATE TABLE applicants (id int PRIMARY KEY, name text, anonymized_at timestamptz, applied_on date, writes int DEFAULT 0);
CREATE FUNCTION count_write() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.writes := OLD.writes + 1; RETURN NEW; END';
CREATE TRIGGER count_write BEFORE UPDATE ON applicants FOR EACH ROW EXECUTE FUNCTION count_write();
CREATE FUNCTION test.policy(stamp text, condition text DEFAULT NULL) RETURNS text LANGUAGE sql AS $$
    SELECT create_retention_policy('applicants', 'applied_on', '180 days', 'anonymize',
        jsonb_build_object('name', 'NULL', 'anonymized_at', stamp), condition => condition, name => 'anonymize')
$$;
CREATE VIEW warned AS SELECT hint FROM status() WHERE check_name = 'retention_due' AND detail ~ 'current time';

SELECT test.fails($$SELECT test.policy('now()')$$, '22023', 'use coalesce\(anonymized_at, now\(\)\)');
SELECT test.fails($$SELECT test.policy('CURRENT_DATE + 1', 'id > 0')$$, '22023', 'reads the current time');
SELECT test.policy('coalesce(anonymized_at, now())');
SELECT test.policy('now()', 'anonymized_at IS NULL');
SELECT test.equal(count(*), 0, 'warnings about a policy whose condition ends it') FROM warned;

-- A stored expression is not refused, so this gives a policy as an earlier release could create it.
SELECT test.policy('now()');
SELECT test.equal(count(*), 1, 'warnings before any row is due') FROM warned;
INSERT INTO applicants SELECT n, 'applicant ' || n, NULL, '2020-01-01' FROM generate_series(1, 30) AS n;
SET statement_timeout = '60s';
CALL apply_retention(batch => 7);
SELECT test.equal(array_agg(DISTINCT writes), '{1}', 'writes of each row in one run') FROM applicants;

SELECT test.equal(count(*), 1, 'warnings') FROM warned;
SELECT substring(hint FROM '(SELECT community_core.create.*);') FROM warned \gexec
CALL apply_retention(batch => 7);
SELECT test.equal(array_agg(DISTINCT writes), '{1}', 'writes after the correction') FROM applicants;
SELECT test.equal(count(*), 0, 'warnings after the correction') FROM warned;
