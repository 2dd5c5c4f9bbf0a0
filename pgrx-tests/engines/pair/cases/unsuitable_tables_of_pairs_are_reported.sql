-- modules: none
-- slow
-- The canonical pair in chats first lacks a unique key, and then has a NOT NULL column whose
-- foreign key is ON DELETE SET NULL. The hint of status() is run for each.
CREATE TABLE users (id integer PRIMARY KEY);
CREATE TABLE chats (id serial PRIMARY KEY, a integer REFERENCES users ON DELETE SET NULL, b integer REFERENCES users DEFERRABLE INITIALLY DEFERRED);
INSERT INTO users VALUES (1), (2);
INSERT INTO chats (a, b) VALUES (1, 2), (2, NULL);
SELECT community_core.create_canonical_pair('chats', 'a', 'b');
CREATE VIEW remedy AS SELECT hint FROM community_core.status() WHERE check_name = 'attachment' AND level <> 'ok';
SELECT test.equal((TABLE remedy), 'ALTER TABLE public.chats ADD UNIQUE (a, b)');
SELECT 'CREATE UNIQUE INDEX once ON chats ' || key, 'SELECT test.equal(count(*), 0, ''warnings with this index'') FROM remedy', 'DROP INDEX once'
FROM unnest(ARRAY['(b, a) WHERE id > 0', '(LEAST(a, b), GREATEST(a, b))']) AS key \gexec
TABLE remedy \gexec

ALTER TABLE chats ALTER a SET NOT NULL;
SELECT test.equal((TABLE remedy), 'ALTER TABLE public.chats ALTER a DROP NOT NULL');
TABLE remedy \gexec
SELECT community_core.create_canonical_pair('chats', 'a', 'b');
UPDATE chats SET b = NULL;
DELETE FROM users;
SELECT test.equal(count(*), 2, 'chats outlive their people') FROM chats;

-- From PostgreSQL 18 on, NULLs can remain under a NOT NULL.
SELECT current_setting('server_version_num')::int >= 180000 AS has_not_valid \gset
\if :has_not_valid
CREATE TABLE likes (who integer NOT NULL, whom integer, yes boolean, UNIQUE (who, whom));
CREATE TABLE matches (a integer, b integer, PRIMARY KEY (a, b), CHECK (a < b));
INSERT INTO likes VALUES (1, NULL, true), (1, 2, true), (2, 1, true);
ALTER TABLE likes ADD CONSTRAINT named NOT NULL whom NOT VALID;
SELECT community_core.create_mutual_choice('likes', '{}', 'who', 'whom', 'yes', 'matches');
SELECT test.equal(count(*), 1, 'matches'), test.equal((TABLE remedy), 'ALTER TABLE public.likes ALTER whom SET NOT NULL') FROM matches;
DELETE FROM likes WHERE whom IS NULL;
TABLE remedy \gexec
\endif
SELECT test.equal(count(*), 0, 'warnings after the hints') FROM remedy;
