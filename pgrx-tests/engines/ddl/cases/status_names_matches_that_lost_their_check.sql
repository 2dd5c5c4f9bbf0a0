-- modules: none
-- slow
CREATE TABLE choices (event int NOT NULL, chooser int NOT NULL, target int NOT NULL, yes boolean, UNIQUE (event, chooser, target));
CREATE TABLE contacts (event int CHECK (event > 0), a int CHECK (a > 0), b int, UNIQUE (event, a, b), CONSTRAINT ordered CHECK (a < b));
SELECT community_core.create_mutual_choice('choices', '{event}', 'chooser', 'target', 'yes', 'contacts');
CREATE VIEW named AS SELECT string_agg(detail, ' ') AS faults FROM community_core.status() WHERE check_name = 'attachment';
ALTER TABLE contacts RENAME a TO low;
SELECT test.equal(faults, NULL) FROM named;

ALTER TABLE contacts DROP CONSTRAINT ordered;
SELECT test.holds(faults ~ 'public.contacts has no CHECK \(low < b\)', 'a dropped CHECK') FROM named;
INSERT INTO choices VALUES (1, 7, 3, true), (1, 3, 7, true);
SELECT test.equal(string_agg(low || ' ' || b, ', '), '3 7', 'the engine still orders its matches') FROM contacts;

ALTER TABLE contacts ADD CHECK (b > low);
SELECT test.equal(faults, NULL) FROM named;

ALTER TABLE contacts DROP CONSTRAINT contacts_check;
SELECT community_core.create_mutual_choice('choices', '{event}', 'chooser', 'target', 'yes', 'contacts');
SELECT test.equal(faults, NULL, 'the create call adds the CHECK again') FROM named;
SELECT test.fails('INSERT INTO contacts VALUES (1, 7, 3)', '23514', 'contacts_pair_check');
