-- release: 0.10.0
-- Since 0.11.0, a nullable key no longer erases the log entries of its table. The second session
-- acts as after a restore, where the extension is new and its state is not.
\set modules none
\ir ../../support/only_modules.sql
CREATE TABLE shop.boards (id int PRIMARY KEY, last_order_id bigint REFERENCES shop.orders);
SELECT community_core.audit_changes('shop.boards', 'shop_side.audit_log', erasable => true);

\set updated `psql -qXAt -o /dev/null -c BEGIN -c 'ALTER EXTENSION community_core UPDATE' -c ROLLBACK 2>&1 | grep -v session`
\set restored `psql -qXAt -o /dev/null -c 'UPDATE pg_extension SET extversion = community_core.library_version() WHERE extname = $$community_core$$' -c 'SELECT community_core.migrate_modules()' 2>&1 | grep -v session`
SELECT test.holds(:'updated' ~ 'WARNING:[^\n]*last_order_id', :'updated');
SELECT test.equal(:'restored', :'updated'::text);
