-- modules: none
-- create_canonical_pair is called on two tables. One looks like Django's symmetrical many-to-many
-- table, which stores both directions, and the other has an extra column and no rows.
CREATE TABLE person_friends (id serial PRIMARY KEY, from_person_id int, to_person_id int, UNIQUE (from_person_id, to_person_id));
CREATE TABLE friendships (LIKE person_friends INCLUDING ALL, since date);
SELECT test.fails($$SELECT community_core.create_canonical_pair('friendships', 'from_person_id', 'to_person_id')$$, '42P16', 'who acted on whom');
INSERT INTO person_friends (from_person_id, to_person_id) VALUES (9, 4);
\set call 'SELECT community_core.create_canonical_pair(''person_friends'', ''to_person_id'', ''from_person_id'')'
SELECT test.fails(:'call', '42P16', 'symmetrical');
\set said `psql -qXAt -c :'call' 2>&1`
SELECT substring(:'said' FROM 'SELECT community_core.set_option.*') \gexec
SET client_min_messages = error;
:call;
INSERT INTO person_friends (from_person_id, to_person_id) VALUES (4, 9) ON CONFLICT DO NOTHING;
SELECT test.equal(array_agg(from_person_id), '{9}', 'from_person_id after the hint') FROM person_friends;
