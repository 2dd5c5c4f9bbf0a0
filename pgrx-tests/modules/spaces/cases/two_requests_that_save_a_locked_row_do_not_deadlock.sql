-- modules: spaces
-- slow
\ir ../../../support/consequences/table.sql
CREATE EXTENSION dblink;
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO space_members (space_id, profile_id) SELECT test.id(10), test.id(n) FROM generate_series(2, 4) AS n;
INSERT INTO events (id, space_id, title, start_at, end_at, status)
SELECT test.id(n), test.id(10), 'Fair', now() + '8 hours', now() + '9 hours', 'published' FROM generate_series(21, 22) AS n;
INSERT INTO workshops (id, space_id, title, status) SELECT id, space_id, title, status FROM events;
INSERT INTO posts (id, space_id, title) VALUES (test.id(30), test.id(10), 'Kites');
INSERT INTO comments (id, post_id, body) VALUES (test.id(31), test.id(30), 'First');
SELECT dblink_connect('other', format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT'));
SELECT dblink_exec('other', 'SET search_path = spaces');
CREATE TABLE test.other AS SELECT pid FROM dblink('other', 'SELECT pg_backend_pid()') AS r (pid int);
-- Each session runs its request and then saves. The first saves while the second waits. An error of either is raised.
CREATE PROCEDURE test.overlap(first text, second text, save text) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE first;
    PERFORM test.be('none'), dblink_send_query('other', format('DO $o$ BEGIN EXECUTE %L; RESET ROLE; %s; END $o$', second, save));
    WHILE pg_blocking_pids((TABLE test.other)) = '{}' AND dblink_is_busy('other') = 1 LOOP END LOOP;
    EXECUTE save;
    COMMIT;
    PERFORM test.equal(min(result), 'DO') FROM dblink_get_result('other') AS r (result text);
    PERFORM FROM dblink_get_result('other') AS r (result text);
END
$$;
\set rename 'UPDATE profiles SET display_name = ''Ben'' WHERE id = test.id(2)'
\set enrol 'SELECT test.be(%s); INSERT INTO workshop_enrollments (workshop_id) VALUES (test.id(%s))'
\set reply 'SELECT test.be(%s); INSERT INTO comments (post_id, parent_id, body) VALUES (test.id(30), test.id(31), ''Yes'')'

CALL test.overlap('SELECT test.be(2), book_ticket(test.id(21))', 'SELECT test.be(2), book_ticket(test.id(22))', :'rename');
CALL test.overlap(format(:'enrol', 2, 21), format(:'enrol', 2, 22), :'rename');
CALL test.overlap(format(:'enrol', 3, 21), format(:'enrol', 4, 21), 'UPDATE workshops SET updated_at = now() WHERE id = test.id(21)');
CALL test.overlap(format(:'reply', 3), format(:'reply', 4), 'UPDATE comments SET updated_at = now() WHERE id = test.id(31)');
