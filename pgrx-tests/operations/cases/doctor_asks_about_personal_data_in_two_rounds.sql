-- modules: none
-- An audited forum of ten tables has clear, ambiguous and missing links to users. Its owner fills
-- in and runs the SQL that doctor() prints, until no question remains.
\ir ../report.sql
\ir ../../engines/audit/warnings.sql
CREATE TABLE users (id int PRIMARY KEY, name text);
CREATE TABLE boards (id int PRIMARY KEY, last_poster_id int REFERENCES users, last_poster_name text);
CREATE TABLE labels (id int PRIMARY KEY, board_id int NOT NULL REFERENCES boards);
CREATE TABLE posts (id int PRIMARY KEY, board_id int NOT NULL REFERENCES boards, label_id int REFERENCES labels,
                    poster_id int REFERENCES users, poster_name text, hidden_by int REFERENCES users);
CREATE TABLE edits (id int PRIMARY KEY, post_id int NOT NULL REFERENCES posts, user_id int NOT NULL REFERENCES users);
CREATE TABLE likes (id int PRIMARY KEY, post_id int NOT NULL REFERENCES posts, user_id int NOT NULL REFERENCES users);
CREATE TABLE pages (id int PRIMARY KEY, updated_by int REFERENCES users);
CREATE TABLE clicks (id int PRIMARY KEY, user_id int);
CREATE TABLE icons (id int PRIMARY KEY);
CREATE TABLE menus (id int PRIMARY KEY);
SELECT audit_tables();
SELECT declare_people('users');
CALL maintain();
CREATE VIEW exports AS SELECT string_agg(table_name || '.' || column_name, ' ' ORDER BY table_name) AS exported FROM personal_data() WHERE exported;
TABLE exports \gset

SELECT test.holds(hint ~ 'undo.*audit_tables.*boards.last_poster_name') FROM test.warnings;
SELECT report, test.sql_of(report) AS first FROM test.report() AS report \gset
SELECT test.holds(:'report' ~ 'undo.*More questions follow' AND :'report' !~ 'post_id|board_id|icons', :'report'),
       test.equal(regexp_count(:'first', ';'), 5, 'statements in the first round');
:first
SELECT test.equal(exported, :'exported', 'NULL declares nothing') FROM exports;
SELECT test.fails(replace(:'first', $$'user_id', NULL$$, $$'user_id', 'onwer'$$), '22023');
SELECT regexp_replace(replace(replace(:'first', $$'poster_id', NULL$$, $$'poster_id', true$$), $$'user_id', NULL$$, $$'user_id', 'owner'$$),
                      $$((last_poster_\w+|updated_by)'), NULL$$, '\1, false', 'g') \gexec
SELECT test.equal(exported, 'public.clicks.user_id public.edits.user_id public.likes.user_id public.posts.poster_id public.users.id') FROM exports;
SELECT test.equal(string_agg(table_name || excluded::text, ' '), 'public.boards{last_poster_name}') FROM audit_tables() WHERE excluded <> '{}';

-- Boards only mention a user, so there is no question about keys to them or to their labels.
SELECT test.sql_of(test.report()) AS second \gset
SELECT test.holds(:'second' ~ 'edits.*likes.*icons.*menus' AND :'second' !~ 'board_id|label_id', :'second'),
       test.equal(regexp_count(:'second', ';'), 2, 'statements in the second round');
SELECT replace(:'second', ', NULL)', ', ''parent'')') \gexec
SELECT test.equal(test.report(), 'No problems found.');

-- A board that cannot exist without its user is deleted with that user.
ALTER TABLE boards ALTER last_poster_id SET NOT NULL;
SELECT test.holds(test.report() ~ 'board_id');

-- A shared statement would export the secret, and the rows of other types of owners.
CREATE TABLE plans (id int PRIMARY KEY, owner_type text, owner_id int);
CREATE TABLE devices (id int PRIMARY KEY, user_id int REFERENCES users, api_token text);
SELECT test.holds(sql ~ 'condition =>.*exclude =>' AND sql !~ 'VALUES', sql) FROM test.sql_of(test.report()) AS sql;
