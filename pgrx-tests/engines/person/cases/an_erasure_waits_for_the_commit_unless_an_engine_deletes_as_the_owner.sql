-- modules: none
-- Members with audited diaries are deleted inside transactions: one is inserted again, one is
-- rolled back, one stays deleted, and a retention batch removes the fourth.
SET search_path = public, community_core;
GRANT CREATE ON SCHEMA public TO pg_database_owner;
SET ROLE pg_database_owner;
CREATE TABLE member (id int PRIMARY KEY, left_at timestamptz);
CREATE TABLE diary (id int PRIMARY KEY, member_id int REFERENCES member ON DELETE CASCADE, words text);
SELECT count(*) FROM declare_people('member');
SELECT audit_changes('diary', erasable => true);
SELECT test.erase_at_commit();
SELECT create_retention_policy('member', 'left_at', '1 day', 'delete');
RESET ROLE;
CREATE VIEW kept AS SELECT string_agg(DISTINCT coalesce(new_data, old_data) ->> 'words', ' ') AS words FROM audit_log;
INSERT INTO member VALUES (1, NULL), (2, NULL), (3, '2020-01-01'), (4, NULL);
INSERT INTO diary VALUES (1, 1, 'a'), (2, 2, 'b'), (3, 3, 'c'), (4, 4, 'd');

BEGIN;
DELETE FROM member WHERE id = 1;
SET CONSTRAINTS ALL IMMEDIATE;
SET CONSTRAINTS ALL IMMEDIATE;
SELECT test.equal(words, 'a b c d', 'SET CONSTRAINTS starts no erasure') FROM kept;
INSERT INTO member VALUES (1);
COMMIT;
SELECT test.equal(words, 'a b c d', 'the person has returned') FROM kept;

BEGIN;
SAVEPOINT a;
DELETE FROM member WHERE id = 4;
ROLLBACK TO a;
DELETE FROM member WHERE id = 2;
SELECT test.equal(treated, 1, 'members deleted by the batch') FROM apply_retention_batch('member', 'delete_left_at', 10, now(), gen_random_uuid());
SELECT test.equal(words, 'a b d', 'the batch erases only the person whom it deleted') FROM kept;
COMMIT;
SELECT test.equal(words, 'a d') FROM kept;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit('audit_log');
