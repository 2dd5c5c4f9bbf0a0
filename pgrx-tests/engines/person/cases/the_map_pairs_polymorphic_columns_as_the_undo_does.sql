-- modules: none
-- slow
-- User 1 and team 1 each have a row in every table. The tables name the type column in different ways.
\ir ../../../support/hints.sql
SET search_path = public, community_core;
CREATE TABLE django_content_type (id int PRIMARY KEY, app_label text, model text);
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE actions (id int PRIMARY KEY, target_id int, target_ct_id int REFERENCES django_content_type);
CREATE TABLE flags (id int PRIMARY KEY, target_id int, target_ct_id int);
CREATE TABLE stars (id int PRIMARY KEY, item_id int, kind_id int REFERENCES django_content_type);
CREATE TABLE notes (id int PRIMARY KEY, owner_id int, owner_type text);
SELECT audit_tables(skip => '{django_content_type}'), declare_people('users');
INSERT INTO django_content_type VALUES (4, 'app', 'user'), (7, 'app', 'team');
INSERT INTO users VALUES (1);
SELECT format('INSERT INTO %s VALUES (1, 1, 4), (2, 1, 7)', name) FROM unnest('{actions,flags,stars}'::text[]) AS name \gexec
INSERT INTO notes VALUES (1, 1, 'App\User'), (2, 1, 'App\Models\Team'), (3, 1, 'App\Models\User'), (4, 1, 'Billing\User');
CREATE VIEW test.asked AS SELECT * FROM status() WHERE check_name = 'personal_data' AND detail ~ 'ignores';

SELECT declare_rows(t, c, 'own') FROM (VALUES ('actions', 'target_id'), ('flags', 'target_id'), ('stars', 'item_id'), ('notes', 'owner_id')) AS keys (t, c);
SELECT declare_rows('django_content_type', 'stars.kind_id', 'no');
SELECT test.equal(count(*), 0, 'warnings with the conditions') FROM test.asked;
SELECT test.equal(string_agg(substr(table_name, 8) || (data ->> 'id'), ' ' ORDER BY table_name, data ->> 'id'), 'actions1 flags1 notes1 notes3 stars1 users1')
FROM export_person_of('users', '1');
