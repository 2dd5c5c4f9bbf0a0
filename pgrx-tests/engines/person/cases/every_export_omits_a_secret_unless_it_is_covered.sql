-- modules: none
-- A migration adds a token to a declared table. Release 0.13.0 had stored that the owner accepts its export.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE hooks (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
SELECT declare_people('users'), declare_personal_data('hooks', 'user_id');
ALTER TABLE hooks ADD api_token text;
INSERT INTO users VALUES (1);
INSERT INTO hooks VALUES (1, 1, 'x');
CREATE VIEW test.exported AS SELECT data ? 'api_token' AS has_token FROM export_person_of('users', '1') WHERE table_name = 'public.hooks';
SELECT test.equal(has_token, false) FROM test.exported;
SELECT declare_personal_data('hooks', 'user_id');
SELECT replace(replace(pg_get_triggerdef(oid), '"stays":', '"accepted":["api_token"],"stays":'), 'CREATE', 'CREATE OR REPLACE')
FROM pg_trigger WHERE tgname = 'personal_data_user_id' \gexec
SELECT test.equal(has_token, false) FROM test.exported;
SELECT test.equal(exclude, '{api_token}') FROM personal_data() WHERE table_name = 'public.hooks';

SELECT declare_personal_data('hooks', 'user_id', covers => '{api_token}');
SELECT test.equal(has_token, true) FROM test.exported;
SELECT declare_rows('hooks', 'user_id', 'shared');
SELECT test.equal(has_token, true) FROM test.exported;
