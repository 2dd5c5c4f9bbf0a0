-- modules: none
-- The id columns of a mutual choice and its matches are widened to bigint one at a time. Then all
-- features are removed with the statements that attachments() lists.
\ir ../session.sql
CREATE TABLE choices (chooser int, target int, yes boolean DEFAULT true, PRIMARY KEY (chooser, target));
CREATE TABLE matches (a int, b int, PRIMARY KEY (a, b));
SELECT community_core.create_canonical_pair('matches', 'a', 'b');
SELECT community_core.create_mutual_choice('choices', '{}', 'chooser', 'target', 'yes', 'matches');
SELECT community_core.protect_columns('matches', immutable => '{a}');
INSERT INTO choices VALUES (1, 2), (2, 1), (3, 4);
DELETE FROM matches;
ALTER TABLE matches ALTER a TYPE bigint;
SELECT test.fails('INSERT INTO matches VALUES (5000000000, 7)', '22003');
ALTER TABLE matches ALTER b TYPE bigint;
ALTER TABLE choices ALTER chooser TYPE bigint;
ALTER TABLE choices ALTER target TYPE bigint USING target::bigint;
INSERT INTO choices VALUES (5000000000, 7), (7, 5000000000), (4, 3);
SELECT test.equal(array_agg(b ORDER BY b), '{4, 5000000000}', 'a deleted match stays deleted') FROM matches;
SELECT test.is_refused('ALTER TABLE matches ADD note text NOT NULL DEFAULT ''''; ALTER TABLE matches ALTER note DROP DEFAULT', 'has no default');

SELECT test.equal(array_agg(engine), '{mutual choice, canonical pair, protection}') FROM community_core.attachments('matches');
SELECT undo FROM community_core.attachments('matches') \gexec
INSERT INTO matches VALUES (9, 8);
INSERT INTO choices VALUES (5, 6), (6, 5);
SELECT test.equal(array_agg(a ORDER BY a), '{3, 7, 9}', 'first id of each match') FROM matches;
SELECT test.equal(to_regclass('choices_mutual'), NULL);
SELECT test.equal(community_core.drop_canonical_pair('matches') OR community_core.drop_mutual_choice('choices')
                  OR community_core.unprotect_columns('matches'), false);
