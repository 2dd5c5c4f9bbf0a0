-- modules: none
-- slow
-- An import in autocommit mode inserts four posts, and points the forum at the latest one after
-- each. It must be undone whichever of the first three posts were deleted since.
\ir ../undoing.sql
CREATE TABLE posts (id int PRIMARY KEY);
CREATE TABLE forums (id int PRIMARY KEY, last_post_id int REFERENCES posts);
INSERT INTO posts VALUES (0);
INSERT INTO forums VALUES (1, 0), (2, NULL);
SELECT audit_tables();
SET community_core.audit_context = 'import';
SELECT format('INSERT INTO posts VALUES (%s)', n), format('UPDATE forums SET last_post_id = %s', n)
FROM generate_series(1, 4) AS n \gexec
RESET community_core.audit_context;

DO $$
BEGIN
    FOR deleted IN 1 .. 7 LOOP
        DELETE FROM posts WHERE id BETWEEN 1 AND 3 AND deleted >> (id - 1) & 1 = 1;
        PERFORM revert_changes('posts', context => 'import', confirm => '{inexact public.posts}');
        PERFORM test.equal(ARRAY(SELECT id FROM posts), '{0}');
        PERFORM test.equal(ARRAY(SELECT last_post_id FROM forums ORDER BY id), '{0,NULL}');
        ROLLBACK;
    END LOOP;
END $$;

-- A trigger or a cascade could give the temporary NULL a lasting effect, so the conflict remains.
\set call 'SELECT revert_changes(''posts'', context => ''import'')'
BEGIN;
DELETE FROM posts WHERE id = 2;
SAVEPOINT plain;
CREATE FUNCTION react() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER react BEFORE UPDATE ON forums FOR EACH ROW EXECUTE FUNCTION react();
SELECT test.fails(:'call', '55000', 'partial');
ROLLBACK TO plain;
CREATE UNIQUE INDEX ON forums (id, last_post_id);
CREATE TABLE teasers (forum_id int, post_id int, FOREIGN KEY (forum_id, post_id) REFERENCES forums (id, last_post_id) ON UPDATE CASCADE);
SELECT test.fails(:'call', '55000', 'partial');
ROLLBACK;

-- Another request wrote the reference, so undoing this one would end with it. NULL must not remain.
SET community_core.audit_context = 'mixed';
INSERT INTO posts VALUES (5);
RESET community_core.audit_context;
UPDATE forums SET last_post_id = 5;
SET community_core.audit_context = 'mixed';
UPDATE forums SET last_post_id = 4;
RESET community_core.audit_context;
DELETE FROM posts WHERE id = 5;
SELECT test.equal(array_agg(DISTINCT outcome), '{parent missing}') FROM revert_changes('posts', context => 'mixed', dry_run => true) WHERE action = 'update';
