-- modules: none
-- slow
-- The log has an import of 2,000 rows without a primary key. A loop of 40 transactions is reverted, by its context and by a list.
\ir ../reverting.sql
CREATE TABLE plants (id int PRIMARY KEY, price int);
CREATE TABLE tools (gardener int, tool int);
INSERT INTO plants SELECT generate_series(1, 40), 10;
SELECT audit_tables(), audit_tables(tables => '{tools}');
INSERT INTO tools SELECT n, n FROM generate_series(1, 2000) n;
ANALYZE;
SET community_core.audit_context = 'loop';
SELECT format('UPDATE plants SET price = 1 WHERE id = %s; DELETE FROM tools WHERE tool = %1$s', id) FROM plants \gexec
RESET community_core.audit_context;
CREATE VIEW entries_read AS SELECT seq_tup_read + idx_tup_fetch AS entries FROM pg_stat_xact_all_tables WHERE relname = 'audit_log';

BEGIN;
TABLE entries_read \gset
SELECT test.equal(count(*), 80, 'reverted rows') FROM revert_changes('plants', context => 'loop', dry_run => true);
SELECT test.holds(entries - :entries < 30000, format('%s entries were read', entries - :entries)) FROM entries_read;
TABLE entries_read \gset
SELECT test.equal(count(*), 80, 'reverted rows')
FROM revert_changes('plants', dry_run => true, entry => (SELECT array_agg(id)::text FROM public_audit.audit_log WHERE context = 'loop'));
SELECT test.holds(entries - :entries < 30000, format('%s entries were read', entries - :entries)) FROM entries_read;
COMMIT;

-- The one search still finds a TRUNCATE of a table that only an older transaction changed, and ignores an earlier one.
TRUNCATE tools;
INSERT INTO tools VALUES (1, 1);
CALL mistake('0', 'DELETE FROM tools', 'UPDATE plants SET price = 2 WHERE id = 1');
SELECT test.equal(preview('plants'), 'plants 1 {price} reverted; tools reverted');
TRUNCATE tools;
SELECT test.fails(revert('plants'), '55000', 'TRUNCATE');
