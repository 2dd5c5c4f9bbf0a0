-- modules: none
-- The audited tables users and posts are truncated. The owner erases the leftovers of departed
-- people while one user is back, but invisible to the owner's transaction.
\ir ../leftovers.sql
GRANT CREATE ON DATABASE :DBNAME TO pg_database_owner;
SET ROLE pg_database_owner;
CREATE TABLE users (id uuid PRIMARY KEY);
CREATE TABLE posts (id int PRIMARY KEY, user_id uuid NOT NULL REFERENCES users ON DELETE CASCADE) PARTITION BY HASH (id);
CREATE TABLE all_posts PARTITION OF posts FOR VALUES WITH (MODULUS 1, REMAINDER 0);
SELECT audit_tables();
SELECT declare_people('users');
INSERT INTO users VALUES (test.id(1)), (test.id(2));
INSERT INTO all_posts VALUES (1, test.id(1)), (2, test.id(2));
TRUNCATE users, posts;

-- A policy hides all people from their owner, and a reload brings one back after the caller's snapshot.
ALTER TABLE users ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.equal(count(*), 0, 'users visible to the owner') FROM users;
\! psql -Xqc 'INSERT INTO users VALUES (test.id(1))'
SELECT test.equal(settle_leftovers('posts', 'erase_departed'), 1, 'leftover entries erased');
COMMIT;
SELECT test.equal(array_agg(record_id), '{1}', 'posts whose entries keep values') FROM public_audit.audit_log WHERE new_data ? 'user_id';
RESET ROLE;
SELECT test.equal(test.leftovers(), 'users 1/0');
