-- modules: all
-- slow
-- Gives every table a column for each argument and variable of its module's functions. PL/pgSQL is checked where the server
-- has plpgsql_check. If this fails, qualify the name: function.argument, label.variable or table.column.
SET community_core.follow_ddl = off;
SELECT EXISTS (SELECT FROM pg_available_extensions WHERE name = 'plpgsql_check') AS can_check \gset
CREATE TABLE routine AS
SELECT p.oid, m.schema, p.oid::regprocedure::text AS name, l.lanname, p.prosrc, p.proargnames, p.proconfig,
       CASE WHEN p.prorettype = 'trigger'::regtype THEN (SELECT min(t.tgrelid) FROM pg_trigger t WHERE t.tgfoid = p.oid) ELSE 0 END AS relation
FROM community_state.module m JOIN pg_namespace n ON n.nspname IN (m.schema, m.schema || '_private')
JOIN pg_proc p ON p.pronamespace = n.oid JOIN pg_language l ON l.oid = p.prolang;

-- Returns the ambiguous names of a function in PL/pgSQL. In SQL a column hides an argument silently, so there it returns
-- the number of references to arguments.
CREATE FUNCTION findings(r routine, can_check boolean) RETURNS SETOF text LANGUAGE plpgsql AS $f$
DECLARE
    definition CONSTANT text := pg_get_functiondef(r.oid);
    found_all  text[];
BEGIN
    IF r.lanname = 'sql' AND r.prosrc <> '' THEN
        EXECUTE replace(definition, 'AS $function$' || r.prosrc || '$function$', format('BEGIN ATOMIC %s; END', r.prosrc));
        found_all := ARRAY(SELECT regexp_count(p.prosqlbody::text, ':paramkind 0 ') || ' references' FROM pg_proc p WHERE p.oid = r.oid);
    ELSIF r.lanname = 'plpgsql' AND can_check AND r.relation IS NOT NULL THEN
        -- With use_column, too, a column would hide a variable silently.
        -- Only a conflict target needs that directive.
        EXECUTE regexp_replace(replace(definition, '#variable_conflict use_column', '#variable_conflict error'),
                               'ON CONFLICT \(([^()]|\([^()]*\))+\)', 'ON CONFLICT (ctid)', 'g');
        found_all := ARRAY(SELECT format('line %s: %s', c.lineno, c.message)
                           FROM plpgsql_check_function_tb(r.oid::regprocedure, r.relation, fatal_errors => false, other_warnings => false,
                                    extra_warnings => false, oldtable => (SELECT max(tgoldtable) FROM pg_trigger WHERE tgfoid = r.oid),
                                    newtable => (SELECT max(tgnewtable) FROM pg_trigger WHERE tgfoid = r.oid)) c
                           WHERE c.sqlstate = '42702');
    END IF;
    RAISE SQLSTATE 'UNDO1';
EXCEPTION
    WHEN SQLSTATE 'UNDO1' THEN RETURN QUERY SELECT unnest(found_all);
    WHEN OTHERS THEN RETURN NEXT SQLERRM;
END
$f$;
\if :can_check
CREATE EXTENSION plpgsql_check;
\endif
SELECT test.equal(string_agg(name, ', '), NULL, 'without a directive') FROM routine WHERE lanname = 'plpgsql' AND prosrc !~ '#variable_conflict';
CREATE TABLE before AS SELECT r.name, f AS finding FROM routine r, findings(r, false) f;

CREATE TABLE variable AS
SELECT schema, unnest(proargnames) AS name FROM routine
UNION
SELECT schema, (regexp_matches(block[1], '(?:^|;)\s*(?:--[^\n]*\s*)*([a-z_0-9]+)\s', 'g'))[1]
FROM routine, regexp_matches(prosrc, '\mDECLARE\M(.*?)\mBEGIN\M', 'g') AS block
UNION
SELECT schema, (regexp_matches(prosrc, '\mFOR ([a-z_0-9]+) IN\M', 'g'))[1] FROM routine
UNION
SELECT schema, 'found' FROM routine;
SELECT test.holds(count(*) > 500, 'the variables are found') FROM variable;
SELECT format('ALTER TABLE %s %s', c.oid::regclass, string_agg(format('ADD %I point', v.name), ', '))
FROM variable v JOIN pg_namespace n ON n.nspname = v.schema JOIN pg_class c ON c.relnamespace = n.oid AND c.relkind = 'r'
WHERE v.name <> '' AND NOT EXISTS (SELECT FROM pg_attribute a WHERE (a.attrelid, a.attname) = (c.oid, v.name::name))
  AND NOT EXISTS (SELECT FROM pg_depend d WHERE (d.classid, d.objid, d.deptype) = ('pg_class'::regclass, c.oid, 'i'))
GROUP BY c.oid \gexec

SELECT test.equal(string_agg(name || ': ' || finding, E'\n' ORDER BY name), NULL)
FROM (SELECT r.name, f AS finding FROM routine r, findings(r, :'can_check') f EXCEPT TABLE before) AS broken;
