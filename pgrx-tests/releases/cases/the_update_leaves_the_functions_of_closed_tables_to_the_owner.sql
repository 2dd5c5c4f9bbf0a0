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
SELECT test.holds(:'said' !~ 'ERROR|no longer call', :'said');
SELECT test.holds(:'said' ~ format('WARNING:  table %s.%s is closed, but[^\n]*%s', schema, relation, array_to_string(functions, ', ')), :'said'),
       test.holds(test.callable(schema) @> functions, 'the grants stay in ' || schema)
FROM test.writers;
SELECT test.equal(string_agg(object || ' ' || value, ', ' ORDER BY object), 'forum 4, spaces 4, tenancy 4') FROM warning;
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;

-- The unchanged hint revokes one grant. A repair leaves that as it is, and restores the grant of another function.
SELECT hint FROM warning WHERE object = 'forum' \gexec
SELECT test.callable('forum') AS before_repair \gset
REVOKE EXECUTE ON FUNCTION forum.change_name FROM authenticated;
SELECT community_core.install_module('forum');
SELECT test.equal(test.callable('forum'), :'before_repair');
SELECT test.equal(max(value), 3, 'grants that remain') FROM warning WHERE object = 'forum';

-- The hint's other choice opens the table. The grants are then the module's, so closing the table revokes them.
SELECT substring(hint FROM 'SELECT community_core.set_option[^;]*') FROM warning \gexec
SELECT test.equal(string_agg(object, ', '), NULL) FROM warning;
SELECT test.holds(test.callable(schema) @> functions) FROM test.writers;
SELECT community_core.set_option('forum.profiles', 'module_access', 'off');
SELECT test.holds(NOT test.callable(schema) && functions) FROM test.writers WHERE schema = 'forum';
