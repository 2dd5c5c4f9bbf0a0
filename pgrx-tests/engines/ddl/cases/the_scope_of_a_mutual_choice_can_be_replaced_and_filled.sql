-- modules: none
-- Between two people's yes answers, a migration replaces the scope column of their mutual choice
-- with a bigint column and copies its values.
CREATE TABLE choices (event int NOT NULL, chooser int NOT NULL, target int NOT NULL, yes boolean, UNIQUE (event, chooser, target));
CREATE TABLE contacts (event int, a int, b int, UNIQUE (event, a, b), CHECK (a < b));
SELECT community_core.create_mutual_choice('choices', '{event}', 'chooser', 'target', 'yes', 'contacts');
INSERT INTO choices VALUES (1, 7, 3, true);

BEGIN;
ALTER TABLE choices RENAME event TO former;
ALTER TABLE choices ADD event bigint;
UPDATE choices SET event = former;
ALTER TABLE choices DROP former, ALTER event SET NOT NULL, ADD UNIQUE (event, chooser, target);
COMMIT;

INSERT INTO choices (event, chooser, target, yes) VALUES (1, 3, 7, true);
SELECT test.equal(string_agg(concat_ws(' ', event, a, b), ', '), '1 3 7', 'event and people of the match') FROM contacts;
