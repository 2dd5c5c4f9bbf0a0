-- modules: none
-- A request has read a post and will save it. A rename that blocked writers of posts while it waits for that reader
-- would deadlock with the request.
\ir ../../support/lock_rounds.sql
CALL test.start_gathering('ALTER TABLE posts RENAME TO articles');
SELECT test.equal(string_agg(name, ' '), 'comments', 'tables that the rename holds') FROM test.locks WHERE granted;

SELECT test.dblink_exec('posts', 'UPDATE posts SET id = id; COMMIT');
SELECT test.equal(test.outcome(), 'OK');
SELECT test.holds(to_regclass('articles') IS NOT NULL, 'the table is renamed');
