-- modules: tenancy
-- undo_transaction is called on tenancy.customers, a table that the tenancy module installed.
SELECT test.fails($$SELECT community_core.undo_transaction('tenancy.customers', '1')$$, '55000', 'belongs to module tenancy');
