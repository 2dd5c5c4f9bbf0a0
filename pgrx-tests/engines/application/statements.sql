-- The requests of an application. psql prints each with its command tag, rows, notices and errors.
\set VERBOSITY sqlstate
SET client_min_messages = notice;
CREATE TEMP TABLE settings AS SELECT name, setting FROM pg_settings;
GRANT SELECT ON settings TO authenticated;
SET ROLE authenticated;

INSERT INTO people (name, email) VALUES ('Ada', 'ada@example.org') RETURNING id, xmax = 0;
SELECT lastval(), currval('people_id_seq');
INSERT INTO people (name) SELECT 'Person ' || n FROM generate_series(1, 5) n;
SELECT lastval(), currval('people_id_seq');
COPY people (name) FROM stdin;
Bob
\.
SELECT lastval();
INSERT INTO posts (person_id, title) VALUES (100, 'First'), (101, 'Second') RETURNING id, xmax = 0;
SELECT lastval(), currval('posts_id_seq');
INSERT INTO likes (post_id) VALUES (1);
SELECT lastval();
INSERT INTO likes (post_id) VALUES (1), (2);
SELECT lastval();
INSERT INTO stars (post_id) VALUES (1);
SELECT lastval();
INSERT INTO friends (a, b) VALUES (100, 101);
SELECT lastval();
INSERT INTO tickets (state) VALUES ('open');
SELECT lastval();
INSERT INTO tickets_open (state) VALUES ('open');
SELECT lastval();
INSERT INTO tags VALUES ('rust');
SELECT lastval();
INSERT INTO visits DEFAULT VALUES;
SELECT lastval();

-- The second yes inserts a match, by an INSERT and by an UPDATE.
INSERT INTO choices (chooser, target, yes) VALUES (100, 101, true);
SELECT lastval();
INSERT INTO choices (chooser, target, yes) VALUES (101, 100, true);
SELECT lastval();
INSERT INTO choices (chooser, target, yes) VALUES (100, 102, true), (102, 100, false);
UPDATE choices SET yes = true WHERE NOT yes;
SELECT lastval();

-- These fire the triggers of UPDATE before those of INSERT.
INSERT INTO people (name, email) VALUES ('Ada L', 'ada@example.org'), ('Cy', 'cy@example.org')
ON CONFLICT (email) DO UPDATE SET name = excluded.name RETURNING id, xmax = 0;
SELECT lastval();
INSERT INTO tags VALUES ('rust') ON CONFLICT (name) DO UPDATE SET uses = 7 RETURNING xmax = 0;
SELECT lastval();
INSERT INTO tags VALUES ('rust') ON CONFLICT DO NOTHING;
MERGE INTO people USING (VALUES (100), (0)) AS sent (id) ON people.id = sent.id
WHEN MATCHED THEN UPDATE SET name = 'Ada M' WHEN NOT MATCHED THEN INSERT (name) VALUES ('Di');
SELECT lastval();
PREPARE save AS INSERT INTO tags VALUES ('rust') ON CONFLICT (name) DO UPDATE SET uses = 8;
EXECUTE save;
SELECT lastval();
WITH added AS (INSERT INTO posts (title) VALUES ('Third') RETURNING id) SELECT id FROM added;
SELECT lastval();

-- The later writes of a transaction, and its commit.
BEGIN;
SET LOCAL TimeZone = 'Asia/Tokyo';
INSERT INTO stars (post_id) VALUES (2);
SAVEPOINT attempt;
UPDATE posts SET title = repeat('x', 21);
ROLLBACK TO attempt;
UPDATE people SET name = 'Ada N' WHERE id = 100;
UPDATE tickets SET state = 'closed' WHERE id = 1 RETURNING *;
DELETE FROM likes WHERE post_id = 2 RETURNING id;
DELETE FROM people WHERE id = 105;
TRUNCATE likes;
SELECT lastval(), current_user, current_setting('TimeZone'), pg_trigger_depth();
COMMIT;
SELECT lastval();

DO $$
DECLARE
    written int;
BEGIN
    INSERT INTO likes (post_id) VALUES (1), (1);
    GET DIAGNOSTICS written = ROW_COUNT;
    PERFORM set_config('app.seen', concat_ws(' ', FOUND, written, lastval()), false);
    UPDATE posts SET title = 'None' WHERE id = 0;
    GET DIAGNOSTICS written = ROW_COUNT;
    PERFORM set_config('app.seen', concat_ws(' ', current_setting('app.seen'), FOUND, written), false);
END $$;
SHOW app.seen;

UPDATE tags SET uses = 0 RETURNING xmax = 0;
UPDATE posts SET title = 'Edited' WHERE id = 1 RETURNING id, title;
DELETE FROM people WHERE id = 101 RETURNING id, xmax = 0;
INSERT INTO people (email) VALUES ('ada@example.org');
INSERT INTO likes (post_id) VALUES (99);
SELECT currval('people_id_seq'), currval('posts_id_seq'), currval('likes_id_seq');

SELECT current_user, session_user, current_setting('role');
SELECT name, setting FROM pg_settings WHERE name !~ '^community_core\.' EXCEPT TABLE settings;
SELECT relname FROM pg_class WHERE relnamespace = pg_my_temp_schema() AND relkind <> 'i';
SELECT count(*) FROM pg_cursors;
SELECT name FROM pg_prepared_statements;
SELECT count(*) FROM pg_listening_channels();
SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid();
SELECT 'the end';
