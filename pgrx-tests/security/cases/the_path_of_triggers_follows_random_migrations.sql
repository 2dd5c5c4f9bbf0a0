-- modules: none
-- Random migrations change triggers, CHECKs, functions, schemas and roles. After each, this session
-- and a second, already connected one fire a rollup. A model that reads no catalog predicts its
-- path.
\ir ../../support/race.sql
CREATE ROLE path_owner;
CREATE ROLE path_other;
CREATE SCHEMA shop;
CREATE SCHEMA "Lib, 1";
CREATE SCHEMA util;
GRANT USAGE ON SCHEMA shop, "Lib, 1", util TO PUBLIC;

-- The CHECK reports the path of the UPDATE, even if no trigger fires.
CREATE TABLE shop.posts (id int PRIMARY KEY, title text, likes int NOT NULL DEFAULT 0,
                         CHECK (set_config('test.path', current_setting('search_path'), false) <> '')) PARTITION BY LIST (id);
CREATE TABLE shop.posts_1 PARTITION OF shop.posts DEFAULT;
CREATE TABLE shop.likes (post_id int REFERENCES shop.posts);
SELECT format('ALTER TABLE shop.%s OWNER TO path_owner', name) FROM unnest('{posts,posts_1,likes}'::text[]) AS name \gexec
INSERT INTO shop.posts VALUES (1);
SELECT community_core.create_rollup('shop.posts', 'likes', 'count(*)', 'shop.likes');
CREATE FUNCTION test.actual() RETURNS text LANGUAGE sql
AS $$ INSERT INTO shop.likes VALUES (1); SELECT current_setting('test.path') $$;

CREATE TABLE test.schemas AS SELECT unnest(ARRAY['shop', 'Lib, 1', 'util', 'public']) COLLATE "C" AS schema;
SELECT format($$CREATE FUNCTION %1$I.touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
                CREATE FUNCTION %1$I.is_valid(int) RETURNS boolean LANGUAGE sql AS 'SELECT true';
                CREATE TYPE %1$I.mood AS ENUM ();
                CREATE TABLE %1$I.notes ();
                CREATE OPERATOR %1$I.=== (LEFTARG = int, RIGHTARG = int, FUNCTION = int4eq);
                CREATE TRIGGER %1$I AFTER UPDATE ON shop.%2$s FOR EACH ROW EXECUTE FUNCTION %1$I.touch()$$,
              schema, CASE schema WHEN 'util' THEN 'posts_1' ELSE 'posts' END)
FROM test.schemas \gexec

-- Each change can be made and reverted. In its statements, %1$I is the schema and %2$s the trigger's table.
CREATE TABLE test.changes (id serial, schema text COLLATE "C", effect text, make text, revert text, is_made boolean DEFAULT false);
INSERT INTO test.changes (schema, effect, make, revert)
SELECT * FROM test.schemas, (VALUES
    ('needs no path', 'ALTER FUNCTION %1$I.touch SET search_path = util', 'ALTER FUNCTION %1$I.touch RESET search_path'),
    ('needs no path', 'CREATE OR REPLACE TRIGGER %1$I AFTER UPDATE OF title ON shop.%2$s FOR EACH ROW EXECUTE FUNCTION %1$I.touch()',
                      'CREATE OR REPLACE TRIGGER %1$I AFTER UPDATE OF likes ON shop.%2$s FOR EACH ROW EXECUTE FUNCTION %1$I.touch()'),
    ('is checked', 'ALTER TABLE shop.%2$s ADD CONSTRAINT %1$I CHECK (%1$I.is_valid(id))', 'ALTER TABLE shop.%2$s DROP CONSTRAINT %1$I'),
    ('none', 'ALTER TABLE shop.%2$s ALTER title SET DEFAULT %1$I.is_valid(1)', 'ALTER TABLE shop.%2$s ALTER title DROP DEFAULT'),
    ('none', 'ALTER FUNCTION %1$I.touch SET jit = off', 'ALTER FUNCTION %1$I.touch RESET jit'),
    ('none', 'GRANT CREATE ON SCHEMA %I TO path_owner', 'REVOKE CREATE ON SCHEMA %I FROM path_owner'),
    ('open to all', 'GRANT CREATE ON SCHEMA %I TO PUBLIC', 'REVOKE CREATE ON SCHEMA %I FROM PUBLIC'),
    ('open to other', 'ALTER FUNCTION %I.touch OWNER TO path_other', 'ALTER FUNCTION %I.touch OWNER TO path_owner'),
    ('open to other', 'ALTER TABLE %I.notes OWNER TO path_other', 'ALTER TABLE %I.notes OWNER TO path_owner'),
    ('open to other', 'ALTER TYPE %I.mood OWNER TO path_other', 'DROP TYPE %1$I.mood; CREATE TYPE %1$I.mood AS ENUM ()'),
    ('open to other', 'ALTER OPERATOR %I.=== (int, int) OWNER TO path_other',
                      'DROP OPERATOR %1$I.=== (int, int); CREATE OPERATOR %1$I.=== (LEFTARG = int, RIGHTARG = int, FUNCTION = int4eq)')
) AS kinds ORDER BY 1, 3;
INSERT INTO test.changes (schema, effect, make, revert) VALUES
    ('shop', 'open to other', 'GRANT CREATE ON SCHEMA shop TO path_other', 'REVOKE CREATE ON SCHEMA shop FROM path_other'),
    ('util', 'open to other', 'ALTER SCHEMA util OWNER TO path_other', 'ALTER SCHEMA util OWNER TO CURRENT_USER'),
    ('public', 'open to other', 'ALTER DATABASE %3$I OWNER TO path_other', 'ALTER DATABASE %3$I OWNER TO path_owner'),
    (NULL, 'trusts other', 'GRANT path_owner TO path_other', 'REVOKE path_owner FROM path_other'),
    (NULL, 'trusts other', 'ALTER ROLE path_other SUPERUSER', 'ALTER ROLE path_other NOSUPERUSER');

