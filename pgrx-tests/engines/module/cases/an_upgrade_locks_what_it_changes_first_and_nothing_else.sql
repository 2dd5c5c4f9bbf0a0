-- modules: founders, tenancy
-- slow
\ir ../../../support/late_locks.sql
CREATE EXTENSION dblink;
SELECT dblink_connect('request', format('host=%s port=%s dbname=%s user=%s', :'HOST', :'PORT', :'DBNAME', :'USER'));

-- Modules that the release does not change wait for no request, and neither does their rehearsal.
UPDATE community_state.module SET fingerprint = NULL;
SELECT dblink_exec('request', 'BEGIN; LOCK ' || string_agg(oid::regclass::text, ', ') || ' IN ROW EXCLUSIVE MODE')
FROM test.relations JOIN pg_class USING (oid) WHERE relkind = 'r';
SET lock_timeout = '1s';
SELECT test.equal(string_agg(error, ', '), NULL) FROM community_core.migrate_modules();
RESET lock_timeout;
SELECT dblink_exec('request', 'ROLLBACK');

-- The release adds objects that are drawn by chance.
SELECT setseed(0.61);
CREATE TABLE test.new AS
SELECT * FROM (SELECT * FROM community_state.module_object
               WHERE origin = 'module' AND schema <> 'auth' AND NOT is_private
                 AND (kind IN ('trigger', 'policy', 'index') OR kind = 'constraint' AND definition ~ '^(CHECK|FOREIGN)')
                 AND relation !~ '^irs_by|_(seal|head|mutual)$' AND name !~ '^audit_append|^audit_time'
               ORDER BY schema, ordinal OFFSET 0) AS o
WHERE random() < 0.04;
SELECT format(CASE kind WHEN 'index' THEN 'DROP INDEX %3$I.%1$I' WHEN 'constraint' THEN 'ALTER TABLE %2$s DROP CONSTRAINT %1$I'
                        ELSE 'DROP ' || kind || ' %1$I ON %2$s' END,
              name, CASE WHEN relation ~ '\.' THEN relation ELSE format('%I.%I', schema, relation) END, schema)
FROM test.new \gexec
DELETE FROM community_state.module_object o USING test.new n
WHERE (o.schema, o.origin, o.relation, o.name) = (n.schema, n.origin, n.relation, n.name);
UPDATE community_state.module SET fingerprint = NULL;
DELETE FROM test.first_locks;
BEGIN;
SELECT test.equal(string_agg(error, ', '), NULL) FROM community_core.migrate_modules();
SELECT test.equal(names, NULL) FROM test.late_locks;
COMMIT;
SELECT test.holds(count(*) > 10) FROM test.new;
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;
