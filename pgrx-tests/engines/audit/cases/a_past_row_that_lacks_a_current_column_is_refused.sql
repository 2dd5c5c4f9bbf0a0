-- modules: none
-- A column is added with a volatile default, so only the current row has its value.
SET search_path = public, community_core;
CREATE TABLE parcels (id int PRIMARY KEY, town text);
SELECT audit_changes('parcels');
INSERT INTO parcels VALUES (1, 'Eastwick');
ALTER TABLE parcels ADD weight float8 DEFAULT 0 * random();
SELECT clock_timestamp() AS moment \gset
GRANT SELECT ON audit_log TO authenticated;
\set question 'SELECT audit_row_at(''parcels'', ''1'', ' :'moment' ')'

SET ROLE authenticated;
SELECT test.fails(:'question', '55000', 'only some columns');
RESET ROLE;
GRANT SELECT ON parcels TO authenticated;
SET ROLE authenticated;
SELECT test.equal(audit_row_at('parcels', '1', :'moment'), '{"id": 1, "town": "Eastwick", "weight": 0}', 'the hint ends the refusal');
RESET ROLE;
TRUNCATE parcels;
SELECT test.fails(:'question', '55000', 'only some columns');

-- The feed has no key for the TRUNCATE.
SELECT test.equal(array_agg(audit_row_at('parcels', key, version_at) ->> 'town'), '{NULL,Eastwick}') FROM audit_feed('parcels');
