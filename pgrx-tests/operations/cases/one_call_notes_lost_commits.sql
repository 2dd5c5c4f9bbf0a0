-- modules: none
\ir ../../engines/benchmark/clock.sql
\ir ../../engines/benchmark/community.sql
CALL form_block(1);
CREATE TABLE journal (id bigint PRIMARY KEY);
CREATE TABLE "Other Log" (id bigint PRIMARY KEY);
SELECT community_core.create_audit_log('journal'), community_core.create_audit_log('"Other Log"');
INSERT INTO journal VALUES (1);
-- This checkpoint knows an entry that the server lacks.
SELECT regexp_replace(community_core.audit_checkpoint('journal'), '"size": ?1\M', '"size":2', 'g') AS checkpoint \gset

SELECT test.fails($$SELECT community_core.note_lost_commits(' ')$$, '22023');
SELECT test.fails($$SELECT community_core.note_lost_commits(NULL)$$, '22023');
SELECT test.equal(shown(), '5 at 30');
SELECT test.equal(ARRAY[audit_logs, benchmarks], '{2, 1}') FROM community_core.note_lost_commits('Promoted db2.');
SELECT test.equal(shown(), NULL);
SELECT test.holds(bool_and(fault = 'checkpoint' AND detail LIKE '%"Promoted db2."%')) FROM community_core.verify_audit('journal', checkpoint => :'checkpoint');
SELECT test.equal(count(*), 0) FROM community_core.verify_audit();
