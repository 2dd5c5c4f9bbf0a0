-- modules: none
-- A web role with limited privileges on the log previews a revert.
\ir ../reverting.sql
CREATE TABLE notes (id int PRIMARY KEY, body text);
INSERT INTO notes SELECT generate_series(1, 3), 'old';
SELECT audit_tables();
CALL mistake('job', $$UPDATE notes SET body = 'wrong'$$);
CALL later('31', $$UPDATE notes SET body = 'later' WHERE id = 1$$);
CALL later('32', $$UPDATE notes SET body = 'later' WHERE id = 2$$);
GRANT USAGE ON SCHEMA public_audit TO authenticated;
GRANT SELECT, UPDATE ON notes TO authenticated;
SELECT format('GRANT SELECT (%I) ON public_audit.audit_log TO authenticated', attname) FROM pg_attribute
WHERE attrelid = 'public_audit.audit_log'::regclass AND attnum > 0 AND attname <> 'actor_id' \gexec
ALTER TABLE public_audit.audit_log ENABLE ROW LEVEL SECURITY;
CREATE POLICY hide ON public_audit.audit_log FOR SELECT TO authenticated USING (actor_id IS DISTINCT FROM '32');

SET ROLE authenticated;
SELECT test.equal(array_agg(concat_ws(' ', key, later_entry, later_actor, later_context) ORDER BY key), '{1 4 later, 2, 3}')
FROM revert_changes('notes', context => '1', confirm => '{partial}');
SELECT test.equal(array_agg(body ORDER BY id), '{later, later, old}') FROM notes;
