-- modules: none
-- slow
CREATE TABLE visit (id int PRIMARY KEY, at timestamptz);
SELECT community_core.audit_changes('visit'), community_core.create_retention_policy('visit', 'at', '1 day', 'delete');
CREATE VIEW named AS SELECT string_agg(detail, '; ' ORDER BY detail) AS problems FROM community_core.status() WHERE check_name = 'attachment';
DROP TABLE audit_log, retention_log CASCADE;
INSERT INTO visit VALUES (1);
ALTER TABLE visit ADD note text;
SELECT test.holds(problems ~ 'public.audit_log does not exist.*public.retention_log does not exist', problems) FROM named;

SELECT community_core.audit_changes('visit');
INSERT INTO visit VALUES (2);
SELECT test.equal(count(*), 1) FROM community_core.audit_history('visit', '2');
SELECT undo FROM community_core.attachments() WHERE problem IS NOT NULL \gexec
SELECT test.equal(problems, NULL) FROM named;
