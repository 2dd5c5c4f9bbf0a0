-- modules: none
-- slow
\ir ../../../support/hints.sql
SET search_path = public, community_core;
CREATE VIEW lost AS SELECT object, detail, hint FROM status() WHERE check_name = 'rule_lost';

-- The children of a table of people would leave the export.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
SELECT declare_people('users');
ALTER TABLE users RENAME TO users_old;
CREATE TABLE users (LIKE users_old INCLUDING ALL);
SELECT test.equal(count(*), 1) FROM lost WHERE detail ~ 'foreign keys of public.notes' AND hint !~ 'declare_people';
ALTER TABLE notes DROP CONSTRAINT notes_user_id_fkey, ADD FOREIGN KEY (user_id) REFERENCES users ON DELETE CASCADE;
SELECT test.offered(hint, 1) FROM lost \gexec
INSERT INTO users VALUES (1);
INSERT INTO notes VALUES (1, 1);
SELECT test.equal(count(*), 2) FROM export_person_of('users', '1');

-- The warning says that ended matches return. A side table stays out of the reach of schema tools.
CREATE TABLE likes (chooser int NOT NULL, target int NOT NULL, yes boolean NOT NULL, UNIQUE (chooser, target));
CREATE TABLE contacts (a int NOT NULL, b int NOT NULL, UNIQUE (a, b), CHECK (a < b));
SET community_core.side_schema = side;
SELECT create_mutual_choice('likes', '{}', 'chooser', 'target', 'yes', 'contacts');
RESET community_core.side_schema;
INSERT INTO likes VALUES (1, 2, true), (2, 1, true);
DELETE FROM contacts;
ALTER TABLE contacts RENAME TO contacts_old;
CREATE TABLE contacts (LIKE contacts_old INCLUDING ALL);
SELECT test.equal(count(*), 1) FROM lost WHERE detail ~ 'also those whose match has ended';
SELECT test.offered(hint, 1) FROM lost \gexec
SELECT test.holds(to_regclass('side.likes_mutual') IS NOT NULL);
SELECT test.equal(count(*), 0) FROM lost;

-- A copy of a rollup's parent has its comments, and has lost nothing.
ALTER TABLE users ADD notes int NOT NULL DEFAULT 0;
SELECT create_rollup('users', 'notes', 'count(*)', 'notes');
CREATE TABLE archive (LIKE users INCLUDING ALL);
SELECT test.equal(count(*), 0) FROM status() WHERE check_name = 'triggers_lost';
ALTER TABLE archive RENAME notes TO former_notes;
SELECT substring(hint FROM 'COMMENT ON .*;') AS remedy FROM status() WHERE check_name = 'triggers_lost' \gset
:remedy
SELECT test.equal(count(*), 0) FROM status() WHERE check_name = 'triggers_lost';
