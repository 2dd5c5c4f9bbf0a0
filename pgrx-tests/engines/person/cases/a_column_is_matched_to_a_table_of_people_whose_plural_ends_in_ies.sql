-- modules: none
-- Both tables of people have the id 7, so only the name party_id shows whose note it is.
SET search_path = public, community_core;
CREATE TABLE parties (id int PRIMARY KEY);
CREATE TABLE clerks (id int PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY, party_id int);
SELECT declare_people('parties'), declare_people('clerks');
SELECT declare_personal_data('notes', 'party_id');
INSERT INTO parties VALUES (7);
INSERT INTO clerks VALUES (7);
INSERT INTO notes VALUES (1, 7);

SELECT test.equal(count(*), 1) FROM export_person_of('parties', '7') WHERE table_name = 'public.notes';
SELECT test.equal(count(*), 0) FROM export_person_of('clerks', '7') WHERE table_name = 'public.notes';
