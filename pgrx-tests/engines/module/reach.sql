-- Follows the modules' policies, callable functions, views, defaults and triggers through the
-- catalog. PostgreSQL records no dependencies of a function's body, so its words are matched.
CREATE TABLE test.places AS
SELECT n.oid, m.module FROM community_core.modules() m JOIN pg_namespace n ON n.nspname IN (m.schema, m.schema || '_private')
WHERE m.module <> 'identity';

CREATE TABLE test.objects AS
SELECT p.module, f.oid, 'function' AS kind, f.proname::text AS name, f.prosecdef AS runs_as_owner,
       has_function_privilege('authenticated', f.oid, 'EXECUTE') OR has_function_privilege('anon', f.oid, 'EXECUTE') AS is_granted,
       coalesce(pg_get_function_sqlbody(f.oid), f.prosrc) AS code
FROM test.places p JOIN pg_proc f ON f.pronamespace = p.oid
UNION ALL
SELECT p.module, c.oid, CASE c.relkind WHEN 'v' THEN 'view' ELSE 'table' END, c.relname,
       c.relkind = 'v' AND coalesce(c.reloptions::text, '') !~ 'security_invoker',
       has_table_privilege('authenticated', c.oid, 'SELECT') OR has_table_privilege('anon', c.oid, 'SELECT'), pg_get_viewdef(c.oid)
FROM test.places p JOIN pg_class c ON c.relnamespace = p.oid AND c.relkind IN ('r', 'p', 'v');

-- The expressions that run when a table is read or written. A trigger of the extension, such as a
-- counter, runs as the owner and has its other tables in its argument.
CREATE TABLE test.expressions AS
SELECT t.module, t.oid AS table_id, e.* FROM test.objects t, LATERAL (
    SELECT oid, 'policy', false, concat_ws(' ', pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid))
    FROM pg_policy WHERE polrelid = t.oid
    UNION ALL
    SELECT oid, 'write', false, pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = t.oid
    UNION ALL
    SELECT oid, 'write', false, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = t.oid AND contype = 'c'
    UNION ALL
    SELECT g.oid, 'write', f.pronamespace = 'community_core'::regnamespace, substring(pg_get_triggerdef(g.oid) FROM ' FOR EACH .*')
    FROM pg_trigger g JOIN pg_proc f ON f.oid = g.tgfoid
    WHERE g.tgrelid = t.oid AND NOT g.tgisinternal AND g.tgname !~ '^(_protect|personal_data)'
) AS e (oid, kind, runs_as_owner, code);

-- A schema's name is removed from the code, because spaces is also a table.
CREATE TABLE test.words AS
SELECT DISTINCT module, oid, word[1], word[2] = '(' AS is_call
FROM (SELECT module, oid, code FROM test.objects UNION ALL SELECT module, oid, code FROM test.expressions) AS source,
     regexp_matches(replace(regexp_replace(code, '--[^\n]*', '', 'g'), module || '.', ''), '([a-z_0-9]+)(\(?)', 'g') AS word;
ANALYZE test.objects, test.words;
CREATE TABLE test.uses AS
SELECT w.oid AS source, o.oid AS target, o.runs_as_owner
FROM test.words w JOIN test.objects o ON (o.module, o.name, o.kind = 'function') = (w.module, w.word, w.is_call);

-- Each object that is reached, where the path began, and whose privileges are checked for it.
CREATE TABLE test.reached AS
WITH RECURSIVE path (start, table_id, oid, is_used_by_owner, runs_as_owner) AS (
    SELECT 'call', NULL::oid, oid, false, runs_as_owner FROM test.objects WHERE is_granted AND kind <> 'table'
    UNION
    SELECT kind, table_id, oid, false, runs_as_owner FROM test.expressions
    UNION
    SELECT p.start, p.table_id, u.target, p.runs_as_owner, p.runs_as_owner OR u.runs_as_owner
    FROM path p JOIN test.uses u ON u.source = p.oid
)
SELECT p.start, p.table_id, p.is_used_by_owner, o.module, o.oid, o.kind, o.name, o.runs_as_owner, o.is_granted
FROM path p JOIN test.objects o USING (oid);

-- The tables that are read with the owner's privileges or on behalf of another table, and those
-- whose triggers can copy their rows to another table.
CREATE VIEW test.relied_on AS
SELECT module, name FROM test.reached WHERE kind = 'table' AND (is_used_by_owner OR table_id <> oid)
UNION
SELECT o.module, o.name FROM test.reached r JOIN test.objects o ON o.oid = r.table_id
WHERE r.start = 'write' AND r.kind <> 'function' AND r.oid <> o.oid AND r.is_used_by_owner;
