-- modules: tenancy
SELECT test.fails($$SELECT community_core.undo_transaction('tenancy.customers', '1')$$, '55000', 'belongs to module tenancy');
