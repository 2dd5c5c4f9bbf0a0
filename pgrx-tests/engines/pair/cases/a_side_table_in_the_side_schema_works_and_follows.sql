-- modules: none
-- Two tables named choices, in different schemas, have mutual choices that share a side schema.
-- Migrations drop one, move the other, and rename and finally drop the side schema.
CREATE TABLE choices (chooser int NOT NULL, target int NOT NULL, yes boolean, UNIQUE (chooser, target));
CREATE TABLE contacts (a int, b int, UNIQUE (a, b), CHECK (a < b));
CREATE SCHEMA other;
CREATE TABLE other.choices (LIKE choices INCLUDING ALL);
CREATE VIEW sides AS SELECT string_agg(concat_ws(' ', side_table, problem), ', ') AS names FROM community_core.side_tables();
SET community_core.side_schema = side;
SELECT community_core.create_mutual_choice(t, '{}', 'chooser', 'target', 'yes', 'contacts') FROM unnest('{choices, other.choices}'::regclass[]) t;
RESET community_core.side_schema;
INSERT INTO choices VALUES (1, 2, true);
SELECT community_core.create_mutual_choice('choices', '{}', 'chooser', 'target', 'yes', 'contacts');
SELECT test.equal(names, 'side.other_choices_mutual, side.choices_mutual') FROM sides;

DROP TABLE other.choices;
ALTER SCHEMA side RENAME TO apart;
ALTER TABLE choices SET SCHEMA other;
ALTER TABLE other.choices ALTER chooser TYPE bigint, ALTER target TYPE bigint;
INSERT INTO other.choices VALUES (2, 1, true);
SELECT test.equal(count(*), 1, 'matches') FROM contacts;
SELECT test.equal(string_agg(tablename, ' '), 'choices_mutual') FROM pg_tables WHERE schemaname = 'apart';

SELECT community_core.protect_side_tables();
SET client_min_messages = error;
DROP SCHEMA apart CASCADE;
SELECT test.equal(count(*), 2, 'the choices outlive the side schema') FROM other.choices;
SELECT test.equal(count(*), 1, 'attachments with a problem') FROM community_core.attachments() WHERE problem IS NOT NULL;
SELECT community_core.create_mutual_choice('other.choices', '{}', 'chooser', 'target', 'yes', 'contacts');
SELECT test.equal(names, 'other.choices_mutual') FROM sides;
