-- modules: none
-- No table is erasable: two got their key after they were audited, as if by the default of release 0.13.0, and visits has none.
SET search_path = public, community_core;
SET client_min_messages = error;
\ir ../follow_hint.sql
CREATE TABLE users (id int, name text, city text);
CREATE TABLE visits (user_id int NOT NULL);
CREATE TABLE notes (id int, user_id int, body text);
SELECT audit_changes('users', exclude => '{city}'), audit_changes('visits'), audit_changes('notes');
ALTER TABLE users ADD PRIMARY KEY (id);
ALTER TABLE notes ADD PRIMARY KEY (id);
ALTER TABLE visits ADD FOREIGN KEY (user_id) REFERENCES users ON DELETE CASCADE;

CALL test.end_refusal($$SELECT declare_people('users')$$);
CALL test.end_refusal($$SELECT declare_rows('notes', 'user_id', 'own')$$);
INSERT INTO users VALUES (1, 'Ada', 'Turin');
INSERT INTO notes VALUES (1, 1, 'tea');
SELECT test.equal(count(*), 0, 'entries with the excluded column') FROM audit_log WHERE new_data ? 'city';
SELECT erase_person('users', '1');
SELECT test.equal(ARRAY[count(*), count(new_data)], '{2,0}', 'entries, and those with values') FROM audit_log WHERE operation = 'INSERT';
