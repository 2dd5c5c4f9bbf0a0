-- modules: none
-- The CHECK constraints of a canonical pair and of a table of matches are dropped. Then rows are
-- written with the same person on both sides.
CREATE TABLE links (a int, b int, asker int CHECK (asker IN (a, b)));
CREATE TABLE choices (chooser int NOT NULL, target int NOT NULL, yes boolean, UNIQUE (chooser, target));
CREATE TABLE contacts (a int, b int, UNIQUE (a, b), CONSTRAINT ordered CHECK (a < b));
SELECT community_core.create_canonical_pair('links', 'a', 'b'), community_core.create_mutual_choice('choices', '{}', 'chooser', 'target', 'yes', 'contacts');
INSERT INTO links VALUES (2, 1);
INSERT INTO choices VALUES (1, 2, true);
ALTER TABLE links DROP CONSTRAINT links_pair_check;
ALTER TABLE contacts DROP CONSTRAINT ordered;
SELECT test.fails('INSERT INTO links VALUES (1, 1)', '23514', 'itself'), test.fails('UPDATE links SET a = 2', '23514', 'itself'),
       test.fails('INSERT INTO choices VALUES (1, 1, true)', '23514', 'itself');

SET session_replication_role = replica;
INSERT INTO links VALUES (7, 7);
RESET session_replication_role;
UPDATE links SET asker = a;
SELECT test.equal(count(asker), 2, 'a stored (a, a) can be updated') FROM links;
