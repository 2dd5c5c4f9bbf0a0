-- release: 0.8.0
-- Release 0.8.0 has adopted three closed tables, and has granted the functions that write them.
\set modules forum,spaces,tenancy
\ir ../../support/fewer_modules.sql
\ir ../../engines/module/writers.sql
UPDATE community_state.module m SET adopted = ARRAY[w.relation] FROM test.writers w WHERE m.schema = w.schema;
INSERT INTO community_state.module_object
SELECT schema, 'before', ordinal, kind, relation, name, definition FROM community_state.module_object JOIN test.writers USING (schema, relation)
WHERE origin = 'module' AND kind IN ('table', 'column');
INSERT INTO community_state.module_object SELECT schema, 'before', 9001, 'access', relation, 'withheld', '' FROM test.writers;
CREATE TEMP VIEW warning AS SELECT object, value, hint FROM community_core.status() WHERE check_name = 'grant';

\set said `psql -qXAt -c "ALTER EXTENSION community_core UPDATE" 2>&1`
SELECT test.holds(:'said' !~ 'ERROR', :'said');
SELECT test.holds(NOT test.callable(schema) && functions, 'the grants are revoked in ' || schema) FROM test.writers;
SELECT test.equal(string_agg(object, ', '), NULL) FROM warning;
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;

-- The upgrade step repeats a grant, which is then the owner's, and which a repair keeps.
GRANT EXECUTE ON FUNCTION forum.start_goal TO authenticated;
SELECT community_core.install_module('forum');
SELECT test.holds('start_goal' = ANY (test.callable('forum')), 'the repeated grant stays');

-- The hint's other choice opens the table.
SELECT substring(hint FROM 'SELECT community_core.set_option[^;]*') FROM warning \gexec
SELECT test.equal(string_agg(object, ', '), NULL) FROM warning;
SELECT test.holds(test.callable(schema) @> functions) FROM test.writers WHERE schema = 'forum';
