-- modules: none
-- Seven of a log's eight compact seals are damaged, each in a different way. The actor is erased
-- before and after the seals are restored from a backup.
SET search_path = public, community_core;
CREATE TABLE log (id int PRIMARY KEY, actor_id text);
SELECT create_audit_log('log', erasable => '{actor_id}'), set_option('log', 'compact_seals', 'on');
INSERT INTO log SELECT generate_series(1, 8), 'ada';
CREATE TABLE backup AS TABLE log_seal;
SET session_replication_role = replica;
ALTER TABLE log_seal DISABLE TRIGGER audit_protect;
UPDATE log_seal SET personal = replace(personal::text, ' 0a', damage)::jsonb
FROM unnest(ARRAY[' 1a', ' 0z', ' 0ä', ' a', ' ', 'AA 0a', '']) WITH ORDINALITY AS d (damage, id) WHERE entry = id;
SELECT test.equal(count(*), 7, 'damaged seals reported') FROM verify_audit('log') WHERE fault = 'changed';
\set said `psql -XAtqc "SELECT community_core.erase_audit_actor('ada')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +the erasure skipped 7 entries of audit log public.log, beginning with entry 1:', :'said');
SELECT test.equal(array_agg(id), '{8}', 'ids of the erased entries') FROM log WHERE actor_id IS NULL;

UPDATE log_seal s SET personal = b.personal FROM backup b WHERE b.entry = s.entry AND s.entry < 8;
\set said `psql -XAtqc "SELECT community_core.erase_audit_actor('ada')" 2>&1`
SELECT test.equal(:'said', '(public.log,7)', 'the hint ends the warning');
SELECT test.equal(count(*), 0, 'faults after the seals are restored') FROM verify_audit('log') WHERE fault <> 'protection';
RESET session_replication_role;
SELECT test.fails('DELETE FROM log', '42501', 'erase_audit_record');
