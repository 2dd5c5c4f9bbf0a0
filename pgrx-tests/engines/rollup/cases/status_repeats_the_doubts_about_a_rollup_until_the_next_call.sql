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
CREATE FUNCTION is_doubted(first numeric, second numeric, aggregate text, validate boolean DEFAULT true) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    is_doubted boolean;
BEGIN
    UPDATE accounts SET "Fans" = CASE id WHEN 1 THEN first ELSE second END;
    PERFORM create_rollup('accounts', 'Fans', aggregate, 'follows', validate => validate);
    is_doubted := EXISTS (TABLE doubts);
    PERFORM drop_rollup('accounts', 'Fans');
    RETURN is_doubted;
END $$;
SELECT test.equal(is_doubted(first, second, aggregate), expected, concat_ws(' ', first, second, aggregate))
FROM (VALUES (1, 4, 'count(*)', true), (1, 3, 'count(*)', false), (0, 0, 'count(*)', false), (90, -90, 'sum(weight)', true),
             (9, -9, 'sum(weight)', false), (90, 90, 'max(weight)', false), ('NaN'::numeric, 90, 'sum(weight)', false)) AS calls (first, second, aggregate, expected);
SELECT test.equal(is_doubted(90, 90, 'count(*)', validate => false), false);

-- The warning has both totals. The doubt follows a rename, and the offered definition ends it.
UPDATE accounts SET "Fans" = 450;
\set said `psql -qXAt -c "SELECT community_core.create_rollup('accounts', 'Fans', 'count(*)', 'follows', at_commit => true)" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*from 900 to 2', :'said');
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
