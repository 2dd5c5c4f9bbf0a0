-- modules: none
-- slow
-- The seals were analyzed while they had only notes, so that each of their indexes looks empty to the planner.
SET search_path = public, public_audit, community_core;
CREATE TABLE notes (id int PRIMARY KEY, body text);
SELECT audit_tables('{notes}');
SELECT set_option('audit_log', 'keep', '7 years');
ANALYZE audit_log_seal;
SET request.jwt.claims = '{"sub": "1"}';
INSERT INTO notes SELECT n, 'first' FROM generate_series(1, 5000) n;
\c
BEGIN;
SELECT community_core.erase_audit_actor('98');
SELECT test.equal(pg_stat_get_xact_tuples_returned('public_audit.audit_log_seal_entry_idx'::regclass), 0, 'tuples of the index by entry');
COMMIT;
