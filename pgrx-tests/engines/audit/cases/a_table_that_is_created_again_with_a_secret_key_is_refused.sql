-- modules: none
-- Audited tables are dropped, and created again with the primary key token. Their stored rules remain.
\ir ../warnings.sql
CREATE TABLE links (id int PRIMARY KEY);
CREATE TABLE invites (id int PRIMARY KEY);
CREATE SCHEMA shop CREATE TABLE links (id int PRIMARY KEY);
SELECT audit_tables(), audit_tables(schema => 'shop');
DROP TABLE links, invites, shop.links;
DROP SCHEMA shop_audit CASCADE;
CREATE TABLE links (token text PRIMARY KEY);
CREATE TABLE invites (token text PRIMARY KEY);
CREATE TABLE shop.links (token text PRIMARY KEY);

CALL test.follow_hint($$SELECT audit_tables('{links}')$$, '22023');
CALL test.follow_hint($$SELECT audit_changes('invites', 'public_audit.audit_log')$$, '22023');
CALL test.follow_hint($$SELECT audit_tables('{links}', 'shop')$$, '22023');
SELECT audit_changes('invites', 'public_audit.audit_log');
SELECT test.holds(recorded) FROM audit_tables('{links}');
SELECT test.holds(recorded) FROM audit_tables('{links}', 'shop');
