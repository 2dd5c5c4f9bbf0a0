-- modules: none
-- A column is added with a volatile default, so only the current row has its value.
SET search_path = public, community_core;
CREATE TABLE parcels (id int PRIMARY KEY, town text);
SELECT audit_changes('parcels');
INSERT INTO parcels VALUES (1, 'Eastwick');
ALTER TABLE parcels ADD weight float8 DEFAULT 0 * random();
SELECT clock_timestamp() AS moment \gset
GRANT SELECT ON audit_log TO authenticated;
\set question 'SET ROLE authenticated; SELECT community_core.audit_row_at(''parcels'', ''1'', ' :'moment' ')'
\set warning 'WARNING: +column "weight" of public.parcels is left out.*\\n\\{"id": 1, "town": "Eastwick"\\}$'

\set said `psql -XAtqc :'question' 2>&1`
SELECT test.holds(:'said' ~ :'warning', :'said');
GRANT SELECT ON parcels TO authenticated;
\set said `psql -XAtqc :'question' 2>&1`
SELECT test.equal(:'said'::text, '{"id": 1, "town": "Eastwick", "weight": 0}', 'the hint ends the warning');
TRUNCATE parcels;
\set said `psql -XAtqc :'question' 2>&1`
SELECT test.holds(:'said' ~ :'warning', :'said');

-- The feed has no key for the TRUNCATE.
SELECT test.equal(array_agg(audit_row_at('parcels', key, version_at) ->> 'town'), '{NULL,Eastwick}') FROM audit_feed('parcels');
