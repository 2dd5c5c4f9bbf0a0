-- modules: none
\ir ../../../support/hints.sql
SET search_path = public, community_core;
CREATE TABLE visits (id int PRIMARY KEY, made_at timestamptz);
SELECT create_retention_policy('visits', 'made_at', '30 days', 'delete');
DROP TRIGGER retention_delete_made_at ON visits;
SELECT test.offered(hint, 1) FROM status() WHERE check_name = 'rule_lost' \gexec
SELECT test.equal(count(*), 1, 'the policy is restored') FROM retention_due();
SELECT test.equal(count(*), 0, 'nothing is lost') FROM status() WHERE check_name = 'rule_lost';

ALTER TABLE visits RENAME made_at TO created_at;
SELECT create_retention_policy('visits', 'created_at', '1 year', 'delete');
SELECT test.equal(count(*), 1, 'the longer period replaces the shorter') FROM retention_due();
