-- modules: none
-- A session caches what it knows about a log until the number of the last note changes. It reads
-- that number from the primary key of the seals, which is missing during a restore.
CREATE TABLE lamps (id int PRIMARY KEY, price int);
SELECT community_core.audit_tables('{lamps}');
INSERT INTO lamps VALUES (1, 10);
CREATE VIEW prices AS
SELECT array_agg(new_data) AS logged FROM community_core.audit_history('lamps', '1');
SELECT test.equal(logged, ARRAY['{"id": 1, "price": 10}'::jsonb]) FROM prices;

-- While there is no new note, the seals' index is read once, and the notes are not read again.
CREATE FUNCTION seal_scans() RETURNS bigint LANGUAGE sql
RETURN pg_stat_get_xact_numscans('public_audit.audit_log_seal'::regclass)
       + pg_stat_get_xact_numscans('public_audit.audit_log_seal_pkey'::regclass);
BEGIN;
SELECT FROM prices WHERE logged IS NULL;
SELECT seal_scans() AS before \gset
SELECT FROM prices WHERE logged IS NULL;
SELECT test.equal(seal_scans() - :before, 1, 'scans of the seals');
COMMIT;
DROP FUNCTION seal_scans;

ALTER TABLE public_audit.audit_log_seal DROP CONSTRAINT audit_log_seal_pkey;
SELECT test.equal(logged, ARRAY['{"id": 1, "price": 10}'::jsonb]) FROM prices;
ALTER TABLE public_audit.audit_log_seal ADD PRIMARY KEY (sequence, chain);
SELECT test.equal(logged, ARRAY['{"id": 1, "price": 10}'::jsonb]) FROM prices;
