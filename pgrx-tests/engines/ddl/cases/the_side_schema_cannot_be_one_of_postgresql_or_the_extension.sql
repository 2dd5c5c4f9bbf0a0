-- modules: none
-- audit_changes is called while community_core.side_schema is set to each of six schemas of
-- PostgreSQL and the extension.
CREATE TABLE notes (id int PRIMARY KEY);
SELECT test.fails(format($$SET LOCAL community_core.side_schema = %L; SELECT community_core.audit_changes('notes')$$, schema),
                  '22023', format('side_schema cannot be "%s"', schema))
FROM unnest('{community_core, community_state, information_schema, pg_catalog, pg_temp, pg_toast}'::text[]) AS schema;
