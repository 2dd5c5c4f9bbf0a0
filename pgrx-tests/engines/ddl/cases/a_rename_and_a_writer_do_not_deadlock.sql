-- modules: none
-- A second session renames the parent table of a counter while this session's transaction has a
-- write lock on the child table. That transaction then inserts a comment.
\ir ../session.sql
\ir ../blog.sql
BEGIN;
LOCK comment IN ROW EXCLUSIVE MODE;
SELECT test.dblink_connect('migration', :'connection');
SELECT test.dblink_send_query('migration', 'ALTER TABLE post RENAME TO article');
SET LOCAL statement_timeout = '30s';
DO $$ BEGIN
    LOOP EXIT WHEN EXISTS (SELECT FROM pg_locks WHERE relation = 'comment'::regclass AND NOT granted); END LOOP;
END $$;
INSERT INTO comment VALUES (1);
COMMIT;
SELECT test.equal(result, 'ALTER TABLE') FROM test.dblink_get_result('migration') AS r (result text);
INSERT INTO comment VALUES (1);
SELECT test.equal(comments, 3, 'comments counted') FROM article;