CREATE FUNCTION test.expected() RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    needed text[] := ARRAY(TABLE test.schemas EXCEPT SELECT schema FROM test.changes WHERE is_made AND effect = 'needs no path' ORDER BY 1);
    checked text[] := ARRAY(SELECT schema FROM test.changes WHERE is_made AND effect = 'is checked' ORDER BY 1);
    is_trusted boolean := EXISTS (SELECT FROM test.changes WHERE is_made AND effect = 'trusts other');
    path text[] := '{}';
    candidate text;
BEGIN
    FOREACH candidate IN ARRAY '{shop}' || needed || '{public}' || checked LOOP
        EXIT WHEN needed || checked = '{}';
        EXIT WHEN EXISTS (SELECT FROM test.changes WHERE is_made AND schema = candidate
                          AND (effect = 'open to all' OR effect = 'open to other' AND NOT is_trusted));
        CONTINUE WHEN quote_ident(candidate) = ANY (path);
        path := path || quote_ident(candidate);
    END LOOP;
    RETURN coalesce(nullif(array_to_string(path, ', '), ''), 'pg_catalog') || ', pg_temp';
END $$;

CREATE TABLE test.paths (path text);
CREATE PROCEDURE test.toggle(change_id int) LANGUAGE plpgsql AS $$
DECLARE
    migration text;
BEGIN
    UPDATE test.changes SET is_made = NOT is_made WHERE id = change_id
    RETURNING format(CASE WHEN is_made THEN make ELSE revert END, schema,
                     CASE schema WHEN 'util' THEN 'posts_1' ELSE 'posts' END, current_database()) INTO migration;
    EXECUTE migration;
    PERFORM test.equal(test.actual(), test.expected(), 'this session after ' || migration);
    COMMIT;
    PERFORM test.equal(path, test.expected(), 'the other session after ' || migration)
    FROM test.dblink('other', 'SELECT test.actual()') AS other (path text);
    INSERT INTO test.paths VALUES (test.expected());
END $$;

-- First, each change is made and reverted alone, so that no other change hides a stale path.
SELECT format('CALL test.toggle(%s)', id) FROM test.changes, generate_series(1, 2) ORDER BY id \gexec

SELECT setseed(0.25);
DO $$
DECLARE
    change test.changes;
BEGIN
    FOR round IN 1..test.short_or_long(600, 10000) LOOP
        SELECT * INTO change FROM test.changes ORDER BY id OFFSET floor(random() * (SELECT count(*) FROM test.changes));
        -- Unsafe schemas must be rare, or nearly every path would be empty.
        CONTINUE WHEN change.effect ~ '^(open|trusts)' AND NOT change.is_made AND random() > 0.1;
        CALL test.toggle(change.id);
    END LOOP;
END $$;
SELECT test.holds(count(DISTINCT path) >= 8, 'the migrations lead to many different paths') FROM test.paths;

REASSIGN OWNED BY path_owner, path_other TO CURRENT_USER;
DROP OWNED BY path_owner, path_other;
DROP ROLE path_owner, path_other;
