-- modules: none
-- Each contact has a link that is older than its rule. As usual, the web role has privileges on the
-- partitioned table only. The first rows of both partitions have the same ctid.
CREATE TABLE contacts (org int, id int, link text, PRIMARY KEY (org, id)) PARTITION BY LIST (org);
CREATE TABLE contacts_1 PARTITION OF contacts FOR VALUES IN (1);
CREATE TABLE contacts_2 PARTITION OF contacts FOR VALUES IN (2);
INSERT INTO contacts VALUES (1, 1, 'javascript:1'), (2, 1, 'javascript:2'), (2, 99, 'javascript:3');
SELECT community_core.create_value_rules('contacts', '{"link": "link"}');
ALTER TABLE contacts ENABLE ROW LEVEL SECURITY;
CREATE POLICY visible ON contacts USING (id <> 99) WITH CHECK (true);
GRANT ALL ON contacts TO authenticated;
SELECT $$INSERT INTO %I VALUES (%s, %s, %L) ON CONFLICT (org, id) DO UPDATE SET link = excluded.link$$ AS upsert \gset

SET ROLE authenticated;
BEGIN;
SELECT format(:'upsert', 'contacts', 1, 1, 'javascript:1') \gexec
SELECT test.equal(count(*), 0, 'locks on the other partition') FROM pg_locks WHERE pid = pg_backend_pid() AND relation = 'contacts_2'::regclass;
COMMIT;
SELECT test.fails(format(:'upsert', 'contacts', 1, 1, 'javascript:2'), '23514', 'link');
-- The error does not reveal that a hidden row has this link.
SELECT test.fails(format(:'upsert', 'contacts', 2, 99, 'javascript:3'), '23514', 'link');

RESET ROLE;
ALTER TABLE contacts RENAME TO leads;
SET ROLE authenticated;
SELECT format(:'upsert', 'leads', 1, 1, 'javascript:1') \gexec

-- Privileges on the partition alone are enough too.
RESET ROLE;
REVOKE ALL ON leads FROM authenticated;
GRANT ALL ON contacts_2 TO authenticated;
SET ROLE authenticated;
SELECT format(:'upsert', 'contacts_2', 2, 1, 'javascript:2') \gexec
RESET ROLE;
SELECT test.equal(string_agg(link, ',' ORDER BY link), 'javascript:1,javascript:2,javascript:3') FROM leads;

-- The privileges can be on any level, and the partition can be in a schema that the role cannot use.
CREATE SCHEMA private;
CREATE TABLE guests (org int, id int, link text, PRIMARY KEY (org, id)) PARTITION BY LIST (org);
CREATE TABLE guests_1 PARTITION OF guests FOR VALUES IN (1) PARTITION BY HASH (id);
CREATE TABLE private.guests_1_0 PARTITION OF guests_1 FOR VALUES WITH (MODULUS 1, REMAINDER 0);
INSERT INTO guests VALUES (1, 1, 'javascript:1');
SELECT community_core.create_value_rules('guests', '{"link": "link"}');
ALTER TABLE private.guests_1_0 ENABLE ROW LEVEL SECURITY;
ALTER TABLE guests_1 ENABLE ROW LEVEL SECURITY;
CREATE POLICY everybody ON guests_1 USING (true);
GRANT ALL ON guests_1, private.guests_1_0 TO authenticated;
SET ROLE authenticated;
SELECT format(:'upsert', 'guests_1', 1, 1, 'javascript:1') \gexec
RESET ROLE;

-- A grant on a partition in such a schema shows no row, so the error must not confirm its link.
ALTER TABLE private.guests_1_0 DISABLE ROW LEVEL SECURITY;
ALTER POLICY everybody ON guests_1 USING (false);
SET ROLE authenticated;
SELECT test.fails(format(:'upsert', 'guests_1', 1, 1, 'javascript:1'), '23514', 'link');
RESET ROLE;

-- PostgreSQL 18 has keys WITHOUT OVERLAPS. Their index knows only the bounds of a multirange.
SELECT current_setting('server_version_num')::int >= 180000 AS has_periods \gset
\if :has_periods
CREATE TABLE leases (room int4range, nights int4multirange, link text, PRIMARY KEY (room, nights WITHOUT OVERLAPS));
INSERT INTO leases VALUES ('[1,2)', '{[1,3),[7,9)}', 'javascript:1'), ('[1,2)', '{[3,4)}', 'javascript:2');
SELECT community_core.create_value_rules('leases', '{"link": "link"}');
INSERT INTO leases SELECT * FROM leases ON CONFLICT DO NOTHING;
INSERT INTO leases SELECT room, '{[2,4)}', link FROM leases ON CONFLICT DO NOTHING;
SELECT test.fails($$INSERT INTO leases VALUES ('[1,2)', '{[5,6)}', 'javascript:1') ON CONFLICT DO NOTHING$$, '23514', 'link');
SELECT test.equal(count(*), 2) FROM leases;
\endif
