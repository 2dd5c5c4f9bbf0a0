-- modules: none
-- slow
-- A log has 2,000 old entries and a few recent ones. The transaction of the first recent change
-- writes after a transaction that began later.
SET search_path = public, community_core;
\ir ../../ddl/session.sql
CREATE TABLE parcels (id int PRIMARY KEY);
SELECT audit_changes('parcels');
ALTER TABLE audit_log SET (autovacuum_enabled = off);
INSERT INTO parcels SELECT generate_series(101, 2100);
SELECT clock_timestamp() AS moment \gset
BEGIN;
SELECT test.commits('INSERT INTO parcels VALUES (1)');
INSERT INTO parcels SELECT generate_series(2, 25);
COMMIT;

CREATE VIEW rows_read AS SELECT seq_tup_read + idx_tup_fetch AS n FROM pg_stat_xact_user_tables WHERE relname = 'audit_log';
CREATE PROCEDURE reads_few_entries(target regclass, moment timestamptz) LANGUAGE plpgsql AS $$
DECLARE
    before CONSTANT bigint := (TABLE rows_read);
BEGIN
    PERFORM test.equal(array_agg(key::int), ARRAY(SELECT generate_series(25, 1, -1))) FROM audit_feed(target, since => moment);
    PERFORM test.equal(array_agg(key), '{2,1}') FROM audit_feed(target, since => moment, before => '2003');
    PERFORM test.equal(array_agg(key), '{1}') FROM audit_feed(target, since => moment, operation => 'INSERT', before => '2002');
    PERFORM test.equal(count(*), 0, 'entries in the future') FROM audit_feed(target, since => now() + interval '1 day');
    PERFORM test.equal(count(*), 10, 'a first page') FROM audit_feed('audit_log', since => '-infinity', page_size => 10);
    PERFORM test.holds(n - before < 300, format('read %s entries', n - before)) FROM rows_read;
END $$;
CALL reads_few_entries('audit_log', :'moment');
CALL reads_few_entries('parcels', :'moment');
ANALYZE audit_log;
CALL reads_few_entries('audit_log', :'moment');
CALL reads_few_entries('parcels', :'moment');
