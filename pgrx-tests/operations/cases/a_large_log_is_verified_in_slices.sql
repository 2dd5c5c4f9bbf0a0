-- modules: none
CREATE TABLE journal (id bigint PRIMARY KEY, shop int, note text) WITH (autovacuum_enabled = off);
SELECT community_core.create_audit_log('journal', chain_by => '{shop}');
INSERT INTO journal SELECT n, n % 3, 'paid' FROM generate_series(1, 14000) n;
CREATE VIEW problem AS SELECT max(problem) FROM community_state.maintenance;
CREATE VIEW reads AS SELECT seq_tup_read + idx_tup_fetch AS rows FROM pg_stat_user_tables WHERE relname = 'journal';
CREATE PROCEDURE tamper(statement text) LANGUAGE plpgsql AS $$
BEGIN
    ALTER TABLE journal DISABLE TRIGGER USER;
    EXECUTE statement;
    EXECUTE (SELECT 'ALTER TABLE journal ' || string_agg(format('ENABLE %s TRIGGER %I', mode, name), ', ') FROM triggers);
END $$;
CREATE TABLE triggers AS
SELECT tgname AS name, CASE tgenabled WHEN 'A' THEN 'ALWAYS' END AS mode FROM pg_trigger WHERE tgrelid = 'journal'::regclass;

CALL community_core.maintain();
SELECT pg_stat_force_next_flush();
SELECT rows AS before FROM reads \gset
CALL community_core.maintain();
SELECT pg_stat_force_next_flush();
SELECT test.holds(rows - :before BETWEEN 4900 AND 5500, format('an idle run reads %s entries', rows - :before)) FROM reads;
SELECT test.equal((TABLE problem), NULL);

-- The next slice ends before the last chain, so only the check of new entries reaches this one.
INSERT INTO journal VALUES (20000, 2, 'paid');
CALL tamper($$UPDATE journal SET note = 'free' WHERE id = 20000$$);
CALL community_core.maintain();
SELECT test.equal((TABLE problem), '1 faults', 'a new entry');
CALL tamper($$UPDATE journal SET note = CASE id WHEN 20000 THEN 'paid' ELSE 'free' END WHERE id IN (20000, 3)$$);
CALL community_core.maintain();
SELECT test.equal((TABLE problem), '1 faults', 'an old entry');
CALL tamper($$UPDATE journal SET note = 'paid' WHERE id = 3; INSERT INTO journal VALUES (20001, 1, 'forged')$$);
CALL community_core.maintain();
SELECT test.equal((TABLE problem), '1 faults', 'an entry without a seal');
CALL tamper('DELETE FROM journal WHERE id = 20001');
CALL community_core.maintain();
SELECT test.equal((TABLE problem), NULL);
