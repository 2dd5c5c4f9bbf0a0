-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE log (id int PRIMARY KEY, person uuid, verdict text, data jsonb);
SELECT create_audit_log('log', erasable => '{person,verdict,data.owner}');
INSERT INTO log SELECT n, test.id(n), 'not approved', jsonb_build_object('owner', test.id(n), 'note', 'fine') FROM generate_series(1, 3) n;
SET session_replication_role = replica;
ALTER TABLE log DISABLE TRIGGER audit_append_only;
ALTER TABLE log_seal DISABLE TRIGGER audit_protect;
UPDATE log SET verdict = 'approved' WHERE id = 1;
UPDATE log_seal SET personal = jsonb_set(personal, '{1,salt}', to_jsonb((personal #>> '{1,salt}') || encode('not ', 'hex'))) WHERE entry = 1;
-- The pseudonym of an id is inserted into another string of the document.
UPDATE log l SET data = data || jsonb_build_object('note', 'fine' || 'erased '
    || left(encode(sha256(decode(s.personal #>> '{2,salt}', 'hex') || textsend(l.person::text)), 'hex'), 32))
FROM log_seal s WHERE s.entry = l.id AND l.id = 2;
SELECT test.equal(array_agg(entry), '{1,2}') FROM verify_audit('log') WHERE fault = 'changed';
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('log')"`
SELECT test.equal(ARRAY(SELECT (regexp_matches(:'said', '(\d)\tchanged', 'g'))[1]), '{1,2}', :'said');
