-- release: 0.13.0
-- slow
-- Release 0.13.0 stored "answer IS DISTINCT FROM 'no'" as a comparison of texts, which includes the ten people who said No.
SELECT 'CREATE ROLE salaries_owner' WHERE to_regrole('salaries_owner') IS NULL \gexec
CREATE SCHEMA types;
CREATE EXTENSION citext SCHEMA types;
CREATE SCHEMA survey AUTHORIZATION salaries_owner;
GRANT USAGE ON SCHEMA types TO salaries_owner;
CREATE TABLE survey.staff AS
SELECT n AS id, 1000 + 10 * n AS pay, 2000 + 10 * n AS bonus, (CASE WHEN n <= 10 THEN 'No' ELSE 'yes' END)::types.citext AS answer
FROM generate_series(1, 30) AS n;
ALTER TABLE survey.staff ADD PRIMARY KEY (id), ADD agrees boolean GENERATED ALWAYS AS (lower(answer::text) <> 'no') STORED, OWNER TO salaries_owner;
CREATE PROCEDURE publish(value text, consent text) LANGUAGE sql AS $$
    SELECT community_core.create_bracket_view('survey.' || value, 'survey.staff', 'id', value, consent, '{1000,1300,1600,1900,2200,2500}')
$$;
\ir ../former_bracket_view.sql
CALL test.create_former_bracket_view('survey.bonus', 'survey.staff', 'bonus', 'agrees');
CALL test.create_former_bracket_view('survey.pay', 'survey.staff', 'pay', $$answer IS DISTINCT FROM 'no'::types.citext$$);
SELECT test.equal(min(contributors), 30, 'people before the update') FROM survey.pay;
\set dump `mktemp`
\set said `pg_dump -n survey -f :'dump'`

CREATE PROCEDURE check_views(claim text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.equal(count(*), 0, claim) FROM survey.pay;
    PERFORM test.equal(min(contributors), 20, 'people in the sound view') FROM survey.bonus;
    PERFORM test.equal(reloptions, '{security_barrier=true}') FROM pg_class WHERE oid = 'survey.pay'::regclass;
END $$;
ALTER EXTENSION community_core UPDATE;
CALL check_views('rows after the update');
SELECT test.equal(count(*), 1, 'findings') FROM community_core.status() WHERE detail ~ 'survey.pay shows no rows';

\set said `psql -qX -o /dev/null -c 'SET client_min_messages = error' -c 'DROP SCHEMA survey CASCADE' -f :'dump' 2>&1; rm :'dump'`
SELECT test.equal(:'said', '');
CALL check_views('rows after a restore');
CALL publish('pay', 'agrees');
SELECT test.equal(min(contributors), 20, 'people after the repeated call') FROM survey.pay;
SELECT test.equal(count(*), 0, 'findings at the end') FROM community_core.status() WHERE detail ~ 'survey.pay';
