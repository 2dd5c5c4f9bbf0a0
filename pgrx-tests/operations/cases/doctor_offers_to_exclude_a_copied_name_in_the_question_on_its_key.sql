-- modules: none
-- slow
-- A board copies the name and the address of its last poster. A page copies the name of its last editor.
\ir ../report.sql
\ir ../../engines/audit/warnings.sql
CREATE TABLE users (id int PRIMARY KEY, username text);
CREATE TABLE boards (id int PRIMARY KEY, last_post_user_id int REFERENCES users ON DELETE SET NULL,
                     last_post_username text, last_post_email text, last_post_slug text, last_post_title text, name text);
CREATE TABLE pages (id int PRIMARY KEY, "lastEditorId" int REFERENCES users, "lastEditorname" text);
SELECT audit_tables();
SELECT declare_people('users');
CALL maintain();

SELECT test.report() AS report \gset
SELECT test.holds(:'report' ~ 'last_post_user_id.*own\s+rows.*last_post_username', :'report'),
       test.holds(:'report' ~ 'lastEditorId.*lastEditorname', :'report');
SELECT hint FROM test.warnings \gexec
SELECT test.equal(count(*), 0, 'tables with exclusions after the unchanged hint') FROM audit_tables() WHERE excluded <> '{}';

SELECT replace(test.sql_of(:'report'), ', NULL,', ', ''no'',') \gexec
SELECT test.equal(ARRAY(SELECT unnest(excluded) FROM audit_tables() ORDER BY 1), '{lastEditorname,last_post_email,last_post_username}');
SELECT test.holds(report !~ 'last_post|lastEditor', report) FROM test.report() AS report;
