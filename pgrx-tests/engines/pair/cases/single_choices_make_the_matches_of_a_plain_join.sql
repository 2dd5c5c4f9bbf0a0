-- modules: none
-- Random likes are inserted one at a time, and the matches are compared with a self-join. The two
-- id columns have different types, as they do while a migration widens them.
CREATE TABLE likes (event text, who integer, whom bigint, yes boolean, PRIMARY KEY (event, who, whom));
CREATE TABLE matches (event text, a bigint, b bigint, PRIMARY KEY (event, a, b), CHECK (a < b));
SELECT community_core.create_mutual_choice('likes', '{event}', 'who', 'whom', 'yes', 'matches');
SELECT setseed(0.77);
SELECT format('INSERT INTO likes VALUES (%L, %s, %s, %L)', event, who, whom, ('{t, t, t, f, NULL}'::boolean[])[1 + floor(5 * random())])
FROM unnest('{x, y}'::text[]) AS event, generate_series(-3, 3) AS who, generate_series(-3, 3) AS whom WHERE who <> whom ORDER BY random() \gexec
SELECT test.holds(count(*) > 5, 'the sample has enough matches'),
       test.equal(array_agg((event, x.who, x.whom)::matches ORDER BY event, x.who, x.whom), ARRAY(SELECT m FROM matches m ORDER BY m))
FROM likes x JOIN likes y USING (event) WHERE (x.who, x.whom) = (y.whom, y.who) AND x.who < y.who AND x.yes AND y.yes;
SELECT test.fails($$INSERT INTO likes VALUES ('x', 1, 1, true)$$, '23514');
