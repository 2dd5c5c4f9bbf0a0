-- modules: none
-- slow
CREATE ROLE :"DBNAME";
ALTER DATABASE :"DBNAME" OWNER TO :"DBNAME";
GRANT CREATE ON SCHEMA test TO :"DBNAME";
SET ROLE :"DBNAME";
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id int CONSTRAINT author REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE files (id int PRIMARY KEY, post_id int REFERENCES posts ON DELETE CASCADE, body text);
CREATE TABLE diaries (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE bills (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, body text);
\ir ../logged.sql
INSERT INTO users SELECT generate_series(1, 4);
SELECT format($$INSERT INTO %s SELECT id, id, '%s' || id FROM users$$, t, left(t, 1)) FROM unnest('{posts,files,diaries,bills}'::text[]) t \gexec

BEGIN;
DELETE FROM users WHERE id = 4;
ALTER TABLE users RENAME id TO number;
DROP TABLE files;
COMMIT;
SELECT test.holds(texts !~ '4', 'a migration before the commit hides nothing') FROM test.logged;

-- Prisma drops a table's foreign keys first.
ALTER TABLE posts RENAME TO articles;
ALTER TABLE articles DROP CONSTRAINT author;
DROP TABLE articles;
SELECT stop_audit_changes('diaries'), stop_audit_changes('bills');
ALTER TABLE diaries RENAME TO journals;
SELECT declare_personal_data('bills', 'user_id', stays => true, erasure => 'Kept for the books.');
SELECT test.holds(test.remains('1') ~ 'articles.user_id log 1.*files.post_id log 1.*journals.user_id log 1', test.remains('1'));
DELETE FROM users WHERE number = 1;
SELECT test.equal(texts, 'b1 b2 b3 d2 d3 f2 f3 p2 p3') FROM test.logged;
SELECT test.equal(test.remains('1'), 'bills.user_id log 1');

RESET ROLE;
\set said `copy=${PGDATABASE}_copy; createdb -T template0 $copy && pg_dump | psql -qX -o /dev/null $copy && psql -qXAt $copy -c 'DELETE FROM users WHERE number = 2' -c 'TABLE test.logged'; dropdb $copy`
SELECT test.equal(:'said', 'b1 b2 b3 d3 f3 p3');

-- An earlier release remembered nothing. The manual has these steps.
DELETE FROM community_state.former_link;
SET ROLE :"DBNAME";
DELETE FROM users WHERE number = 3;
SELECT test.equal(test.remains('3'), 'bills.user_id log 1, diaries.user_id log 1, posts.user_id log 1');
CREATE TABLE diaries (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE);
SELECT audit_changes('diaries', 'audit_log', erasable => true);
DROP TABLE diaries;
SELECT test.equal(sum(erased), 1) FROM erase_person('users', '3');
SELECT test.equal(count(*), 0) FROM verify_audit();
RESET ROLE;
REASSIGN OWNED BY :"DBNAME" TO CURRENT_USER;
DROP OWNED BY :"DBNAME";
DROP ROLE :"DBNAME";
