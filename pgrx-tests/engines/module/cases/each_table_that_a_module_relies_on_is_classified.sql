-- modules: all
-- slow
-- A module ignores the application's own columns in an adopted table, such as revoked_at. So each
-- table whose rows it relies on must either need a confirmation, or have a reason in reasons.sql.
\ir ../authorizing.sql
\ir ../reach.sql
\ir ../reasons.sql

CREATE VIEW test.classified AS TABLE test.authorizing UNION ALL SELECT module, unnest(names) FROM test.reasons;
SELECT test.equal(string_agg(t::text, ', '), NULL, 'tables without a reason') FROM (TABLE test.relied_on EXCEPT TABLE test.classified) t;
SELECT test.equal(string_agg(t::text, ', '), NULL, 'needless entries') FROM (TABLE test.classified EXCEPT ALL TABLE test.relied_on) t;

-- A write needs EXECUTE on the SECURITY DEFINER functions that its defaults and triggers call as the writer.
CREATE VIEW test.needed AS
SELECT DISTINCT module, name FROM test.reached
WHERE start = 'write' AND kind = 'function' AND runs_as_owner AND is_granted AND NOT is_used_by_owner
  -- The trigger that keeps a customer's imported dates first checks whether it may call this one.
  AND name <> 'administered_organization_id'
-- The policies that an earlier part or release has left need this one.
UNION SELECT DISTINCT module, 'caller_id' FROM test.authorizing;
SELECT test.equal(string_agg(module || '.' || name, ', '), NULL, 'helpers that are missing or needless')
FROM test.needed n FULL JOIN test.write_helpers h USING (module, name) WHERE n.name IS NULL OR h.name IS NULL;

-- The installer has the same list of tables. To see that without an installation, record every table as adopted with an own column.
INSERT INTO community_state.module_object
SELECT schema, 'before', row_number() OVER (), fact.kind, relation, fact.name, ''
FROM community_state.module_object o,
     (VALUES ('table', ''), ('column', 'revoked_at'), ('column', 'organization_id'), ('access', 'off')) AS fact (kind, name)
WHERE origin = 'module' AND o.kind = 'table' AND NOT is_private AND schema <> 'auth';
UPDATE community_state.module m SET adopted = ARRAY(
    SELECT relation FROM community_state.module_object o WHERE o.schema = m.schema AND kind = 'access');
SELECT test.equal(array_agg(object ORDER BY object), ARRAY(SELECT module || '.' || name FROM test.authorizing ORDER BY 1))
FROM community_core.status() WHERE check_name = 'module_access' AND hint ~ 'trusted';
