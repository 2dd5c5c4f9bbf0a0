-- modules: none
-- The functions of CHECKs, indexes, generated columns, domains and defaults call tidy() without its
-- schema. Each is added alone, after this session has cached a path that lacks the schema.
CREATE SCHEMA "Our lib";
SET search_path = public, "Our lib";
CREATE FUNCTION "Our lib".tidy(int) RETURNS int IMMUTABLE LANGUAGE sql RETURN abs($1);
CREATE FUNCTION "Our lib".procedural(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN tidy($1); END';
CREATE FUNCTION "Our lib".inlined(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT tidy($1)';
CREATE FUNCTION standard(int) RETURNS int IMMUTABLE LANGUAGE sql RETURN procedural($1);
CREATE OPERATOR ### (RIGHTARG = int, FUNCTION = procedural);
CREATE DOMAIN amount AS int;
CREATE TYPE boxed AS (content amount);

CREATE TABLE clubs (id int PRIMARY KEY, size int NOT NULL DEFAULT 0, best int, at date) PARTITION BY LIST (id);
CREATE TABLE clubs_1 PARTITION OF clubs DEFAULT;
CREATE TABLE seats (club_id int REFERENCES clubs ON DELETE SET NULL, score int);
CREATE INDEX ON seats (club_id, score);
CREATE TABLE swipes (who int NOT NULL, whom int NOT NULL, yes boolean NOT NULL DEFAULT true, PRIMARY KEY (who, whom));
CREATE TABLE couples (a int NOT NULL, b int NOT NULL, UNIQUE (a, b), CHECK (a < b));
SELECT community_core.create_rollup('clubs', 'size', 'count(*)', 'seats');
SELECT community_core.create_rollup('clubs', 'best', 'max(score)', 'seats');
SELECT community_core.create_mutual_choice('swipes', '{}', 'who', 'whom', 'yes', 'couples');
SELECT community_core.create_retention_policy('clubs', 'at', '1 day', 'delete');

CREATE PROCEDURE write_all(claim text) LANGUAGE sql AS $$
    INSERT INTO clubs (id, at) VALUES (1, '2000-01-01');
    INSERT INTO seats VALUES (1, 1);
    INSERT INTO seats VALUES (1, 2), (1, 3);
    SELECT test.equal(size, 3, claim) FROM clubs;
    INSERT INTO swipes VALUES (1, 2), (2, 1), (1, 3);
    INSERT INTO swipes VALUES (3, 1);
    SELECT test.equal(count(*), 2, claim) FROM couples;
    SELECT test.equal(failure, NULL, claim), test.equal(treated, 1, claim)
    FROM community_core.apply_retention_batch('clubs', 'delete_at', 10, now(), test.id(1));
    DELETE FROM swipes;
    DELETE FROM couples;
    DELETE FROM seats;
$$;

-- The first writes are rolled back, because CREATE INDEX evaluates its function for recently deleted
-- rows too. From PostgreSQL 17 on, it does so without the session's path.
SELECT 'BEGIN', $$SAVEPOINT empty; CALL write_all('before'); ROLLBACK TO empty$$,
       migration, format('CALL write_all(%L)', migration), 'ROLLBACK'
FROM unnest(ARRAY[
    'ALTER TABLE clubs ADD CHECK (procedural(size) >= 0)',
    'ALTER TABLE clubs ADD CHECK (inlined(size) >= 0)',
    'ALTER TABLE clubs ADD CHECK (standard(size) >= 0)',
    'ALTER TABLE clubs_1 ADD CHECK (### size >= 0)',
    'CREATE INDEX ON clubs (procedural(size))',
    'CREATE INDEX ON clubs_1 (id) WHERE procedural(size) > 0',
    'ALTER TABLE clubs_1 ADD EXCLUDE (procedural(size) WITH =)',
    'ALTER TABLE clubs ADD shown int GENERATED ALWAYS AS (procedural(size)) STORED',
    'ALTER TABLE couples ADD number int; ALTER TABLE couples ALTER number SET DEFAULT procedural(1)',
    'ALTER TABLE couples ADD number amount; CALL write_all(''plain''); ALTER DOMAIN amount ADD CHECK (procedural(VALUE) > 0)',
    'ALTER TABLE couples ADD number amount; CALL write_all(''plain''); ALTER DOMAIN amount SET DEFAULT procedural(1)',
    'ALTER DOMAIN amount ADD CHECK (procedural(VALUE) > 0); ALTER TABLE couples ADD number boxed DEFAULT ROW(1)',
    -- The retention policy reaches this table through ON DELETE SET NULL.
    'ALTER TABLE seats ADD CHECK (procedural(score) > 0)'
]) AS migration \gexec

-- A new session inlines an index's function when it plans its first query of the table. From
-- PostgreSQL 17 on, CREATE INDEX itself needs a qualified name.
INSERT INTO clubs (id, at) VALUES (1, '2000-01-01');
INSERT INTO seats SELECT 1, generate_series(1, 4);
CREATE OR REPLACE FUNCTION "Our lib".inlined(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT "Our lib".tidy($1)';
CREATE INDEX ON clubs (inlined(id));
CREATE OR REPLACE FUNCTION "Our lib".inlined(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT tidy($1)';
\connect
DELETE FROM seats WHERE score = 4;
\connect
DELETE FROM seats WHERE score > 1;
SELECT test.equal(size, 1, 'remaining seats'), test.equal(best, 1, 'their best score') FROM clubs;
\connect
SELECT test.equal(failure, NULL) FROM community_core.apply_retention_batch('clubs', 'delete_at', 10, now(), test.id(1));
-- retention_due() only reads, so it gets no path and could not inline this function.
DROP INDEX clubs_inlined_idx;
\connect

-- With public in the path, the operators of citext must not change which rows a policy deletes.
SET search_path = public, "Our lib";
CREATE EXTENSION citext;
CREATE TABLE visits (at date, tag citext, pages int CHECK (standard(pages) > 0));
INSERT INTO visits (at, tag) VALUES ('2000-01-01', 'bot'), ('2000-01-01', 'Bot');
SELECT community_core.create_retention_policy('visits', 'at', '1 day', 'delete', condition => $$tag::text IS NOT DISTINCT FROM 'bot'$$);
SELECT sum(rows) AS due FROM community_core.retention_due() \gset
SELECT test.equal(treated, :due, 'deleted rows') FROM community_core.apply_retention_batch('visits', 'delete_at', 10, now(), test.id(1));
