-- modules: none
-- files.owner_id refers to users or to staff, depending on owner_type. The column is declared for
-- one table and then for the other, before a generated column takes its place.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
INSERT INTO users VALUES (1), (2);
CREATE TABLE files (id int PRIMARY KEY, owner_type text, owner_id int);
SELECT audit_tables();
SELECT declare_people('users');
SELECT test.holds(bool_or(hint ~ $$'public.files', 'owner_id', NULL$$)) FROM status() WHERE check_name = 'personal_data';
CREATE TABLE staff (id int PRIMARY KEY);
SELECT declare_people('staff');
SELECT test.erase_at_commit();
SELECT declare_personal_data('files', 'owner_id', condition => $$owner_type = 'User'$$);
SELECT test.fails($test$SELECT declare_personal_data('files', 'owner_id', condition => $$owner_type = 'Staff'$$)$test$, '55000', 'rows for public.users');
SELECT test.fails($$SELECT declare_parent('files', 'owner_id', 'staff')$$, '55000', 'rows for public.users');

-- The hint's way gives each table its own rows.
SELECT undeclare_personal_data('files', 'owner_id');
ALTER TABLE files ADD user_id int GENERATED ALWAYS AS (CASE owner_type WHEN 'User' THEN owner_id END) STORED;
SELECT declare_personal_data('files', 'user_id');
INSERT INTO files VALUES (1, 'User', 1), (2, 'Staff', 1);
DELETE FROM files;
DELETE FROM users WHERE id = 1;
SELECT test.equal(string_agg(DISTINCT key, ','), '2', 'keys of the files whose entries keep values') FROM audit_feed('files') WHERE changes IS NOT NULL;
