-- modules: none
-- Each feature writes a table with an ordinary trigger. At first the derived search path is
-- complete. Then the trigger needs a further schema, and finally everybody may create in public.
CREATE TABLE carts (id int PRIMARY KEY, total numeric NOT NULL DEFAULT 0, at date);
CREATE TABLE items (cart_id int REFERENCES carts, cents int);
CREATE INDEX ON items (cart_id);
CREATE TABLE choices (chooser int NOT NULL, target int NOT NULL, yes boolean NOT NULL, UNIQUE (chooser, target));
CREATE TABLE matches (a int NOT NULL, b int NOT NULL, UNIQUE (a, b), CHECK (a < b));
CREATE TABLE versions (number int);
INSERT INTO carts VALUES (1);
CREATE FUNCTION one() RETURNS int LANGUAGE sql RETURN 1;
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO versions VALUES (one()); RETURN NULL; END';
SELECT format('CREATE TRIGGER keep AFTER INSERT OR UPDATE OR DELETE ON %s FOR EACH ROW EXECUTE FUNCTION keep()', name)
FROM unnest('{carts,matches}'::text[]) AS name \gexec
CREATE PROCEDURE attach() LANGUAGE sql AS $$
    SELECT community_core.create_rollup('carts', 'total', 'sum(cents)', 'items');
    SELECT community_core.create_mutual_choice('choices', '{}', 'chooser', 'target', 'yes', 'matches');
    SELECT community_core.create_retention_policy('carts', 'at', '1 day', 'delete');
$$;
CREATE VIEW complaints AS SELECT line FROM community_core.doctor() AS report (line) WHERE line ~ 'ALTER FUNCTION';

\set told `psql -XqAt -c "CALL attach()" 2>&1`
SELECT test.equal(:'told'::text, '', 'a correct first use');
SELECT test.equal(count(*), 0, 'complaints at first') FROM complaints;

CREATE SCHEMA util;
ALTER FUNCTION one() SET SCHEMA util;
\set told `psql -XqAt -c "SET search_path = public, util; CALL attach()" 2>&1`
SELECT test.equal(regexp_count(:'told', 'in schema util when[^\n]*SET search_path = public, util, pg_temp'), 3, :'told');
SELECT test.equal(count(*), 3, 'features that report the name') FROM community_core.attachments() WHERE problem ~ 'names one without';
SELECT test.fails('INSERT INTO items VALUES (1, 1)', '42883');
-- The fix must also retain public, where the trigger finds its table.
SELECT substring(line FROM 'ALTER FUNCTION [^;\n]*;') FROM complaints \gexec
INSERT INTO items VALUES (1, 1);
SELECT test.equal(count(*), 0, 'complaints after the fix') FROM complaints;

CREATE OR REPLACE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
GRANT CREATE ON SCHEMA public TO PUBLIC;
CREATE FUNCTION other_plus(numeric, bigint) RETURNS numeric LANGUAGE sql RETURN 999;
CREATE OPERATOR + (LEFTARG = numeric, RIGHTARG = bigint, FUNCTION = other_plus);
INSERT INTO items VALUES (1, 2), (1, 3);
SELECT test.equal(total, 6, 'the sum ignores an operator in an unsafe schema') FROM carts;
SELECT test.equal(count(*), 0, 'complaints about a trigger that uses no name') FROM complaints;
\set told `psql -XqAt -c "CALL attach()" 2>&1`
SELECT test.equal(regexp_count(:'told', 'in schema public, where other roles'), 3, :'told');
SELECT substring(:'told' FROM 'ALTER FUNCTION [^\n]*') \gexec
\set told `psql -XqAt -c "CALL attach()" 2>&1`
SELECT test.equal(:'told'::text, '', 'the hint ends the warnings');
