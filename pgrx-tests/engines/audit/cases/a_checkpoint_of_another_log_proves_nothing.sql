-- modules: none
-- Two logs hold the same entry. Both are verified against a checkpoint that was taken before the
-- second became a log.
SET search_path = public, community_core;
CREATE TABLE first_log (id bigserial PRIMARY KEY, note text);
CREATE TABLE second_log (id bigserial PRIMARY KEY, note text);
SELECT create_audit_log('first_log');
INSERT INTO first_log (note) VALUES ('same');
CREATE TEMP TABLE kept AS SELECT audit_checkpoint() AS checkpoint;
SELECT create_audit_log('second_log');
INSERT INTO second_log (note) VALUES ('same');
SELECT test.equal(count(*), 0, 'faults of the first log') FROM kept, verify_audit('first_log', checkpoint => kept.checkpoint);
SELECT test.equal(count(*), 1, 'reports that the checkpoint lacks the second log') FROM kept, verify_audit('second_log', checkpoint => kept.checkpoint) found
WHERE found::text ~ 'no line about this log';
