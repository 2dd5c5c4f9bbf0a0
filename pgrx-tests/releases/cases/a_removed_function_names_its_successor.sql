-- modules: none
-- A program calls the functions that only earlier releases implement.
CREATE TABLE posts (id int PRIMARY KEY);
SELECT test.fails($$SELECT community_core.run_maintenance_batch('SELECT')$$, '0A000', 'maintain\(\)');
SELECT test.fails($$SELECT community_core.audit_before_ddl('posts')$$, '0A000', 'seal_audit_shape');
SELECT test.fails($$SELECT community_core.audit_after_ddl(NULL)$$, '0A000', 'seal_audit_shape');
