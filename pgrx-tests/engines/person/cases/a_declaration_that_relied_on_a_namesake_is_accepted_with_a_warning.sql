-- modules: none
-- A migration for release 0.12.0 relies on posts.author_id to choose users. It must still run in a new database.
\ir ../../audit/warnings.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE admins (id int PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, author_id int NOT NULL REFERENCES users);
CREATE TABLE diaries (id int PRIMARY KEY, author_id int, body text, pin text);
CREATE TABLE pages (id int PRIMARY KEY, author_id int, body text);
CREATE TABLE notes (id int PRIMARY KEY, author_id int, body text);
CREATE TABLE shops (id int PRIMARY KEY, owner_id int);
SELECT audit_tables(), declare_people('users'), declare_people('admins');
INSERT INTO users VALUES (1);
INSERT INTO admins VALUES (1);
INSERT INTO diaries VALUES (1, 1, 'diary', '1234');
INSERT INTO pages VALUES (1, 1, 'page');
INSERT INTO notes VALUES (1, 1, 'note');
CREATE FUNCTION exported(people regclass) RETURNS text
RETURN (SELECT string_agg(concat(data ->> 'body', data ->> 'pin'), ' ' ORDER BY table_name) FROM export_person_of(people, '1') WHERE data ? 'body');

\set migration 'SET search_path = public, community_core; SELECT declare_personal_data(''diaries'', ''author_id'', exclude => ''{pin}''), declare_rows(''pages'', ''author_id'', ''shared''), declare_personal_data(''notes'', ''author_id'', exported => false)'
\set said `psql -qXAt -c :'migration' 2>&1`
SELECT test.holds(:'said' !~ 'ERROR', :'said'), test.equal(exported('users'), NULL), test.equal(exported('admins'), NULL);
SELECT test.holds(string_agg(detail, ' ') ~ 'diaries.author_id has no foreign key, and fits several', string_agg(detail, ' ')) FROM test.warnings;

-- Without a namesake, release 0.12.0 refused the declaration too.
SELECT test.fails($$SELECT declare_rows('shops', 'owner_id', 'own')$$, '22023', 'several tables of people.*declare_parent');

SELECT found[1] FROM regexp_matches(:'said', 'ids of public.users, run: ([^\n]*)', 'g') AS found \gexec
SELECT test.equal(test.warned(), NULL), test.equal(exported('users'), 'diary page'), test.equal(exported('admins'), NULL);
DELETE FROM notes;
DELETE FROM users;
SELECT test.equal(string_agg(coalesce(new_data, old_data) ->> 'body', ' '), 'page') FROM public_audit.audit_log;
