-- modules: none
-- A board copies the name and the address of its last poster. Another question follows that on its key.
\ir ../report.sql
\ir ../../engines/audit/warnings.sql
CREATE TABLE users (id int PRIMARY KEY, username text);
CREATE TABLE boards (id int PRIMARY KEY, last_post_user_id int REFERENCES users ON DELETE SET NULL,
                     last_post_username text, last_post_email text, last_post_slug text, last_post_title text, name text);
CREATE TABLE pages (id int PRIMARY KEY, "lastEditorId" int REFERENCES users, "lastEditorname" text);
SELECT audit_tables();
SELECT declare_people('users');
CALL maintain();

SELECT split_part(report, E'\n\n', 1) AS boards, split_part(report, E'\n\n', 2) AS pages FROM test.report() AS report \gset
SELECT test.holds(:'boards' ~ 'last_post_user_id.*own\s+rows.*last_post_username', :'boards'),
       test.holds(:'pages' ~ 'lastEditorId.*lastEditorname' AND :'pages' !~ 'boards', :'pages');
SELECT hint FROM test.warnings \gexec
SELECT test.equal(count(*), 0, 'tables with exclusions after the unchanged hint') FROM audit_tables() WHERE excluded <> '{}';

SELECT replace(test.sql_of(:'boards'), ', NULL)', ', false)') \gexec
SELECT test.equal(ARRAY(SELECT unnest(excluded) FROM audit_tables() ORDER BY 1), '{last_post_email,last_post_username}');
SELECT test.holds(report !~ 'last_post|lastEditor', report) FROM test.report() AS report;
