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

-- A transaction that holds its locks gets no cache invalidation, so only the number reveals that
-- another session has pruned the log.
\ir ../../../support/race.sql
SELECT community_core.set_option('public_audit.audit_log', 'keep', '1 microsecond');
CREATE PROCEDURE read_beside_pruning() LANGUAGE plpgsql AS $$
DECLARE
    past text;
BEGIN
    UPDATE lamps SET price = 20;
    COMMIT;
    past := format($q$SELECT community_core.audit_table_at('lamps', %L)$q$, clock_timestamp());
    COMMIT;
    UPDATE lamps SET price = 10;
    COMMIT;
    EXECUTE past;
    EXECUTE past;
    PERFORM test.dblink_exec('other', $q$DO $d$ BEGIN CALL community_core.cut_audit_log('public_audit.audit_log'); END $d$ $q$);
    PERFORM test.fails(past, '55000');
END $$;
CALL read_beside_pruning();
ALTER TABLE public_audit.audit_log_seal DROP CONSTRAINT audit_log_seal_pkey;
CALL read_beside_pruning();
ALTER TABLE public_audit.audit_log_seal ADD PRIMARY KEY (sequence, chain);
CALL read_beside_pruning();
