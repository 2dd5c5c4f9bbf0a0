-- modules: none
-- audit_tables skips tables that look secret, unless the call lists them.
SET search_path = public, community_core;
CREATE TABLE sessions (id int PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY);
SELECT test.equal(array_agg(note ORDER BY table_name), ARRAY[NULL, 'looks secret, so consider skipping it'])
FROM audit_tables('{notes,sessions}') WHERE recorded;
