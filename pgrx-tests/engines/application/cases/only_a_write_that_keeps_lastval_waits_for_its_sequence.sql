-- modules: none
-- A session has last used the sequence of an unrelated table, which a migration now drops. Reading
-- lastval() would wait for that migration.
\ir ../../../support/race.sql
CREATE TABLE notes (id int PRIMARY KEY, body text, links int NOT NULL DEFAULT 0);
CREATE TABLE links (id int PRIMARY KEY, note_id int REFERENCES notes);
CREATE TABLE boards (id int PRIMARY KEY, pins int NOT NULL DEFAULT 0);
CREATE TABLE pins (board_id int REFERENCES boards);
CREATE TABLE choices (chooser int NOT NULL, target int NOT NULL, yes boolean NOT NULL, UNIQUE (chooser, target));
CREATE TABLE matches (a int NOT NULL, b int NOT NULL, PRIMARY KEY (a, b), CHECK (a < b), token uuid DEFAULT gen_random_uuid());
INSERT INTO notes VALUES (1);
INSERT INTO links VALUES (1, 1);
INSERT INTO boards VALUES (1);
SELECT community_core.create_rollup('notes', 'links', 'count(*)', 'links'), community_core.create_rollup('boards', 'pins', 'count(*)', 'pins');
SELECT community_core.create_mutual_choice('choices', '{}', 'chooser', 'target', 'yes', 'matches');
SELECT count(*) FROM community_core.audit_tables('{notes}');

CREATE PROCEDURE test.expect(statement text, waits boolean) LANGUAGE plpgsql AS $$
BEGIN
    CREATE SEQUENCE unrelated;
    COMMIT;
    PERFORM FROM test.dblink('other', $q$SELECT nextval('unrelated')$q$) AS r (id bigint);
    CALL test.race('DROP SEQUENCE unrelated', statement,
        format($q$SELECT test.equal(pg_blocking_pids(pid) <> '{}', %L, %L) FROM test.other$q$, waits, statement));
    PERFORM test.equal(error, NULL) FROM test.other;
END $$;

CALL test.expect('INSERT INTO notes VALUES (2)', true);
SELECT test.equal(id, 0, 'the value of a dropped sequence') FROM test.dblink('other', 'SELECT lastval()') AS r (id bigint);
CALL test.expect($$UPDATE notes SET body = 'edited'$$, false);
CALL test.expect('DELETE FROM links', false);
CALL test.expect('DELETE FROM notes', false);

-- These features cannot call nextval.
CALL test.expect('INSERT INTO pins VALUES (1)', false);
CALL test.expect('INSERT INTO choices VALUES (1, 2, true)', false);
CALL test.expect('INSERT INTO choices VALUES (2, 1, true)', false);

-- Once a match is logged, the first yes waits like the second.
SELECT count(*) FROM community_core.audit_tables('{matches}');
CALL test.expect('INSERT INTO choices VALUES (3, 4, true)', true);
CALL test.expect('INSERT INTO choices VALUES (4, 3, true)', true);
INSERT INTO choices VALUES (5, 6, false), (6, 5, false);
CALL test.expect('UPDATE choices SET yes = true WHERE chooser = 5', true);
CALL test.expect('UPDATE choices SET yes = true WHERE chooser = 6', true);
SELECT test.equal(count(*), 3, 'matches') FROM matches;
