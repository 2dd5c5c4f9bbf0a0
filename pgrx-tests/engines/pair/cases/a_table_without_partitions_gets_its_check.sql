-- modules: none
-- The features are created on partitioned tables before their first partition.
SET search_path = public, community_core;
CREATE TABLE friends (a int, b int, PRIMARY KEY (a, b)) PARTITION BY HASH (a);
CREATE TABLE likes (who varchar, whom varchar, yes boolean, PRIMARY KEY (who, whom));
CREATE TABLE matches (a varchar, b varchar, PRIMARY KEY (a, b), CHECK (b < a AND a <> '')) PARTITION BY HASH (a);
CREATE TABLE swipes (LIKE likes INCLUDING ALL);
CREATE TABLE couples (a varchar, b varchar, PRIMARY KEY (a, b)) PARTITION BY HASH (a);
SELECT create_canonical_pair('friends', 'a', 'b'), create_canonical_pair('friends', 'a', 'b');
SELECT create_mutual_choice('likes', '{}', 'who', 'whom', 'yes', 'matches'), create_mutual_choice('swipes', '{}', 'who', 'whom', 'yes', 'couples');
SELECT test.equal(count(conname), 1, 'CHECKs of ' || name)
FROM unnest('{friends, matches, couples}'::regclass[]) AS name LEFT JOIN pg_constraint ON conrelid = name AND contype = 'c' GROUP BY name;

SELECT format('CREATE TABLE %s_0 PARTITION OF %1$s FOR VALUES WITH (MODULUS 1, REMAINDER 0)', name) FROM unnest('{friends, matches, couples}'::text[]) AS name \gexec
INSERT INTO likes VALUES ('x', 'y', true), ('y', 'x', true);
SELECT test.equal(array_agg(matches::text), '{"(y,x)"}', 'the order is that of the CHECK') FROM matches;
SELECT test.fails($$INSERT INTO couples VALUES ('y', 'x')$$, '23514');
SET session_replication_role = replica;
SELECT test.fails('INSERT INTO friends VALUES (2, 1)', '23514');
