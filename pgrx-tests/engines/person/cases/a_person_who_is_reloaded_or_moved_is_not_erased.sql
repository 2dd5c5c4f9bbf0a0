-- modules: none
-- Ada is loaded again, Bob without triggers, and a newcomer takes Cy's id. Members are not audited, and guests are partitioned.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, name text);
CREATE TABLE members (id int PRIMARY KEY, name text, joined_at timestamptz DEFAULT '2020-01-01Z');
CREATE TABLE guests (id text PRIMARY KEY) PARTITION BY RANGE (id);
CREATE TABLE guests_a PARTITION OF guests FOR VALUES FROM ('a') TO ('m');
CREATE TABLE guests_m PARTITION OF guests DEFAULT;
CREATE TABLE notes (id int PRIMARY KEY, member_id int REFERENCES members ON DELETE CASCADE, body text);
CREATE TABLE visits (id int PRIMARY KEY, guest_id text REFERENCES guests ON UPDATE CASCADE ON DELETE CASCADE, body text);
SELECT audit_tables(skip => '{members}'), declare_people('users'), declare_people('members'), declare_people('guests');
\ir ../removal_functions.sql
INSERT INTO users VALUES (1, 'ada'), (2, 'bob'), (3, 'cy');
INSERT INTO members VALUES (1, 'dora'), (2, 'eve');
INSERT INTO notes VALUES (1, 1, 'of dora'), (2, 2, 'of eve');
INSERT INTO guests VALUES ('finn');
INSERT INTO visits VALUES (1, 'finn', 'of finn');

SET timezone = 'Asia/Tokyo';
DELETE FROM users \; DELETE FROM members \; DELETE FROM visits;
RESET timezone;
UPDATE guests SET id = 'zoe';
INSERT INTO users VALUES (1, 'ada'), (3, 'newcomer');
SET session_replication_role = replica \; INSERT INTO users VALUES (2, 'bob') \; RESET session_replication_role;
UPDATE users SET name = 'ada king' WHERE id = 1;
INSERT INTO members VALUES (1, 'dora'), (2, 'newcomer');
SELECT test.let_days_pass(7);
SELECT test.equal(test.logged('name'), 'ada, ada king, bob, newcomer'), test.equal(test.logged('body'), 'of dora, of finn');
SELECT test.equal(string_agg(record_id, ' '), '3 3') FROM public_audit.audit_log WHERE table_name = 'users' AND coalesce(old_data, new_data) IS NULL;
SELECT test.equal(count(*), 0, 'queued erasures') FROM community_state.erasure;
