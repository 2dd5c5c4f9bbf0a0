-- modules: none
-- The application has matched 1 and 2 itself. A yes that is given during that match cannot renew it
-- later, unlike the yes of 3, who had no match. A session's first choice only prepares the fast path.
CREATE TABLE likes (event varchar, who int, whom int, yes boolean DEFAULT true, PRIMARY KEY (event, who, whom));
CREATE TABLE plain (id serial PRIMARY KEY, event varchar, a int, b int, UNIQUE (event, a, b), CHECK (a < b));
CREATE TABLE reordered (b int, event varchar, a int, CHECK (a < b));
CREATE INDEX ON reordered (event, a, b) WHERE a > 100;
CREATE INDEX ON reordered (a, a, b);
CREATE INDEX ON reordered USING brin (event, a, b);
CREATE UNIQUE INDEX ON reordered (b DESC, event, a);
CREATE TABLE divided (event varchar, a int, b int, UNIQUE (event, a, b), CHECK (a < b)) PARTITION BY LIST (a);
CREATE TABLE part PARTITION OF divided DEFAULT;

SELECT format($$SELECT community_core.create_mutual_choice('likes', '{event}', 'who', 'whom', 'yes', %L)$$, matches),
       format($$INSERT INTO %I (event, a, b) VALUES ('x', 1, 2), ('y', 3, 4)$$, matches),
       $$INSERT INTO likes VALUES ('x', 8, 9)$$,
       $$INSERT INTO likes VALUES ('x', 1, 2)$$,
       $$INSERT INTO likes VALUES ('x', 3, 4)$$,
       format('DELETE FROM %I', matches),
       $$INSERT INTO likes VALUES ('x', 2, 1)$$,
       $$INSERT INTO likes VALUES ('x', 4, 3)$$,
       format($$SELECT test.equal(array_agg(a), '{3}', 'new matches in %1$s') FROM %1$I$$, matches),
       'TRUNCATE likes'
FROM unnest('{plain,reordered,divided}'::text[]) AS matches \gexec
