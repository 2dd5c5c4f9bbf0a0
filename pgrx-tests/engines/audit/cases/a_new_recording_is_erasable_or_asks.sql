-- modules: none
-- audit_changes gets no argument erasable. visits has no key, and the log plain can erase nothing.
\ir ../warnings.sql
SET client_min_messages = error;
CREATE TABLE users (id int PRIMARY KEY, name text, city text);
CREATE TABLE visits (user_id int NOT NULL REFERENCES users ON DELETE CASCADE, address text);
CREATE TABLE orders (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE prices (id int PRIMARY KEY);
CREATE TABLE plain (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, table_name text, record_id text, new_data jsonb);
SELECT create_audit_log('plain'), count(*) FROM declare_people('users');

SELECT audit_changes('users'), audit_changes('prices', 'plain');
INSERT INTO users VALUES (1, 'Ada');
UPDATE users SET city = 'Turin';
SELECT test.equal(new_data ->> 'name', 'Ada') FROM public.audit_log WHERE operation = 'UPDATE';
SELECT test.equal(ARRAY[erased, kept], '{2,0}') FROM erase_audit_record('users', '1');

CALL test.follow_hint($$SELECT audit_changes('visits', exclude => '{address}')$$, '22023');
CALL test.follow_hint($$SELECT audit_changes('orders', 'plain')$$, '22023');
SELECT audit_changes('visits'), audit_changes('orders');
INSERT INTO visits VALUES (1, 'home');
SELECT test.equal(new_data, '{"user_id": 1}') FROM audit_log WHERE table_name = 'visits';
