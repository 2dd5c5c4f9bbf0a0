-- modules: none
-- After a guest's row is deleted, the owner tries to remove its entries from the log with DELETE
-- and with a retention policy.
CREATE TABLE guests (id integer PRIMARY KEY, name text);
SELECT community_core.audit_tables('{guests}');
INSERT INTO guests VALUES (5, 'Ottilie');
DELETE FROM guests;

SELECT test.fails('DELETE FROM public_audit.audit_log', '42501', 'erase_audit_record');
SELECT test.equal(erased, 2, 'entries erased') FROM community_core.erase_audit_record('guests', '5');
SELECT test.equal(count(*), 0, 'the name is erased') FROM public_audit.audit_log entry WHERE entry::text LIKE '%Ottilie%';

SELECT test.fails($$SELECT community_core.create_retention_policy('public_audit.audit_log', 'created_at', '1 year', 'delete')$$,
                  '55000', '"keep".*set_option');
