-- modules: none
-- create_canonical_pair is called twice on tables with columns that belong to one side, such as user1_note.
CREATE TABLE notes (user1_id integer, user2_id integer, user1_note text, user_count integer, flag_2 text, PRIMARY KEY (user1_id, user2_id));
CREATE TABLE chats (id serial, "userAId" integer, "userBId" integer, "readByA" boolean, "createdAt" date, UNIQUE ("userAId", "userBId"));
CREATE PROCEDURE attach() LANGUAGE sql AS $$
    SELECT community_core.create_canonical_pair('notes', 'user1_id', 'user2_id'),
           community_core.create_canonical_pair('chats', 'userAId', 'userBId')
$$;
\set said `psql -qX -c 'CALL attach()' 2>&1`
SELECT test.holds(:'said' ~ pattern, :'said')
FROM unnest(ARRAY[': user1_note, flag_2\n', ': "readByA"\n']) AS pattern;
\set said `psql -qX -c 'CALL attach()' 2>&1`
SELECT test.equal(:'said', '', 'a repeated call is quiet');
