-- modules: none
-- slow
-- An owner who is no superuser replaces stored counts.
\ir ../../../support/hints.sql
SET search_path = public, community_core;
SET client_min_messages = error;
SELECT current_database() || '_owner' AS owner \gset
CREATE ROLE :owner;
ALTER DATABASE :"DBNAME" OWNER TO :owner;
SET ROLE :owner;
CREATE VIEW doubts AS SELECT * FROM status() WHERE check_name = 'rollup_doubt' AND level <> 'ok';
CREATE TABLE accounts (id int PRIMARY KEY, "Fans" numeric NOT NULL DEFAULT 0);
CREATE TABLE follows (idol int REFERENCES accounts, weight int) PARTITION BY LIST (idol);
CREATE TABLE all_follows PARTITION OF follows DEFAULT;
CREATE INDEX ON follows (idol, weight);
INSERT INTO accounts VALUES (1), (2);
INSERT INTO follows VALUES (1, 5), (2, -5);
CREATE FUNCTION is_refused(first numeric, second numeric, aggregate text, validate boolean DEFAULT true) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    UPDATE accounts SET "Fans" = CASE id WHEN 1 THEN first ELSE second END;
    PERFORM create_rollup('accounts', 'Fans', aggregate, 'follows', validate => validate);
    PERFORM drop_rollup('accounts', 'Fans');
    RETURN false;
EXCEPTION WHEN object_not_in_prerequisite_state THEN
    RETURN true;
END $$;
SELECT test.equal(is_refused(first, second, aggregate), expected, concat_ws(' ', first, second, aggregate))
FROM (VALUES (1, 4, 'count(*)', true), (1, 3, 'count(*)', false), (0, 0, 'count(*)', false), (90, -90, 'sum(weight)', true),
             (9, -9, 'sum(weight)', false), (90, 90, 'max(weight)', false), ('NaN'::numeric, 90, 'sum(weight)', false)) AS calls (first, second, aggregate, expected);
SELECT test.equal(is_refused(90, 90, 'count(*)', validate => false), false);

-- The error has both totals, and its hint ends it.
UPDATE accounts SET "Fans" = 450;
\set call 'SELECT community_core.create_rollup(''accounts'', ''Fans'', ''count(*)'', ''follows'', at_commit => true)'
\set said `psql -qXAt -c :'call' 2>&1`
SELECT test.holds(:'said' ~ 'ERROR.*from 900 to 2', :'said'), test.equal(sum("Fans"), 900, 'the stored total') FROM accounts;
SELECT substring(:'said' FROM 'UPDATE.*') \gexec
:call;

-- The repair of lost triggers is not refused.
SELECT format('DROP TRIGGER %I ON %s', tgname, tgrelid::regclass) FROM pg_trigger
WHERE tgrelid IN ('accounts'::regclass, 'follows'::regclass) AND NOT tgisinternal \gexec
UPDATE accounts SET "Fans" = 450;
:call;
SELECT test.equal(sum("Fans"), 2, 'the repaired total') FROM accounts;

-- Release 0.13.0 stored a doubt instead. It follows a rename, and the offered definition ends it.
SELECT replace(replace(pg_get_triggerdef(oid), 'CREATE', 'CREATE OR REPLACE'), '"kind"', '"doubts":["lower_total"],"kind"')
FROM pg_trigger WHERE tgrelid = 'follows'::regclass AND tgname ~ '^maintain_counter' \gexec
ALTER TABLE accounts RENAME "Fans" TO fans;
SELECT test.equal(string_agg(level || ' ' || object, ', '), 'warn public.accounts.fans') FROM doubts;
SELECT test.holds(EXISTS (SELECT FROM doctor() AS line WHERE line::text ~ 'may have the wrong definition'));
SELECT test.offered(hint, 1) FROM doubts \gexec
SELECT test.equal(count(*), 0, 'doubts after the confirmation'), test.holds((SELECT at_commit FROM rollups())) FROM doubts;
SELECT create_rollup('accounts', 'fans', 'count(*) FILTER (WHERE false)', 'follows');
SELECT test.equal(count(*), 0, 'doubts after a change of an existing rollup') FROM doubts;

-- Release 0.13.0 stored a doubt about a guessed key.
SELECT replace(replace(pg_get_triggerdef(oid), 'CREATE', 'CREATE OR REPLACE'), '"kind"', '"doubts":["assumed_key"],"kind"')
FROM pg_trigger WHERE tgrelid = 'follows'::regclass AND tgname ~ '^maintain_counter' \gexec
SELECT test.equal(count(*), 1, 'doubts about the key') FROM doubts WHERE detail ~ 'parent_key';
SELECT test.offered(hint, 2) FROM doubts \gexec
SELECT test.equal(count(*), 0, 'rollups after the second choice') FROM rollups('accounts');

RESET ROLE;
REASSIGN OWNED BY :owner TO CURRENT_USER;
DROP OWNED BY :owner;
DROP ROLE :owner;
