-- modules: none
-- A table of follows has both directions of a pair, and no boolean column.
CREATE TABLE follows (fan int, idol int, status text, PRIMARY KEY (fan, idol));
CREATE TABLE friends (a int, b int, PRIMARY KEY (a, b), CHECK (a < b));
INSERT INTO follows VALUES (1, 2), (2, 1);
SELECT test.fails(format($$SELECT community_core.create_mutual_choice('follows', '{}', 'fan', 'idol', %L, 'friends')$$, choice),
                  state, 'permanent matches.*boolean column.*view')
FROM (VALUES (NULL, '22004'), ('true', '42703'), ('status', '42804')) AS choices (choice, state);
SELECT test.fails($$SELECT community_core.create_canonical_pair('follows', 'fan', 'idol')$$, '23505', 'view.*permanent');
