-- modules: none
-- The backend of a rename gets no CPU time until both the lock timeout of its slice and statement_timeout have expired.
-- PostgreSQL then reports only the lock timeout, which the gathering catches.
\ir ../../support/lock_rounds.sql
SELECT test.dblink_exec('other', $$SET statement_timeout = '2s'$$);
CALL test.start_gathering('ALTER TABLE posts RENAME TO articles');
SELECT format('COPY (SELECT WHERE false) TO PROGRAM %L', format('kill -STOP %1$s; sleep 2; kill -CONT %1$s', pid))
FROM test.other \gexec

SET statement_timeout = '20s';
SELECT test.holds(outcome ~ 'due to statement timeout', outcome) FROM test.outcome() AS outcome;
