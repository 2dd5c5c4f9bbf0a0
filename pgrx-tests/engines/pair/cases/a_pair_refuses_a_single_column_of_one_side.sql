-- modules: none
-- Inserting (7, 3, 'a note of 7') into notes would store it as a note of user 3. The column of chats only looks like that.
\ir ../../ddl/session.sql
SET search_path = public, community_core;
CREATE TABLE notes (user1_id int, user2_id int, user1_note text, user_count int, flag_2 text, PRIMARY KEY (user1_id, user2_id));
CREATE TABLE chats (id serial, "userAId" int, "userBId" int, "hasAPicture" boolean, "createdAt" date, UNIQUE ("userAId", "userBId"));
SELECT test.fails($$SELECT create_canonical_pair('notes', 'user1_id', 'user2_id')$$, '42P16', 'column user1_note');
SELECT test.fails($$SELECT create_canonical_pair('chats', 'userAId', 'userBId')$$, '42P16', 'column "hasAPicture"');

-- One run of the hint accepts all such columns.
\set said `psql -qX -c "SELECT community_core.create_canonical_pair('notes', 'user1_id', 'user2_id')" 2>&1`
SELECT substring(:'said' FROM 'HINT.*(SELECT [^\n]*)') \gexec
\set said `psql -qXAt -c "SELECT community_core.create_canonical_pair('notes', 'user1_id', 'user2_id')" 2>&1`
SELECT test.equal(:'said', '', 'messages of the call after its hint');
SELECT test.is_refused('ALTER TABLE notes ADD user2_is_muted boolean', 'column user2_is_muted');

-- A pair that already has such columns is reported, and can still be repaired and migrated.
SELECT set_option('notes', 'accepted', NULL);
SET client_min_messages = error;
SELECT create_canonical_pair('notes', 'user1_id', 'user2_id');
SELECT test.holds(EXISTS (SELECT FROM status() WHERE detail ~ 'seems to belong to one person'), 'status() reports the pair');
SELECT test.commits('ALTER TABLE notes ADD since date');
SELECT test.is_refused('ALTER TABLE notes ADD user2_note text', 'seems to belong to one person');
SELECT test.commits('ALTER TABLE notes DROP flag_2');
