-- modules: none
-- The consent, its category and the source's filter are generated columns. Statements change the
-- underlying columns of five published people, and each is rolled back.
\ir ../staff.sql
-- PostgreSQL 18 has virtual columns, and 17 has SET EXPRESSION.
SELECT CASE WHEN version >= 180000 THEN 'VIRTUAL' ELSE 'STORED' END AS kind, version >= 170000 AS can_set
FROM CAST(current_setting('server_version_num') AS integer) AS version \gset
CREATE TABLE answers (user_id integer PRIMARY KEY, revoked_on date, purpose text DEFAULT 'BENCHMARKS',
    enabled boolean GENERATED ALWAYS AS (revoked_on IS NULL) :kind, category text GENERATED ALWAYS AS (lower(purpose)) :kind);
INSERT INTO answers SELECT id FROM staff;
ALTER TABLE staff ADD is_listed boolean GENERATED ALWAYS AS (shares) :kind;
CALL define('answers', condition => 'is_listed');
SELECT test.equal(published('UPDATE answers SET revoked_on = current_date WHERE user_id = 1'), 0, 'people published after a revocation');
SELECT test.equal(published($$UPDATE answers SET purpose = 'mail' WHERE user_id = 1$$), 0, 'people published after a change of purpose');
SELECT test.equal(published('DELETE FROM answers WHERE user_id = 1'), 0, 'people published after a deleted consent');
SELECT test.equal(published('UPDATE staff SET shares = false WHERE id = 1'), 0, 'people published after one is unlisted');
SELECT test.equal(published('UPDATE answers SET purpose = lower(purpose); UPDATE staff SET bio = NULL'), 5, 'people published after harmless updates');
\if :can_set
SELECT test.equal(published('ALTER TABLE staff ALTER is_listed SET EXPRESSION AS (id > 1)'), 0, 'people published after SET EXPRESSION');
\endif
