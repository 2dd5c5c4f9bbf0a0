-- modules: none
-- Replies are rolled up to topics and to audited boards at commit. Each transaction inserts a
-- reply, and then disables triggers, switches to replica mode or truncates tables.
CREATE TABLE boards (id int PRIMARY KEY, replies bigint NOT NULL DEFAULT 0);
CREATE TABLE topics (id int PRIMARY KEY, board_id int REFERENCES boards, replies int NOT NULL DEFAULT 0);
CREATE TABLE replies (topic_id int REFERENCES topics);
CREATE INDEX ON topics (board_id);
CREATE INDEX ON replies (topic_id);
INSERT INTO boards VALUES (1);
INSERT INTO topics VALUES (1, 1);
SELECT community_core.create_rollup('topics', 'replies', 'count(*)', 'replies', at_commit => true),
       community_core.create_rollup('boards', 'replies', 'sum(replies)', 'topics', at_commit => true), community_core.audit_changes('boards');
CREATE VIEW counted AS SELECT ARRAY[replies, (SELECT count(*) FROM audit_log)] AS figure_and_entries FROM boards;

INSERT INTO replies VALUES (1) \; ALTER TABLE topics DISABLE TRIGGER USER;
ALTER TABLE topics ENABLE TRIGGER USER;
SELECT test.equal((TABLE counted), '{1,1}', 'replies and entries after DISABLE TRIGGER');
INSERT INTO replies VALUES (1) \; ALTER TABLE boards DISABLE TRIGGER USER;
ALTER TABLE boards ENABLE TRIGGER USER;
SELECT test.equal((TABLE counted), '{2,2}', 'two levels up');
INSERT INTO replies VALUES (1) \; SET session_replication_role = replica;
SELECT test.equal((TABLE counted), '{3,3}', 'replies and entries in replica mode'), test.equal(current_setting('session_replication_role'), 'replica');
RESET session_replication_role;
INSERT INTO replies VALUES (1) \; SET LOCAL session_replication_role = replica \; ALTER TABLE boards ADD CONSTRAINT busy CHECK (replies > 3);
SELECT test.equal((TABLE counted), '{4,4}', 'replies and entries after ADD CONSTRAINT');
ALTER TABLE boards DROP CONSTRAINT busy;

CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql SET search_path = '' AS 'BEGIN RETURN NULL; END';
CREATE CONSTRAINT TRIGGER pass AFTER UPDATE ON topics DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION pass();
BEGIN;
INSERT INTO replies VALUES (1);
SAVEPOINT whole;
TRUNCATE topics, replies;
ROLLBACK TO whole;
COMMIT;
SELECT test.equal((TABLE counted), '{5,5}', 'replies and entries after a rolled-back TRUNCATE');
INSERT INTO replies VALUES (1) \; TRUNCATE topics, replies;
SELECT test.equal((TABLE counted), '{0,6}', 'replies and entries after TRUNCATE');
