-- release: 0.2.0
\set modules forum
\ir ../../support/only_modules.sql
CREATE EXTENSION dblink;
SELECT dblink_connect(format('host=%s port=%s user=%s dbname=%s', :'HOST', :'PORT', :'USER', :'DBNAME'));
SELECT dblink_exec('LISTEN pgrst');
-- The listening session makes the change, so its notification arrives with the result.
CREATE FUNCTION test.notifies(statement text) RETURNS void LANGUAGE sql AS $$
    SELECT dblink_exec(statement || '; RESET ROLE');
    SELECT test.equal(max(extra), 'reload schema', statement) FROM dblink_get_notify();
$$;
SELECT test.notifies('ALTER EXTENSION community_core UPDATE');
SELECT test.notifies($$SELECT community_core.install_module('forum', 'third')$$);
SELECT test.notifies($$SELECT community_core.remove_module('third')$$);
SELECT test.notifies($$SELECT community_core.remove_module('third', true)$$);
