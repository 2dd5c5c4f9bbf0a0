-- modules: none
-- slow
-- The table members is declared as the table of people, and others refer to it by id, by name,
-- through a parent or without a foreign key. Exports are checked as declarations and more tables of
-- people are added.
CREATE TABLE members (id bigint PRIMARY KEY, name text UNIQUE, password_hash text, invited_by bigint REFERENCES members);
CREATE TABLE notes (id int PRIMARY KEY, member_id int REFERENCES members ON DELETE CASCADE, body text);
CREATE TABLE files (note_id int REFERENCES notes ON DELETE CASCADE, body text);
CREATE TABLE messages (sender bigint REFERENCES members, recipient bigint REFERENCES members, body text);
CREATE TABLE aliases (member text NOT NULL REFERENCES members (name), body text);
CREATE TABLE visits (member_id bigint, body text);
INSERT INTO members VALUES (42, 'Ada', 'x', NULL), (5000000000, 'Bob', 'y', 42);
INSERT INTO notes VALUES (1, 42, 'note');
INSERT INTO files VALUES (1, 'file');
INSERT INTO messages VALUES (42, 5000000000, 'sent'), (5000000000, 42, 'received');
INSERT INTO aliases VALUES ('Ada', 'alias'), ('Bob', 'of Bob');
INSERT INTO visits VALUES (42, 'visit');
CREATE FUNCTION exported(people regclass, id text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(coalesce(data ->> 'body', data ->> 'name'), ' ' ORDER BY table_name) FROM community_core.export_person_of(people, id)
$$;
SELECT test.fails($$SELECT exported('members', '42')$$, '22023', 'declare_people'),
       test.fails($$SELECT community_core.declare_people('files')$$, '55000', 'primary key');

SELECT test.equal(string_agg(format('%s.%s %s %s', substr(table_name, 8), column_name, exported, exclude), ', '),
                  'aliases.member t {}, members.id t {password_hash}, notes.member_id t {}')
FROM community_core.declare_people('members');
SELECT test.fails($$SELECT exported('members', '42')$$, '55000', 'visits.member_id');
SELECT community_core.declare_rows('messages', 'sender', 'no'), community_core.declare_rows('files', 'note_id', 'no'),
       community_core.declare_personal_data('visits', 'member_id', exported => false);
SELECT test.equal(exported('members', ' 042'), 'alias Ada note'), test.equal(exported('members', '5000000000'), 'of Bob Bob'),
       test.equal(exported('members', '7'), NULL), test.fails($$SELECT exported('members', 'Ada')$$, '22P02');
SELECT test.holds(NOT bool_or(data ? 'password_hash')) FROM community_core.export_person_of('members', '42');

-- The owner decides, and a later table needs one call.
SELECT community_core.declare_personal_data('messages', 'sender'), community_core.declare_personal_data('visits', 'member_id'),
       community_core.declare_personal_data('files', 'note_id', holds => 'parent');
CREATE TABLE wishes (member_id bigint NOT NULL REFERENCES members, body text);
SELECT community_core.declare_rows('wishes', 'member_id', 'own');
INSERT INTO wishes VALUES (42, 'wish');
ALTER TABLE members RENAME id TO number;
SELECT test.equal(exported('members', '42'), 'alias file Ada sent note visit wish');
SELECT test.equal(count(*), 0, 'attachment warnings') FROM community_core.status() WHERE check_name = 'attachment';

-- An application belongs to the login that sent it, and not to the member who approved it.
CREATE TABLE logins (id int PRIMARY KEY, member_id bigint NOT NULL UNIQUE REFERENCES members);
CREATE TABLE applications (login_id int REFERENCES logins, approved_by bigint REFERENCES members);
SELECT test.equal(count(*), 2, 'links of applications that are not exported')
FROM community_core.personal_data() WHERE table_name = 'public.applications' AND NOT exported;
SELECT community_core.declare_rows('logins', 'member_id', 'own'), community_core.declare_rows('applications', 'login_id', 'own');

-- Other tables of people have the same ids.
CREATE TABLE staff (id int PRIMARY KEY, name text);
CREATE TABLE guests (id uuid PRIMARY KEY, name text);
CREATE TABLE stays (guest_id uuid REFERENCES guests, body text);
CREATE TABLE handles (id varchar(3) PRIMARY KEY, name text);
INSERT INTO staff VALUES (42, 'Eve');
INSERT INTO guests VALUES (test.id(1), 'Gus');
INSERT INTO stays VALUES (test.id(1), 'stay');
INSERT INTO handles VALUES ('a"\', 'Hal');
SELECT count(*) FROM unnest('{staff, guests, handles}'::regclass[]) t, community_core.declare_people(t);
SELECT community_core.declare_personal_data('stays', 'guest_id');
SELECT test.equal(exported('staff', '42'), 'Eve'), test.equal(exported('guests', test.id(1)::text), 'Gus stay'),
       test.equal(exported('handles', 'a"\'), 'Hal'), test.equal(exported('handles', 'a"\b'), NULL);
SELECT test.equal(count(*), 0, 'rows exported for an account with the id of a guest') FROM community_core.export_person(test.id(1));
SELECT test.equal(count(*), 0, 'attachment warnings') FROM community_core.status() WHERE check_name = 'attachment';
ALTER TABLE visits RENAME member_id TO caller_id;
SELECT test.equal(exported('members', '42'), 'alias file Ada sent note visit wish', 'the declaration has stored its people');

BEGIN;
CREATE ROLE support_desk;
GRANT USAGE ON SCHEMA community_core TO support_desk;
SELECT community_core.undeclare_personal_data('wishes', 'member_id');
ALTER TABLE wishes OWNER TO support_desk;
SET ROLE support_desk;
SELECT test.fails($$SELECT exported('members', '42')$$, '42501');
RESET ROLE;
GRANT EXECUTE ON FUNCTION community_core.export_person_of TO support_desk;
SET ROLE support_desk;
SELECT test.equal(exported('members', '42'), 'alias file Ada sent note visit', 'without the table of another owner');
ROLLBACK;

SELECT test.holds(community_core.undeclare_people('staff')), test.holds(NOT community_core.undeclare_people('staff'));
