-- The name, query and schema of each check that an installed module declares. The functions of an
-- optional part that is not installed do not exist, and are skipped. adopted_rows reads whole
-- tables, so it gets the list of those that existed before the module.
SELECT c.name, format('SELECT object, level, value, detail, hint FROM %I.%I(%s) AS found (object, level, value, unit, detail, hint)',
                      m.schema, c.function, CASE c.name WHEN 'adopted_rows' THEN quote_literal(m.adopted) END), m.schema
FROM community_state.module m JOIN (@declared@) AS c (module, name, function) ON c.module = m.module
WHERE m.removed_at IS NULL AND to_regproc(format('%I.%I', m.schema, c.function)) IS NOT NULL
ORDER BY m.schema, c.name
